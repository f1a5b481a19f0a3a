package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SqlSyntax;
import jakarta.persistence.ForeignKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.tool.schema.Action;
import org.jspecify.annotations.Nullable;

/** Reads {@code pg_catalog} with at most eight statements, which need no privileges and run on a standby. */
final class PostgresqlSystemCatalog implements Catalog {
    static final int FIRST_VERSION = 12;

    /** The cast shortens a long name as the parser does. If the first parameter is true, it also finds the schemas that only SET ROLE can open. */
    private static final String TABLES = """
            with actor as materialized (
                select oid from pg_catalog.pg_roles
                where ? and rolname !~ '^pg_' and pg_has_role(session_user, oid,
                    case when current_setting('server_version_num')::int < 160000 then 'member' else 'set' end))
            select w.position, c.oid, n.nspname, c.relkind = 'v', has_schema_privilege(n.oid, 'usage'),
                   has_table_privilege(c.oid, 'select') and not c.relrowsecurity, c.relname,
                   has_schema_privilege(n.oid, 'usage') or n.oid in (
                       select s.oid from pg_catalog.pg_namespace s where exists (select from actor where has_schema_privilege(actor.oid, s.oid, 'usage'))),
                   array(select attname::text from pg_catalog.pg_attribute
                         where exists (select from actor) and attrelid = c.oid and attnum > 0 and not attisdropped)
            from unnest(?::text[], ?::text[]) with ordinality w(nspname, relname, position)
            join pg_catalog.pg_class c on c.relname = w.relname::name
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace and (w.nspname is null or n.nspname = w.nspname::name)
            where c.relkind in ('r', 'p', 'v', 'm', 'f') and c.relpersistence <> 't'
            """;

    /** A domain has the output function of its base type. */
    private static final String COLUMNS = """
            select distinct w.position, a.attname, p.proname, greatest(a.atttypmod, t.typtypmod), o.collisdeterministic is false,
                   a.atthasdef or t.typdefault is not null, a.attgenerated <> ''
            from unnest(?::int[], ?::bigint[]) w(position, id)
            join pg_catalog.pg_attribute a on a.attrelid = w.id::oid and a.attnum > 0 and not a.attisdropped
            join pg_catalog.pg_type t on t.oid = a.atttypid
            join pg_catalog.pg_proc p on p.oid = t.typoutput
            left join pg_catalog.pg_collation o on o.oid = a.attcollation
            """;

    /** A partial index serves each search by equality if it only leaves out the nulls of its first column. */
    private static final String INDEXES = """
            select w.position, n.nspname, i.indexrelid, k.position, a.attname
            from unnest(?::int[], ?::bigint[]) w(position, id)
            join pg_catalog.pg_index i on i.indrelid = w.id::oid and i.indisvalid
            join pg_catalog.pg_class c on c.oid = i.indexrelid
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            join pg_catalog.pg_am m on m.oid = c.relam and m.amname <> 'brin'
            cross join lateral unnest(i.indkey::int2[]) with ordinality k(attnum, position)
            left join pg_catalog.pg_attribute a on a.attrelid = i.indrelid and a.attnum = k.attnum
            where k.position <= i.indnkeyatts
              and (i.indpred is null or pg_get_expr(i.indpred, i.indrelid) = format('(%s IS NOT NULL)', pg_get_indexdef(i.indexrelid, 1, true)))
            """;

    /** A key that only a partition declares also counts for the partitioned table, but does not hold for all its rows. Nor does one with a disabled trigger. */
    private static final String FOREIGN_KEYS = """
            select cn.nspname, c.relname, k.oid, pn.nspname, p.relname, k.confupdtype, k.confdeltype, ca.attname, pa.attname,
              case when k.convalidated and child.id = k.conrelid and k.oid not in (
                select unnest(array[s.oid, s.conparentid]) from pg_catalog.pg_trigger g join pg_catalog.pg_constraint s on s.oid = g.tgconstraint
                where g.tgenabled in ('D', 'R')) then cn.nspname end
            from pg_catalog.pg_constraint k
            cross join lateral (values (k.conrelid), (case when k.conparentid = 0 then pg_partition_root(k.conrelid)::oid end)) child(id)
            cross join lateral unnest(k.conkey, k.confkey) link(own, referenced)
            join pg_catalog.pg_class c on c.oid = child.id
            join pg_catalog.pg_namespace cn on cn.oid = c.relnamespace
            join pg_catalog.pg_class p on p.oid = k.confrelid
            join pg_catalog.pg_namespace pn on pn.oid = p.relnamespace
            join pg_catalog.pg_attribute ca on ca.attrelid = k.conrelid and ca.attnum = link.own
            join pg_catalog.pg_attribute pa on pa.attrelid = k.confrelid and pa.attnum = link.referenced
            where k.contype = 'f'
            """;

    /**
     * A table is read as the owner of the view that names it, unless that is a security invoker. Otherwise it is read as the current role, or, if the
     * parameter is true, as any that may select it and that the session's user can become. The predefined roles only lend privileges. A role sees all
     * rows if one of its policies is {@code true}, and none is restrictive. Tables for which that holds for {@code PUBLIC} are left out first, because
     * each role would be tried in vain.
     */
    private static final String RESTRICTED = """
            with recursive reader(id, source, owner) as (
                select oid, oid, null::oid from pg_catalog.pg_class t
                where relrowsecurity
                  and (select bool_and(p.polpermissive) and bool_or(p.polroles = '{0}' and pg_get_expr(p.polqual, p.polrelid) = 'true')
                       from pg_catalog.pg_policy p where p.polrelid = t.oid and p.polcmd in ('r', '*')) is not true
                union
                select v.oid, reader.source,
                       case when reader.id <> reader.source or v.reloptions::text ~* 'security_invoker=(t|y|on|1)' then reader.owner
                            else v.relowner end
                from reader
                join pg_catalog.pg_depend d on d.refobjid = reader.id
                     and d.refclassid = 'pg_catalog.pg_class'::regclass and d.classid = 'pg_catalog.pg_rewrite'::regclass
                join pg_catalog.pg_rewrite w on w.oid = d.objid and w.ev_type = '1'
                join pg_catalog.pg_class v on v.oid = w.ev_class and v.relkind = 'v'),
            actor(oid, is_current, is_owner) as materialized (
                select oid, rolname = current_user, is_owner
                from pg_catalog.pg_roles cross join (values (false), (true)) kind(is_owner)
                where not rolsuper and not rolbypassrls
                  and case when is_owner then oid in (select owner from reader)
                           else rolname = current_user or (? and rolname !~ '^pg_' and pg_has_role(session_user, oid,
                                case when current_setting('server_version_num')::int < 160000 then 'member' else 'set' end)) end)
            select n.nspname, c.relname, pg_table_is_visible(c.oid)
            from reader
            join pg_catalog.pg_class t on t.oid = reader.source
            join pg_catalog.pg_class c on c.oid = reader.id
            join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            where exists (
                select from actor r
                where case when r.is_owner then r.oid = reader.owner
                           else reader.owner is null and (r.is_current or has_any_column_privilege(r.oid, t.oid, 'select')) end
                  and (t.relforcerowsecurity or not pg_has_role(r.oid, t.relowner, 'usage'))
                  and (select bool_and(p.polpermissive) and bool_or(pg_get_expr(p.polqual, p.polrelid) = 'true')
                       from pg_catalog.pg_policy p
                       where p.polrelid = t.oid and p.polcmd in ('r', '*')
                         and exists (select from unnest(p.polroles) g where g = 0 or pg_has_role(r.oid, g, 'usage'))) is not true)
            """;

    /**
     * A table or view with a wanted name.
     *
     * @param index that of the wanted table
     * @param isReachable whether its schema is usable by any role that the connection can change to
     * @param columns empty if each tenant may have its own search path
     */
    private record Relation(
            int index,
            long oid,
            String schema,
            boolean isView,
            boolean isUsable,
            boolean isReadable,
            boolean isReachable,
            Set<String> columns) {
        /** Returns whether it can be a tenant's copy of a table, which may lag by some migrations. */
        boolean resembles(Relation table) {
            return 2 * table.columns.stream().filter(columns::contains).count() > table.columns.size();
        }
    }

    private final Connection connection;
    private final @Nullable SearchPath path;
    private final DatabaseSettings.Handling hiddenTriggers;
    private final Map<String, String> mappedNames = new HashMap<>();
    private final Set<String> schemas = new HashSet<>();
    private @Nullable Map<TableName, List<Link>> links;

    /** @param path that of the pool's connections; null if each tenant may have its own */
    PostgresqlSystemCatalog(
            Connection connection, @Nullable SearchPath path, DatabaseSettings.Handling hiddenTriggers) {
        this.hiddenTriggers = hiddenTriggers;
        this.connection = connection;
        this.path = path;
    }

    @Override
    public void describe(Map<TableName, TableDescription> tables) throws SQLException {
        List<TableName> names = List.copyOf(tables.keySet());
        List<TableDescription> descriptions = List.copyOf(tables.values());
        Map<Integer, List<Relation>> found = new HashMap<>();
        Connections.forEachRow(
                connection,
                TABLES,
                List.of(
                        path != null,
                        connection.createArrayOf(
                                "text", names.stream().map(TableName::schema).toArray()),
                        connection.createArrayOf(
                                "text", names.stream().map(TableName::name).toArray())),
                row -> {
                    int index = row.getInt(1) - 1;
                    mappedNames.put(row.getString(7), names.get(index).name());
                    found.computeIfAbsent(index, first -> new ArrayList<>())
                            .add(new Relation(
                                    index,
                                    row.getLong(2),
                                    row.getString(3),
                                    row.getBoolean(4),
                                    row.getBoolean(5),
                                    row.getBoolean(6),
                                    row.getBoolean(8),
                                    Set.of((String[]) row.getArray(9).getArray())));
                });
        List<Relation> detailed = new ArrayList<>();
        found.forEach((index, candidates) -> {
            TableDescription table = descriptions.get(index);
            table.exists = true;
            for (Relation each : choose(names.get(index), table, candidates)) {
                table.isUnreadable |= !each.isUsable || !each.isReadable;
                schemas.add(each.schema);
                if (each.isView) {
                    table.addUnknownTriggers();
                }
                if (table.needsColumns) {
                    detailed.add(each);
                }
            }
        });
        if (!detailed.isEmpty()) {
            List<?> ids = List.of(
                    connection.createArrayOf(
                            "int4", detailed.stream().map(Relation::index).toArray()),
                    connection.createArrayOf(
                            "int8", detailed.stream().map(Relation::oid).toArray()));
            Connections.forEachRow(connection, COLUMNS, ids, row -> addColumn(descriptions.get(row.getInt(1)), row));
            Connections.forEachRow(
                    connection,
                    INDEXES,
                    ids,
                    row -> descriptions
                            .get(row.getInt(1))
                            .addIndexColumn(row.getString(2), row.getString(3), row.getInt(4), row.getString(5)));
        }
    }

    /** Returns those of the tables with one name that the application may mean. */
    private List<Relation> choose(TableName name, TableDescription table, List<Relation> all) {
        List<Relation> usable = all.stream().filter(Relation::isUsable).toList();
        List<Relation> candidates = usable.isEmpty() ? all : usable;
        if (name.schema() != null || path == null) {
            return candidates;
        }
        String home = path.resolve(candidates.stream().map(Relation::schema).collect(Collectors.toSet()));
        table.isOutsidePath = home == null;
        List<Relation> chosen = candidates.stream()
                .filter(each -> home == null || each.schema.equals(home))
                .toList();
        chosen.forEach(each -> table.schemas.add(each.schema));
        all.stream()
                .filter(each -> each.isReachable && each.resembles(chosen.getFirst()))
                .forEach(each -> table.schemas.add(each.schema));
        return chosen;
    }

    private static void addColumn(TableDescription table, ResultSet row) throws SQLException {
        String column = SqlNames.normalize(row.getString(2));
        table.addColumn(
                column,
                PostgresqlTypes.of(
                        row.getString(3), row.getInt(4), row.getBoolean(5) ? Collation.LOOSE : Collation.EXACT));
        if (row.getBoolean(6)) {
            table.defaulted.add(column);
        }
        if (row.getBoolean(7)) {
            table.generated.add(column);
        }
    }

    @Override
    public WriteCatalogBuilder writes(Set<String> namespaces) throws SQLException {
        WriteCatalogBuilder found = new WriteCatalogBuilder(SqlSyntax.POSTGRESQL, hiddenTriggers);
        Stream.concat(schemas.stream(), namespaces.stream()).forEach(found::addOwnSchema);
        PostgresqlWrites.read(connection, this::mappedName, found);
        PostgresqlImpliedCalls.read(connection, this::mappedName, found);
        return found;
    }

    @Override
    public List<Link> foreignKeys(TableName table) throws SQLException {
        if (links == null) {
            Map<TableName, List<Link>> all = new HashMap<>();

            Connections.forEachRow(connection, FOREIGN_KEYS, List.of(), row -> {
                String child = mappedName(row.getString(2));
                TableName parent = new TableName(null, row.getString(4), mappedName(row.getString(5)));
                Link link = new Link(
                        new ForeignKey(row.getString(3), parent, action(row.getString(6)), action(row.getString(7))),
                        row.getString(8),
                        row.getString(9),
                        row.getString(10));
                Stream.of(new TableName(null, row.getString(1), child), new TableName(null, null, child))
                        .forEach(name -> all.computeIfAbsent(name, first -> new ArrayList<>())
                                .add(link));
            });
            links = all;
        }
        return links.getOrDefault(new TableName(null, table.schema(), table.name()), List.of());
    }

    private static Action action(String code) {
        return switch (code) {
            case "c" -> Action.CASCADE;
            case "n" -> Action.SET_NULL;
            case "d" -> Action.SET_DEFAULT;
            default -> Action.NONE;
        };
    }

    @Override
    public Set<String> restricted() throws SQLException {
        return readRestricted(path != null);
    }

    /** As {@link #restricted}, but disregards the roles that the connection could change to. */
    Set<String> restrictedForCurrentRole() throws SQLException {
        return readRestricted(false);
    }

    private Set<String> readRestricted(boolean includesOtherRoles) throws SQLException {
        Set<String> names = new HashSet<>();
        Connections.forEachRow(connection, RESTRICTED, List.of(includesOtherRoles), row -> {
            String name = mappedName(row.getString(2));
            names.add(SqlNames.qualified(row.getString(1) + "." + name));
            if (row.getBoolean(3)) {
                names.add(SqlNames.normalize(name));
            }
        });
        return names;
    }

    /** The two differ if the database has shortened the name. */
    private String mappedName(String stored) {
        return mappedNames.getOrDefault(stored, stored);
    }
}
