package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.guard.GuardLayout;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand.SoftLock;
import io.concordcache.raft.core.SoftLockCommand.SoftUnlock;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import io.concordcache.raft.store.CacheStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Removes one safeguard of query guards from each soft lock. A {@link KeyedRound} must then find a stale result. */
enum GuardCanary {
    /** An issue that moves does not leave its former project. */
    UNLOCKED_OLD_KEY,
    /** No writer learns that another has changed its row. */
    NO_CHECK_OF_THE_ROW,
    /** No writer learns of a statement that does not name its rows by their ids. */
    MISSED_BULK_UPDATE,
    /** A writer locks only the guards of its own layout. */
    IGNORED_LAYOUT;

    /** Weakens the locks of a node once it has been told that node. */
    static final class Store extends ForwardingStore {
        private final ThreadLocal<Boolean> hasLockedGuards = ThreadLocal.withInitial(() -> false);
        private volatile GuardCanary canary;
        private volatile TimestampsRegionImpl spaces;

        Store(CacheStore store) {
            super(store);
        }

        /** @param canary null to weaken nothing */
        static void arm(SessionFactory node, GuardCanary canary) {
            Store store = (Store) node.getProperties().get("hibernate.cache.concord.store");
            store.spaces = (TimestampsRegionImpl) node.unwrap(SessionFactoryImplementor.class)
                    .getCache()
                    .getTimestampsCache()
                    .getRegion();
            store.canary = canary;
        }

        @Override
        public Outcome execute(Command command) {
            return super.execute(weaken(command));
        }

        @Override
        public CompletableFuture<List<Outcome>> submit(Command command) {
            return super.submit(weaken(command));
        }

        private Command weaken(Command command) {
            if (canary == null || !(command instanceof SoftLock lock)) {
                if (command instanceof SoftUnlock) {
                    hasLockedGuards.remove();
                }
                return command;
            }
            long ofSpaces = spaces.slot(Bytes.EMPTY).cacheId();
            long ofGuards = spaces.guards().slot(Bytes.EMPTY).cacheId();
            List<Slot> slots = new ArrayList<>(lock.slots());
            List<WriteCheck> checks = new ArrayList<>(lock.checks());
            switch (canary) {
                case UNLOCKED_OLD_KEY -> KeyedEntities.ISSUES.forEach(issue -> removeOldProject(issue, slots));
                case NO_CHECK_OF_THE_ROW ->
                    checks.replaceAll(check -> passIf(check.slot().cacheId() == ofGuards, check));
                case MISSED_BULK_UPDATE ->
                    checks.replaceAll(
                            check -> passIf(check.slot().cacheId() == ofSpaces || isOfAnyRow(check.slot()), check));
                case IGNORED_LAYOUT -> {
                    // The space for other layouts follows in a lock of its own.
                    if (hasLockedGuards.get() || slots.stream().anyMatch(slot -> slot.cacheId() == ofGuards)) {
                        hasLockedGuards.set(true);
                        slots.removeIf(slot -> slot.cacheId() == ofSpaces);
                    }
                }
            }
            return new SoftLock(lock.id(), lock.ttlMillis(), slots, lock.caches(), lock.prefixes(), checks);
        }

        private static WriteCheck passIf(boolean passes, WriteCheck check) {
            return passes ? new WriteCheck(check.slot(), check.isPrefix(), Long.MAX_VALUE) : check;
        }

        private boolean isOfAnyRow(Slot slot) {
            return KeyedEntities.ISSUES.stream()
                    .anyMatch(issue ->
                            layoutOf(issue).ofKey("id", null, Guard.ANY).key().equals(slot.key()));
        }

        private GuardLayout layoutOf(Class<?> issue) {
            return spaces.guards().layoutOf(issue.getSimpleName().toLowerCase(Locale.ROOT));
        }

        /** A move locks the scope of its old value first. */
        private void removeOldProject(Class<?> issue, List<Slot> slots) {
            GuardLayout layout = layoutOf(issue);
            List<Slot> projects = IntStream.range(0, KeyedValues.COUNT)
                    .mapToObj(id -> spaces.guards()
                            .slot(layout.ofKey("project_id", String.valueOf(id), Guard.ROWS)
                                    .key()))
                    .toList();
            List<Slot> locked = slots.stream().filter(projects::contains).toList();
            if (locked.size() == 2) {
                String old = String.valueOf(projects.indexOf(locked.getFirst()));
                slots.remove(locked.getFirst());
                slots.remove(spaces.guards()
                        .slot(layout.ofKey("project_id", old, Guard.ANY).key()));
            }
        }
    }
}
