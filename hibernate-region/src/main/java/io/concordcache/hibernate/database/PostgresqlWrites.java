package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlInputs;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads what PostgreSQL does in answer to writes and calls, and what its views and functions read, with one statement that needs no privileges. */
final class PostgresqlWrites {
    /**
     * Only a volatile routine can write, and a compiled one is assumed not to, except for {@code dblink} and triggers. Another routine
     * may call one that does, unless it belongs to an extension, whose overloaded names would lead to unrelated routines. The common compiled triggers
     * get a source with the same effect. An update that moves a row to another partition deletes and inserts it. The bits of {@code tgtype} are 1 for each
     * row, 2 before, 4 insert, 8 delete, 16 update, 32 truncate and 64 instead of.
     *
     * <p>The inputs of a view or policy come from its stored tree, because printing its definition would lock its tables, and {@code pg_depend} omits built-in objects.
     * A table counts as often as the view names it, but not its entry for permissions. The operations 0 to 8 of a {@code SQLVALUEFUNCTION} read the clock.
     * The extension function {@code unaccent} is declared stable only because it reads a dictionary. An aggregate is always declared immutable.
     */
    private static final String OBJECTS = """
            with relation as (
              select c.oid, n.nspname::text, c.relname::text, c.relkind, c.relispartition, c.relrowsecurity
              from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
              where c.relkind in ('r', 'p', 'v', 'm', 'f') and c.relpersistence <> 't' and n.nspname not in ('pg_catalog', 'information_schema')),
            routine as (
              select p.oid, p.proname::text, p.provolatile, p.prorettype, p.pronamespace, p.proconfig, p.proargdefaults, body,
                case when p.provolatile <> 'v' or (l.lanname in ('c', 'internal') and p.proname !~ '^dblink') then '' else body end as source
              from pg_catalog.pg_proc p join pg_catalog.pg_language l on l.oid = p.prolang
              cross join lateral (select case
                when l.lanname = 'sql' and p.prosrc = '' then substring(pg_get_functiondef(p.oid) from '[[:space:]]((?:BEGIN ATOMIC|RETURN ).*)')
                when l.lanname in ('sql', 'plpgsql') then p.prosrc end) b(body)
              where p.pronamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace) and p.proname <> 'concord_record_change'),
            tree as (
              select v.oid, v.nspname, v.relname, ''::text as prefix, r.ev_action::text as nodes
              from pg_catalog.pg_rewrite r join relation v on v.oid = r.ev_class and v.relkind = 'v' and r.ev_type = '1'
              union all select t.oid, t.nspname, t.relname, 'policy ', p.polqual::text
              from pg_catalog.pg_policy p join relation t on t.oid = p.polrelid and t.relrowsecurity and p.polcmd in ('r', '*')),
            named as (
              select oid, nspname, relname, prefix, m[1] as field, m[2]::oid as id
              from tree cross join regexp_matches(nodes, ':(relid|funcid|opfuncid|aggfnoid|winfnoid) ([0-9]+) (?!:inh [a-z]+ :requiredPerms)', 'g') m)
            select 'relation', nspname, relname, relkind::text, null::text from relation
            union all select 'path', s::text, '', null, null from unnest(current_schemas(false)) s
            union all select 'routine', '', proname, case when provolatile <> 'v' and oid not in (select objid from pg_catalog.pg_depend where classid = 'pg_catalog.pg_proc'::regclass and deptype = 'e')
                  then body end, source
              from routine where prorettype <> 'pg_catalog.trigger'::regtype
            union all select case g.tgtype & 67 when 3 then 'BEFORE_ROW' when 1 then 'AFTER_ROW' when 65 then 'INSTEAD' else 'OTHER' end, c.nspname, c.relname,
                concat(case when g.tgtype & 4 > 0 then 'INSERT' end, case when g.tgtype & 8 > 0 then 'DELETE' end,
                  case when g.tgtype & 16 > 0 or (c.relispartition and g.tgtype & 12 > 0) then 'UPDATE' end,
                  case when g.tgtype & 32 > 0 then 'TRUNCATE' end),
                case when p.body is not null then p.body
                     when f.prosrc in ('moddatetime', 'insert_username', 'tsvector_update_trigger_byid', 'tsvector_update_trigger_bycolumn') and g.tgnargs > 0
                       then format('new.%I := null', convert_from(substring(g.tgargs for position(decode('00', 'hex') in g.tgargs) - 1), getdatabaseencoding()))
                     when f.prosrc in ('suppress_redundant_updates_trigger', 'check_primary_key', 'lo_manage', 'triggered_change_notification') then '' end
              from pg_catalog.pg_trigger g join relation c on c.oid = g.tgrelid
              join pg_catalog.pg_proc f on f.oid = g.tgfoid and f.proname <> 'concord_record_change' left join routine p on p.oid = f.oid
              where not g.tgisinternal and g.tgenabled <> 'D'
            union all select 'INSTEAD', c.nspname, c.relname, case r.ev_type when '2' then 'UPDATE' when '3' then 'INSERT' else 'DELETE' end,
                substring(pg_get_ruledef(r.oid) from '[[:space:]]DO[[:space:]](.*)')
              from pg_catalog.pg_rewrite r join relation c on c.oid = r.ev_class where r.ev_type <> '1' and r.ev_enabled <> 'D'
            union all select distinct 'OTHER'::text, c.nspname, c.relname, u.events, format('select %I()', p.proname)
              from (select class, id, relation, case when relation in (select conrelid from pg_catalog.pg_constraint where 'd' in (confdeltype, confupdtype))
                    then 'INSERT UPDATE' else 'INSERT' end
                  from (select tableoid, oid, adrelid from pg_catalog.pg_attrdef
                    union all select t.tableoid, t.oid, a.attrelid
                      from pg_catalog.pg_type t join pg_catalog.pg_attribute a on a.atttypid = t.oid and t.typdefaultbin is not null) defaults(class, id, relation)
                union all select tableoid, oid, conrelid, 'INSERT UPDATE' from pg_catalog.pg_constraint where contype = 'c'
                union all select k.tableoid, k.oid, a.attrelid, 'INSERT UPDATE'
                  from pg_catalog.pg_constraint k join pg_catalog.pg_attribute a on a.atttypid = k.contypid and k.contypid <> 0
                union all select tableoid, oid, tgrelid, 'INSERT UPDATE DELETE' from pg_catalog.pg_trigger where tgqual is not null) u(class, id, relation, events)
              join relation c on c.oid = u.relation
              join pg_catalog.pg_depend d on d.classid = u.class and d.objid = u.id
              left join pg_catalog.pg_operator o on d.refclassid = o.tableoid and o.oid = d.refobjid
              join routine p on p.oid = case when d.refclassid = 'pg_catalog.pg_proc'::regclass then d.refobjid else o.oprcode::oid end
              where p.prorettype <> 'pg_catalog.trigger'::regtype and p.source is distinct from ''
            union all select 'function', case when proconfig::text ~ 'search_path' then null else '' end, proname, null,
                case when provolatile = 'i' or proname = 'unaccent' then '' else body end
                  || coalesce(E'\\n; select ' || pg_get_expr(proargdefaults, 0), '')
              from routine where prorettype <> 'pg_catalog.trigger'::regtype
            union all select 'view', nspname, relname,
                case when nodes ~ '[{](SQLVALUEFUNCTION|TABLESAMPLECLAUSE|ROWMARKCLAUSE) ' then 'volatile' end, null from tree where prefix = ''
            union all select 'policy clock', nspname, relname, null, null from tree where prefix <> '' and nodes ~ '[{]SQLVALUEFUNCTION :op [0-8] '
            union all select v.prefix || 'source', v.nspname, v.relname, n.nspname, c.relname
              from named v join pg_catalog.pg_class c on v.field = 'relid' and c.oid = v.id and c.oid <> v.oid
              join pg_catalog.pg_namespace n on n.oid = c.relnamespace
            union all select distinct v.prefix || 'call', v.nspname, v.relname, n.nspname, p.proname
              from named v join pg_catalog.pg_proc p on v.field <> 'relid' and p.oid = v.id and (p.provolatile <> 'i' or p.prokind = 'a')
              join pg_catalog.pg_namespace n on n.oid = p.pronamespace and (v.field = 'funcid' or n.nspname <> 'pg_catalog')
            union all select 'parent', a.nspname, a.relname, b.nspname, b.relname
              from pg_catalog.pg_inherits i join relation a on a.oid = i.inhrelid join relation b on b.oid = i.inhparent
            """;

    private PostgresqlWrites() {}

    /** @param mappedName restores a name that the database has shortened */
    static void read(Connection connection, UnaryOperator<String> mappedName, WriteCatalogBuilder found)
            throws SQLException {
        Connections.forEachRow(connection, OBJECTS, List.of(), row -> {
            String schema = row.getString(2);
            String name = mappedName.apply(row.getString(3));
            TableName table = new TableName(null, schema, name);
            switch (row.getString(1)) {
                case "relation" -> {
                    found.addRelation(table);
                    if (row.getString(4).equals("f")) {
                        found.addTrait(name, WriteCatalog.Trait.HIDES_RULES);
                    }
                }
                case "path" -> {
                    found.addOwnSchema(schema);
                    found.reads().addToPath(schema);
                }
                case "routine" -> {
                    if (row.getString(4) == null) {
                        found.addRoutine(name, row.getString(5));
                    } else {
                        found.addReadingRoutine(name, row.getString(4));
                    }
                }
                case "function" -> found.reads().addFunction(schema, name, row.getString(5));
                case "BEFORE_ROW", "AFTER_ROW", "INSTEAD", "OTHER" ->
                    found.addTrigger(new Trigger(
                            table, row.getString(4), Trigger.Timing.valueOf(row.getString(1)), row.getString(5)));
                case "view" ->
                    found.addInputs(
                            table,
                            row.getString(4) == null
                                    ? SqlInputs.NONE
                                    : SqlInputs.ofUnknown("the view " + name
                                            + ", which reads the clock or the session, samples or locks rows"));
                case "source" ->
                    found.addInputs(
                            table, SqlInputs.ofRelation(other(row, mappedName).reference()));
                case "call" ->
                    found.addInputs(
                            table, SqlInputs.ofCall(other(row, mappedName).reference()));
                case "policy clock" ->
                    found.reads()
                            .addPolicy(table, SqlInputs.ofUnknown("a policy of " + name + ", which reads the clock"));
                case "policy source" ->
                    found.reads()
                            .addPolicy(
                                    table,
                                    SqlInputs.ofRelation(other(row, mappedName).reference()));
                case "policy call" ->
                    found.reads()
                            .addPolicy(
                                    table,
                                    SqlInputs.ofCall(other(row, mappedName).reference()));
                default -> found.addChild(other(row, mappedName), table);
            }
        });
    }

    private static TableName other(ResultSet row, UnaryOperator<String> mappedName) throws SQLException {
        return new TableName(null, row.getString(4), mappedName.apply(row.getString(5)));
    }
}
