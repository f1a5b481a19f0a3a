package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.ImpliedCall;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads the functions that PostgreSQL {@linkplain ImpliedCall calls without their being named}, with one statement that needs no privileges. */
final class PostgresqlImpliedCalls {
    /**
     * Selects the kind of call, its name, a statement with the same effect, and whether that counts as an input of a result. A call without a kind is part of
     * the routine of that name. Immutable functions are left out, as are the compiled steps of an aggregate, which PostGIS declares volatile. The built-in objects have the ids below 16384.
     *
     * <p>No token shows an implicit cast, the check of a domain, or an operator that a keyword such as {@code in} or {@code like} stands for. Each needs a
     * value of some type, so it counts for the tables, types, routines and operators that hold this type, and everywhere if the type is built in. For a
     * cast that is the target, because a parameter can have any type. If the source belongs to an extension, it is the source, also for an explicit cast: otherwise the cast
     * from PostGIS' {@code topogeometry} would count for each table with a {@code geometry}.
     */
    private static final String CALLS = """
            with recursive dependency as (
              select d.classid, d.objid, coalesce(o.oprcode::oid, d.refobjid) as function
              from pg_catalog.pg_depend d left join pg_catalog.pg_operator o on d.refclassid = o.tableoid and o.oid = d.refobjid
              where d.refclassid in ('pg_catalog.pg_proc'::regclass, 'pg_catalog.pg_operator'::regclass)),
            of_extension(type) as (select objid from pg_catalog.pg_depend where classid = 'pg_catalog.pg_type'::regclass and deptype = 'e'),
            holder(function, type, role) as (
              select u.* from (
                select castfunc, castsource, 'source' from pg_catalog.pg_cast where castsource in (table of_extension)
                union all select castfunc, casttarget, 'target' from pg_catalog.pg_cast where castsource not in (table of_extension) and castcontext <> 'e'
                union all select oprcode::oid, greatest(oprleft, oprright), 'target' from pg_catalog.pg_operator where oprname ~ '^([<>]=?|=|<>|!?~~?[*]?)$'
                union all select d.function, k.contypid, 'domain'
                  from pg_catalog.pg_constraint k join dependency d on d.classid = k.tableoid and d.objid = k.oid and k.contypid <> 0) u(function, type, role)
              join pg_catalog.pg_proc p on p.oid = u.function and p.oid >= 16384 and p.provolatile <> 'i'
              union select h.function, coalesce(c.reltype, d.objid), h.role
              from holder h join pg_catalog.pg_depend d on d.refclassid = 'pg_catalog.pg_type'::regclass and d.refobjid = h.type and h.type >= 16384
              left join pg_catalog.pg_class c on d.classid = c.tableoid and c.oid = d.objid
              where d.classid = 'pg_catalog.pg_type'::regclass or (c.reltype <> 0 and (c.relkind = 'c' or h.role <> 'domain'))),
            call(kind, name, function, is_input) as (
              select 'OPERATOR', oprname::text, oprcode::oid, true from pg_catalog.pg_operator where oid >= 16384
              union all select 'CAST', '', castfunc, true from pg_catalog.pg_cast where castsource not in (table of_extension)
              union all select u.kind, f.proname, f.oid, true
                from pg_catalog.pg_proc f join pg_catalog.pg_type t on t.oid = f.proargtypes[0] and t.oid <> 'pg_catalog.internal'::regtype
                join (values ('FIELD'), ('MEMBER')) u(kind) on u.kind = 'FIELD' or (t.typtype in ('c', 'p') and t.oid not in (table of_extension))
                where f.oid >= 16384 and f.prokind = 'f' and f.pronargs - f.pronargdefaults <= 1
              union all select null, f.proname, d.function, f.prokind = 'a'
                from pg_catalog.pg_proc f join dependency d on d.classid = f.tableoid and d.objid = f.oid and (f.prokind = 'a' or f.pronargdefaults > 0)
                join pg_catalog.pg_proc p on p.oid = d.function join pg_catalog.pg_language l on l.oid = p.prolang and l.lanname not in ('c', 'internal')
              union all select 'DEFAULT', '', function, false from dependency where classid = 'pg_catalog.pg_attrdef'::regclass
              union all select 'DEFAULT', '', function, false
                from pg_catalog.pg_type t join dependency d on d.classid = t.tableoid and d.objid = t.oid where t.typdefaultbin is not null
              union all select 'NAME', c.relname, d.function, false
                from pg_catalog.pg_policy p join dependency d on d.classid = p.tableoid and d.objid = p.oid join pg_catalog.pg_class c on c.oid = p.polrelid
              union all select 'ANY', '', function, true from holder where type < 16384
              union all select case role when 'domain' then 'CAST' else 'NAME' end, t.typname, function, role <> 'domain'
                from holder join pg_catalog.pg_type t on t.oid = type and type >= 16384
              union all select null, t.typname, function, false from holder join pg_catalog.pg_type t on t.oid = type and t.typtype = 'd' and role = 'domain'
              union all select case when o.oid is not null then 'OPERATOR' end, coalesce(f.proname, o.oprname), function, role <> 'domain'
                from holder join pg_catalog.pg_depend d on d.refclassid = 'pg_catalog.pg_type'::regclass and d.refobjid = type and type >= 16384
                left join pg_catalog.pg_proc f on d.classid = f.tableoid and f.oid = d.objid and f.oid <> function
                left join pg_catalog.pg_operator o on d.classid = o.tableoid and o.oid = d.objid
                where coalesce(f.oid, o.oid) is not null and (role <> 'source' or type in (f.prorettype, o.oprresult) or type = any (f.proallargtypes)))
            select kind, name, format('select %s.%I()', p.pronamespace::regnamespace, p.proname), is_input
              from call join pg_catalog.pg_proc p on p.oid = function and p.provolatile <> 'i' and (p.oid >= 16384 or kind = 'OPERATOR')
            union select 'NAME', t.relname, format('table %I', c.relname), false
              from pg_catalog.pg_policy p join pg_catalog.pg_class t on t.oid = p.polrelid
              join pg_catalog.pg_depend d on d.classid = p.tableoid and d.objid = p.oid
              join pg_catalog.pg_class c on d.refclassid = c.tableoid and c.oid = d.refobjid and c.oid <> t.oid
            """;

    private PostgresqlImpliedCalls() {}

    /** @param mappedName restores a name that the database has shortened */
    static void read(Connection connection, UnaryOperator<String> mappedName, WriteCatalogBuilder found)
            throws SQLException {
        Connections.forEachRow(connection, CALLS, List.of(), row -> {
            String kind = row.getString(1);
            String name = SqlNames.normalize(mappedName.apply(row.getString(2)));
            String source = row.getString(3);
            if (kind == null) {
                found.addRoutine(name, source);
            } else {
                String key = ImpliedCall.valueOf(kind).key(name);
                found.addImplied(key, source);
                name = SqlInputs.Call.implied(key).function().name();
            }
            if (row.getBoolean(4)) {
                found.reads().addFunction("", name, source);
            }
        });
    }
}
