package io.concordcache.hibernate.database;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The SQL of {@link InstanceLocks}. No lock can conflict with another, and none needs a privilege. A search ignores connections that have been idle for
 * a minute, because the server keeps those of a crashed host for hours, whereas an instance that is in use polls.
 */
enum LockSyntax {
    POSTGRESQL("pg_catalog.pg_backend_pid()") {
        @Override
        String take(List<Integer> tables, int cache) {
            return "concat("
                    + each(tables, table -> "pg_catalog.pg_try_advisory_lock_shared(" + table + ", " + cache + ")")
                    + ")";
        }

        // Releasing a lock that is not held would put a warning into the server's log.
        @Override
        String release(List<Integer> tables, int cache) {
            return "select pg_catalog.pg_advisory_unlock_shared(classid::int, objid::int) " + locksOn(tables)
                    + " and pid = " + session + " and objid = " + cache;
        }

        @Override
        String search(List<Integer> tables, int cache, Collection<Integer> ignored) {
            return "with held as (select classid, objid, pid " + locksOn(tables) + ") select " + session
                    + ", exists (select 1 from held where pid = " + session + " and classid = " + tables.getFirst()
                    + " and objid = " + cache + "), exists (select 1 from held where objid not in ("
                    + each(ignored, String::valueOf) + ") and pid not in (select pid from pg_catalog.pg_stat_activity"
                    + " where state like 'idle%' and state_change < now() - interval '" + IDLE_SECONDS + " s'))";
        }

        private static String locksOn(List<Integer> tables) {
            return "from pg_catalog.pg_locks where locktype = 'advisory' and objsubid = 2 and mode = 'ShareLock'"
                    + " and database = (select oid from pg_catalog.pg_database where datname = current_database())"
                    + " and classid in (" + each(tables, String::valueOf) + ")";
        }
    },

    /**
     * Named locks are exclusive and cannot be listed, so each name ends in the id of its connection, and a search tries those of the user's
     * connections. The cache's lock is taken first and released last.
     */
    MYSQL("connection_id()") {
        // Each costs a call for each connection.
        private static final int MAX_SEARCHED = 16;

        @Override
        String take(List<Integer> tables, int cache) {
            List<Integer> keys =
                    Stream.concat(Stream.of(cache), tables.stream()).toList();
            return "concat(" + each(keys, key -> "get_lock(" + name(key, session) + ", 0)") + ")";
        }

        @Override
        String release(List<Integer> tables, int cache) {
            List<Integer> keys =
                    Stream.concat(tables.stream(), Stream.of(cache)).toList();
            return "select " + each(keys, key -> "release_lock(" + name(key, session) + ")");
        }

        // Looks at the tables twice, because a connection may close in between.
        @Override
        String search(List<Integer> tables, int cache, Collection<Integer> ignored) {
            String usesTable = holdsAny(tables.stream().limit(MAX_SEARCHED).toList(), "id");
            return "select " + session + ", " + holdsAny(List.of(tables.getFirst()), session) + " and "
                    + holdsAny(List.of(cache), session)
                    + ", exists (select 1 from information_schema.processlist where (command <> 'Sleep' or time < "
                    + IDLE_SECONDS + ") and case when not " + usesTable + " then 0 when " + holdsAny(ignored, "id")
                    + " then 0 else " + usesTable + " end)";
        }

        private static String holdsAny(Collection<Integer> keys, String connection) {
            return "(coalesce(" + each(keys, key -> "is_used_lock(" + name(key, connection) + ")") + ") is not null)";
        }

        private static String name(int key, String connection) {
            return "concat('concord:" + key + ":', " + connection + ")";
        }
    };

    private static final int IDLE_SECONDS = 60;

    /** Yields the server's id of the connection. */
    final String session;

    LockSyntax(String session) {
        this.session = session;
    }

    /** Returns an expression that takes a connection's locks once more. */
    abstract String take(List<Integer> tables, int cache);

    /** Returns a select that undoes one {@link #take}. */
    abstract String release(List<Integer> tables, int cache);

    /** Returns a select of the connection's id, whether it has its locks, and whether a cache that is not ignored has locked one of the tables. */
    abstract String search(List<Integer> tables, int cache, Collection<Integer> ignored);

    private static String each(Collection<Integer> keys, IntFunction<String> sql) {
        return keys.stream().map(sql::apply).collect(joining(", "));
    }
}
