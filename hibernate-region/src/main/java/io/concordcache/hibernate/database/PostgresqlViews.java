package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.Catalog.TableName;
import io.concordcache.hibernate.database.Catalog.ViewSources;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Finds the tables of views in {@code pg_depend}, with one statement that needs no privileges and locks no view. Serves one reading. */
final class PostgresqlViews {
    /**
     * Stops at a materialized view. The rows of a table are also written through its partitions, children and parents. A function can read tables unless
     * it is immutable; those of extensions are assumed to read none of the application's.
     */
    private static final String SOURCES = """
            with recursive source(root, id) as (
                select w.id::oid, w.id::oid from unnest(?::bigint[]) w(id)
                union
                select source.root, d.refobjid from source
                join pg_catalog.pg_class v on v.oid = source.id and v.relkind = 'v'
                join pg_catalog.pg_rewrite r on r.ev_class = v.oid and r.ev_type = '1'
                join pg_catalog.pg_depend d on d.classid = 'pg_catalog.pg_rewrite'::regclass and d.objid = r.oid
                     and d.refclassid = 'pg_catalog.pg_class'::regclass),
            below(root, id) as (
                table source union select below.root, i.inhrelid from below join pg_catalog.pg_inherits i on i.inhparent = below.id),
            above(root, id) as (
                table source union select above.root, i.inhparent from above join pg_catalog.pg_inherits i on i.inhrelid = above.id)
            select s.root::bigint, s.id = s.root, n.nspname, c.relname, c.relkind = 'v' and exists (
                select from pg_catalog.pg_rewrite r
                join pg_catalog.pg_depend d on d.classid = 'pg_catalog.pg_rewrite'::regclass and d.objid = r.oid
                     and d.refclassid = 'pg_catalog.pg_proc'::regclass
                join pg_catalog.pg_proc p on p.oid = d.refobjid and p.provolatile <> 'i'
                where r.ev_class = c.oid and r.ev_type = '1'
                  and not exists (select from pg_catalog.pg_depend e where e.classid = d.refclassid and e.objid = p.oid and e.deptype = 'e')),
                c.relkind <> 'v' and (s.root, s.id) in (table source)
            from (table below union table above) s
            join pg_catalog.pg_class c on c.oid = s.id and c.relkind in ('r', 'p', 'v', 'm', 'f')
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            """;

    private final Map<TableName, ViewSources> views = new HashMap<>();
    private final Map<Long, List<ViewSources>> byOid = new HashMap<>();

    /** Adds one of the views that a name may mean. */
    void add(TableName name, long oid) {
        byOid.computeIfAbsent(oid, first -> new ArrayList<>())
                .add(views.computeIfAbsent(name, first -> new ViewSources()));
    }

    /** @param mappedName restores a name that the database has shortened */
    Map<TableName, ViewSources> read(Connection connection, UnaryOperator<String> mappedName) throws SQLException {
        if (!views.isEmpty()) {
            Connections.forEachRow(
                    connection,
                    SOURCES,
                    List.of(connection.createArrayOf("int8", byOid.keySet().toArray())),
                    row -> {
                        for (ViewSources view : Objects.requireNonNull(byOid.get(row.getLong(1)))) {
                            view.isComplete &= !row.getBoolean(5);
                            if (!row.getBoolean(2)) {
                                TableName table =
                                        new TableName(null, row.getString(3), mappedName.apply(row.getString(4)));
                                view.tables.add(table);
                                if (row.getBoolean(6)) {
                                    view.baseTables.add(table);
                                }
                            }
                        }
                    });
        }
        return views;
    }
}
