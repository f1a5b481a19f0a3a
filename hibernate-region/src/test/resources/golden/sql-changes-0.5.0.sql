-- SqlChanges.installScript() of 0.5.0 (commit ca1264cb) for Shop.CATALOG. Never edit this file.
-- This script commits after each table, so that it cannot deadlock with writers. Keep it in a migration of its own.
create unlogged table if not exists "concord_change" (
  transaction_id xid8 not null, table_name text not null, operation text, keys text[], changed_columns text[]);
create unlogged table if not exists "concord_change_cursor" (
  id text primary key, applied pg_snapshot not null, versions text not null, max_staleness interval not null, renewed timestamptz not null);
do $concord$
declare
  home name := (select nspname from pg_namespace n join pg_class c on relnamespace = n.oid where c.oid = '"concord_change"'::regclass);
  ddl text := 'create or replace function %I.%I() returns %s language plpgsql security definer set search_path = pg_catalog, pg_temp as %L';
begin
if to_regclass(quote_ident(home) || '.concord_change_transaction') is null then
  execute format('create index concord_change_transaction on %I.concord_change (transaction_id)', home);
end if;
execute format(ddl, home, 'concord_record_change', 'trigger', format($body$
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
$body$, home));
execute format(ddl, home, 'concord_await_changes', 'void', format($body$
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
$body$, home));
end $concord$;
revoke all on function "concord_record_change"() from public;
commit;
do $concord$ declare
  watched regclass := to_regclass('"category"');
  row_trigger text := coalesce((select min(tgname) from pg_trigger where tgrelid = watched and tgparentid = 0 and starts_with(tgname, 'concord_row')),
    (select 'concord_row_' || oid from pg_class where oid = watched and relkind = 'p'), 'concord_row');
  recorder regproc := '"concord_record_change"'; arguments text[] := array['category', 'id'];
  deadline timestamptz := clock_timestamp() + coalesce(nullif(current_setting('lock_timeout'), '0'), '5min')::interval; millis integer := 25;
begin loop begin
  perform set_config('lock_timeout', millis::text, true);
  if watched is null then raise warning 'table % does not exist, and is not watched', '"category"'; exit; end if;
  exit when 2 = (select count(*) from pg_trigger where tgrelid = watched and tgfoid = recorder and tgenabled = 'A' and tgqual is null and tgattr = ''
      and (tgname = 'concord_truncate' and tgtype = 32 or tgname = row_trigger and tgtype = 29
        and tgargs = (select string_agg(convert_to(a, getdatabaseencoding()) || decode('00', 'hex'), '') from unnest(arguments) a)))
    and not exists (select from pg_trigger where tgname = row_trigger and tgenabled <> 'A' and pg_partition_root(tgrelid) = pg_partition_root(watched));
  execute format('create or replace trigger %I after insert or update or delete on %s for each row execute function %s(%s)',
    row_trigger, watched, recorder, (select string_agg(quote_literal(a), ', ') from unnest(arguments) a));
  execute format('create or replace trigger concord_truncate after truncate on %s execute function %s(%L)', watched, recorder, arguments[1]);
  execute format('alter table %s enable always trigger %I, enable always trigger concord_truncate', watched, row_trigger);
  exit;
exception when lock_not_available or deadlock_detected then
  if clock_timestamp() > deadline then raise lock_not_available using message = 'long transactions keep "category" locked; run the script again when they have ended'; end if;
  perform pg_sleep(millis * 0.003);
  millis := least(millis * 2, ceil(extract(epoch from current_setting('deadlock_timeout')::interval) * 500));
end; end loop; end $concord$;
commit;
do $concord$ declare
  watched regclass := to_regclass('"product"');
  row_trigger text := coalesce((select min(tgname) from pg_trigger where tgrelid = watched and tgparentid = 0 and starts_with(tgname, 'concord_row')),
    (select 'concord_row_' || oid from pg_class where oid = watched and relkind = 'p'), 'concord_row');
  recorder regproc := '"concord_record_change"'; arguments text[] := array['product', 'category_id', 'id'];
  deadline timestamptz := clock_timestamp() + coalesce(nullif(current_setting('lock_timeout'), '0'), '5min')::interval; millis integer := 25;
begin loop begin
  perform set_config('lock_timeout', millis::text, true);
  if watched is null then raise warning 'table % does not exist, and is not watched', '"product"'; exit; end if;
  exit when 2 = (select count(*) from pg_trigger where tgrelid = watched and tgfoid = recorder and tgenabled = 'A' and tgqual is null and tgattr = ''
      and (tgname = 'concord_truncate' and tgtype = 32 or tgname = row_trigger and tgtype = 29
        and tgargs = (select string_agg(convert_to(a, getdatabaseencoding()) || decode('00', 'hex'), '') from unnest(arguments) a)))
    and not exists (select from pg_trigger where tgname = row_trigger and tgenabled <> 'A' and pg_partition_root(tgrelid) = pg_partition_root(watched));
  execute format('create or replace trigger %I after insert or update or delete on %s for each row execute function %s(%s)',
    row_trigger, watched, recorder, (select string_agg(quote_literal(a), ', ') from unnest(arguments) a));
  execute format('create or replace trigger concord_truncate after truncate on %s execute function %s(%L)', watched, recorder, arguments[1]);
  execute format('alter table %s enable always trigger %I, enable always trigger concord_truncate', watched, row_trigger);
  exit;
exception when lock_not_available or deadlock_detected then
  if clock_timestamp() > deadline then raise lock_not_available using message = 'long transactions keep "product" locked; run the script again when they have ended'; end if;
  perform pg_sleep(millis * 0.003);
  millis := least(millis * 2, ceil(extract(epoch from current_setting('deadlock_timeout')::interval) * 500));
end; end loop; end $concord$;
commit;
