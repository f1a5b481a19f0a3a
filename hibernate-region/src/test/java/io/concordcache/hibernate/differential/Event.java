package io.concordcache.hibernate.differential;

import java.util.List;

/** One entry in a schedule of interleaved transactions. An event of a session that is not open does nothing, so any event can be removed. */
sealed interface Event {
    void applyTo(ScheduleRunner runner);

    /** Opens a session and begins a transaction. */
    record Open(int session, int node, boolean isStateless) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.open(this);
        }

        @Override
        public String toString() {
            return "S" + session + " opens on node " + node + (isStateless ? ", stateless" : "");
        }
    }

    enum Action {
        /** Finds an entity, and keeps it for later writes. */
        LOAD,
        LOAD_WITH_ASSOCIATIONS,
        /** Does not flush. Only an insert creates a missing row. */
        WRITE,
        FLUSH,
        /** Flushes, forgets all entities, and applies a reading step. */
        READ,
        /** Flushes, forgets all entities, and compares everything with what the transaction sees in the database. */
        READ_ALL,
        /** Writes and flushes, if possible without reading first. This action and the next two take no hits. */
        DIRECT_WRITE,
        LOCKING_READ,
        /** Sums the amounts of the step's type. */
        SUM,
        /** Begins the next transaction with the same entities. */
        COMMIT_AND_CONTINUE,
        COMMIT,
        ROLLBACK,
        KEYED_WRITE
    }

    /**
     * @param step null unless the action loads, reads or writes
     * @param keyed null except for its action
     */
    record Call(int session, Action action, Step step, KeyedWrite keyed) implements Event {
        Call(int session, Action action) {
            this(session, action, null);
        }

        Call(int session, Action action, Step step) {
            this(session, action, step, null);
        }

        Call(int session, KeyedWrite keyed) {
            this(session, Action.KEYED_WRITE, null, keyed);
        }

        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.call(this);
        }

        @Override
        public String toString() {
            return "S" + session + " " + (keyed == null ? action : keyed) + (step == null ? "" : " " + step);
        }
    }

    /** A whole transaction in a session of its own. */
    record Write(int node, boolean isStateless, List<Step> steps) implements Event {
        private static final int SESSION = 0;

        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.open(new Open(SESSION, node, isStateless));
            steps.forEach(step -> runner.call(new Call(SESSION, Action.WRITE, step)));
            runner.call(new Call(SESSION, Action.COMMIT));
        }

        @Override
        public String toString() {
            return "node " + node + " commits " + steps + (isStateless ? ", stateless" : "");
        }
    }

    /** The same for {@link KeyedEntities}. */
    record Commit(int node, boolean isStateless, List<KeyedWrite> writes) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.open(new Open(Write.SESSION, node, isStateless));
            writes.forEach(write -> runner.call(new Call(Write.SESSION, write)));
            runner.call(new Call(Write.SESSION, Action.COMMIT));
        }

        @Override
        public String toString() {
            return "node " + node + " commits " + writes + (isStateless ? ", stateless" : "");
        }
    }

    /** Sets the queries that each later read of everything runs. */
    record Watch(List<KeyedQuery> queries) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.watch(queries);
        }

        @Override
        public String toString() {
            return "readers run " + queries.size() + " queries";
        }
    }

    /** Cuts a node off from the store, or reconnects it. */
    record Outage(int node, boolean begins) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.setOutage(node, begins);
        }

        @Override
        public String toString() {
            return "node " + node + (begins ? " loses" : " has") + " the store";
        }
    }

    /** Compares everything with the committed rows, and so warms the cache. */
    record ReadAll(int node) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.readAll(node);
        }

        @Override
        public String toString() {
            return "node " + node + " reads all";
        }
    }

    /** Rolls back the open sessions, and then reads all tables, and everything through the cache. */
    record Checkpoint(int node) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.checkpoint(node);
        }

        @Override
        public String toString() {
            return "checkpoint on node " + node;
        }
    }

    record EvictAll(int node) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.evictAll(node);
        }

        @Override
        public String toString() {
            return "node " + node + " evicts all";
        }
    }

    /** Runs an event inside a later JDBC call of a session, after the session has passed that point {@code skips} times. */
    record Defer(int session, PausingConnections.Point point, int skips, Event event) implements Event {
        @Override
        public void applyTo(ScheduleRunner runner) {
            runner.defer(this);
        }

        Defer skipped() {
            return new Defer(session, point, skips - 1, event);
        }

        @Override
        public String toString() {
            return "later, at " + point + " " + (skips + 1) + " of S" + session + ": " + event;
        }
    }
}
