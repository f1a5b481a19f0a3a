package io.concordcache.hibernate.change;

import io.concordcache.hibernate.mapping.WatchedTable;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.boot.model.naming.Identifier;
import org.jspecify.annotations.Nullable;

/** Generates the statements that install and remove the triggers, their tables and functions. Immutable. */
final class PostgresqlDdl {
    static final String CHANGES = "concord_change";
    static final String CURSORS = "concord_change_cursor";
    static final String RECORD = "concord_record_change";
    static final String AWAIT = "concord_await_changes";
    static final String ROW_TRIGGER = "concord_row";
    static final String TRUNCATE_TRIGGER = "concord_truncate";

    /**
     * The trigger function, as a pattern for PostgreSQL's {@code format} with the schema. Its arguments are the table's normalized name and its key
     * columns. It names no column in its code, so no schema change makes it fail a write. A row without an operation stands for the whole table.
     */
    static final String RECORD_BODY = """
        declare
          counter text := 'concord.rows_' || tg_relid;
          recorded integer := coalesce(nullif(current_setting(counter, true), ''), '0');
          operation text; keys text[]; changed text[]; old_row jsonb; new_row jsonb;
        begin
          if recorded > 2000 or to_regclass(quote_ident(%1$L) || '.concord_change') is null then
            return null;
          end if;
          if tg_level = 'ROW' and recorded < 2000 then
            begin
              if tg_op = 'UPDATE' and record_image_eq(old, new) then
                return null;
              end if;
              old_row := to_jsonb(old);
              new_row := to_jsonb(new);
              for i in 1 .. tg_nargs - 1 loop
                if coalesce(new_row, old_row) -> tg_argv[i] is not null then
                  keys := keys || array[tg_argv[i], old_row ->> tg_argv[i], new_row ->> tg_argv[i]];
                end if;
              end loop;
              if tg_op = 'UPDATE' then
                changed := array(select key from (select jsonb_object_keys(new_row) as key) k where new_row ->> key is distinct from old_row ->> key);
              end if;
              operation := tg_op;
            exception when others then
              operation := null;
            end;
          end if;
          insert into %1$I.concord_change values (pg_current_xact_id(), tg_argv[0], operation, keys, changed);
          counter := set_config(counter, (recorded + 1)::text, true);
          return null;
        end
        """;

    /** A cursor that does not advance needs no more than its bound, after which its nodes read the database. */
    private static final String AWAIT_BODY = """
        declare
          target pg_snapshot := pg_current_snapshot();
          began timestamptz := clock_timestamp();
        begin
          if pg_current_xact_id_if_assigned() is not null then
            raise exception 'concord_await_changes cannot wait for its own transaction; commit first';
          end if;
          while exists (
            select from %1$I.concord_change_cursor r, %1$I.concord_change c
            where clock_timestamp() < began + r.max_staleness
              and c.transaction_id >= pg_snapshot_xmin(r.applied) and c.transaction_id < pg_snapshot_xmax(target)
              and pg_visible_in_snapshot(c.transaction_id, target) and not pg_visible_in_snapshot(c.transaction_id, r.applied)
          ) loop
            perform pg_sleep(0.02);
          end loop;
        end
        """;

    private final @Nullable Identifier schema;

    /** @param schema of the shared objects; null for the connection's current schema */
    PostgresqlDdl(@Nullable Identifier schema) {
        this.schema = schema;
    }

    /** Returns the name as the catalog has it. PostgreSQL folds only ASCII letters. */
    static String storedName(Identifier name) {
        StringBuilder stored = new StringBuilder();
        name.getText()
                .chars()
                .forEach(c -> stored.append((char) (name.isQuoted() || c > 'Z' ? c : Character.toLowerCase(c))));
        return stored.toString();
    }

    static String nameOf(WatchedTable table) {
        return qualified(
                table.identifier().getSchemaName(),
                storedName(table.identifier().getTableName()));
    }

    /** Returns the quoted name of a shared table or function. */
    String shared(String name) {
        return qualified(schema, name);
    }

    private static String qualified(@Nullable Identifier schema, String name) {
        return (schema == null ? "" : quoted(storedName(schema)) + ".") + quoted(name);
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private static String literal(String text) {
        return (text.contains("\\") ? "E'" : "'") + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    static Set<String> keyColumns(WatchedTable table) {
        return table.keyColumns().map(PostgresqlDdl::storedName).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The tables are unlogged, so a crash or a failover, which may lose commits, also loses the cursors. {@code CREATE INDEX IF NOT EXISTS} would block all writers. */
    String createShared() {
        String owner = "(select nspname from pg_namespace n join pg_class c on relnamespace = n.oid where c.oid = "
                + literal(shared(CHANGES)) + "::regclass)";
        String tag = quoteFor(owner);
        return """
            -- This script commits after each table, so that it cannot deadlock with writers. Keep it in a migration of its own.
            create unlogged table if not exists %1$s (
              transaction_id xid8 not null, table_name text not null, operation text, keys text[], changed_columns text[]);
            create unlogged table if not exists %2$s (
              id text primary key, applied pg_snapshot not null, versions text not null, max_staleness interval not null, renewed timestamptz not null);
            do %3$s
            declare
              home name := %4$s;
              ddl text := 'create or replace function %%I.%%I() returns %%s language plpgsql security definer set search_path = pg_catalog, pg_temp as %%L';
            begin
            if to_regclass(quote_ident(home) || '.concord_change_transaction') is null then
              execute format('create index concord_change_transaction on %%I.concord_change (transaction_id)', home);
            end if;
            execute format(ddl, home, '%5$s', 'trigger', format($body$
            %6$s$body$, home));
            execute format(ddl, home, '%7$s', 'void', format($body$
            %8$s$body$, home));
            end %3$s;
            revoke all on function %9$s() from public;
            commit;
            """.formatted(
                shared(CHANGES), shared(CURSORS), tag, owner, RECORD, RECORD_BODY, AWAIT, AWAIT_BODY, shared(RECORD));
    }

    private static String quoteFor(String body) {
        String tag = "$concord$";
        while (body.contains(tag)) {
            tag = "$_" + tag.substring(1);
        }
        return tag;
    }

    /**
     * Locks nothing if the triggers are current. A partitioned table's new row trigger gets a name of its own, because PostgreSQL refuses to attach a
     * table that has a trigger of the same name.
     *
     * @param installedColumns the key columns of the present trigger, which another mapping may need
     */
    String createTriggers(WatchedTable table, List<String> installedColumns) {
        String arguments = Stream.concat(
                        Stream.of(table.name()),
                        Stream.concat(keyColumns(table).stream(), installedColumns.stream())
                                .distinct()
                                .sorted())
                .map(PostgresqlDdl::literal)
                .collect(Collectors.joining(", "));
        return withShortLocks(
                nameOf(table), """
            %1$s
            recorder regproc := %2$s; arguments text[] := array[%3$s];
            """.formatted(declareTable(table), literal(shared(RECORD)), arguments), """
            if watched is null then raise warning 'table %% does not exist, and is not watched', %1$s; exit; end if;
            exit when 2 = (select count(*) from pg_trigger where tgrelid = watched and tgfoid = recorder and tgenabled = 'A' and tgqual is null and tgattr = ''
                and (tgname = '%2$s' and tgtype = 32 or tgname = row_trigger and tgtype = 29
                  and tgargs = (select string_agg(convert_to(a, getdatabaseencoding()) || decode('00', 'hex'), '') from unnest(arguments) a)))
              and not exists (select from pg_trigger where tgname = row_trigger and tgenabled <> 'A' and pg_partition_root(tgrelid) = pg_partition_root(watched));
            execute format('create or replace trigger %%I after insert or update or delete on %%s for each row execute function %%s(%%s)',
              row_trigger, watched, recorder, (select string_agg(quote_literal(a), ', ') from unnest(arguments) a));
            execute format('create or replace trigger %2$s after truncate on %%s execute function %%s(%%L)', watched, recorder, arguments[1]);
            execute format('alter table %%s enable always trigger %%I, enable always trigger %2$s', watched, row_trigger);
            """.formatted(
                                literal(nameOf(table)), TRUNCATE_TRIGGER));
    }

    private static String declareTable(WatchedTable table) {
        return """
            watched regclass := to_regclass(%1$s);
            row_trigger text := coalesce((select min(tgname) from pg_trigger where tgrelid = watched and tgparentid = 0 and starts_with(tgname, '%2$s')),
              (select '%2$s_' || oid from pg_class where oid = watched and relkind = 'p'), '%2$s');""".formatted(literal(nameOf(table)), ROW_TRIGGER);
    }

    /**
     * Returns a transaction that repeats the statements until they get their locks, or the caller's {@code lock_timeout} has passed. Writers queue behind a
     * waiting DDL statement, so each attempt is short, and ends before one of them would be aborted for a deadlock.
     */
    private static String withShortLocks(String subject, String declarations, String statements) {
        String body = """
            declare
            %1$s  deadline timestamptz := clock_timestamp() + coalesce(nullif(current_setting('lock_timeout'), '0'), '5min')::interval; millis integer := 25;
            begin loop begin
              perform set_config('lock_timeout', millis::text, true);
            %2$s  exit;
            exception when lock_not_available or deadlock_detected then
              if clock_timestamp() > deadline then raise lock_not_available using message = %3$s; end if;
              perform pg_sleep(millis * 0.003);
              millis := least(millis * 2, ceil(extract(epoch from current_setting('deadlock_timeout')::interval) * 500));
            end; end loop; end""".formatted(
                declarations.indent(2),
                statements.indent(2),
                literal("long transactions keep " + subject + " locked; run the script again when they have ended"));
        return "do %1$s %2$s %1$s;\ncommit;\n".formatted(quoteFor(body), body);
    }

    /** Also drops the triggers of tables that are no longer mapped. */
    String dropAll(List<WatchedTable> tables) {
        String dropTriggers = """
            exit when not exists (select from pg_trigger where tgrelid = watched and tgname = row_trigger and tgparentid = 0)
              or not (select pg_has_role(relowner, 'usage') from pg_class where oid = watched);
            execute format('drop trigger %%I on %%s', row_trigger, watched);
            execute format('drop trigger if exists %s on %%s', watched);
            """.formatted(TRUNCATE_TRIGGER);
        return tables.stream()
                        .map(table -> withShortLocks(nameOf(table), declareTable(table), dropTriggers))
                        .collect(Collectors.joining())
                + withShortLocks("a watched table or " + CHANGES, "", """
            drop function if exists %s() cascade;
            drop function if exists %s();
            drop table if exists %s, %s;
            """.formatted(
                                shared(RECORD), shared(AWAIT), shared(CURSORS), shared(CHANGES)));
    }
}
