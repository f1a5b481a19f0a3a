package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Outcome.Status;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Soft locks with {@link PrefixLock}s and {@link WriteCheck}s. */
class PrefixLockTest {
    private static final long TTL = 100;
    private static final long ALL = 0;
    private static final long NONE = Long.MAX_VALUE;
    private static final LockId FIRST = new LockId(1, 1);
    private static final LockId SECOND = new LockId(1, 2);

    private final SingleClientDriver client = new SingleClientDriver();
    private final CacheState state = client.machine.state();
    private long cache;

    @BeforeEach
    void createCache() {
        client.one(new ControlCommand.SetLevel(FeatureLevel.PREFIX_LOCKS));
        cache = client.create(CacheDefinition.named("region"));
    }

    private long now() {
        return state.lastStamp() + 1;
    }

    private Slot slot(String key) {
        return new Slot(cache, bytes(key));
    }

    private Status load(String key, long began) {
        return client.one(new LoadCommand.PutFromLoad(slot(key), began, bytes("value")))
                .status();
    }

    private void loadAll(String... keys) {
        Stream.of(keys).forEach(key -> load(key, now()));
    }

    private Stream<String> keys() {
        return state.keys(cache).stream()
                .map(key -> new String(key.unwrap(), StandardCharsets.UTF_8))
                .sorted();
    }

    private Outcome lockPrefix(LockId id, String prefix, long since, String... suffixes) {
        PrefixLock lock = new PrefixLock(
                cache,
                bytes(prefix),
                since,
                Stream.of(suffixes).map(SingleClientDriver::bytes).toList());
        return client.one(new SoftLockCommand.SoftLock(id, TTL, List.of(), List.of(), List.of(lock), List.of()));
    }

    private void lockKey(LockId id, String key) {
        client.one(new SoftLockCommand.SoftLock(id, TTL, List.of(slot(key)), List.of()));
    }

    private void unlock(LockId id, String... filled) {
        client.one(new SoftLockCommand.SoftUnlock(
                id,
                Stream.of(filled)
                        .map(key -> new SoftLockCommand.Fill(slot(key), bytes("new")))
                        .toList(),
                List.of()));
    }

    private Outcome check(List<Slot> locked, List<WriteCheck> checks) {
        return client.one(new SoftLockCommand.SoftLock(SECOND, TTL, locked, List.of(), List.of(), checks));
    }

    /** Returns the patterns whose check fails; a trailing star stands for a prefix. */
    private List<String> failing(long since, String... patterns) {
        List<WriteCheck> checks = Stream.of(patterns)
                .map(each -> new WriteCheck(slot(each.replace("*", "")), each.endsWith("*"), since))
                .toList();
        Outcome outcome = check(List.of(), checks);
        assertThat(outcome.held()).isTrue();
        Bytes failed = outcome.beforeValue();
        return failed == null
                ? List.of()
                : BitSet.valueOf(failed.unwrap()).stream()
                        .mapToObj(i -> patterns[i])
                        .toList();
    }

    @Test
    void removesTheEntriesOfItsPrefixInKeyOrder() {
        loadAll("a3", "b1", "a", "a1", "a2");
        client.changes.clear();
        lockPrefix(FIRST, "a", ALL);

        assertThat(keys()).containsExactly("b1");
        assertThat(client.kinds()).containsOnly(Change.Kind.REMOVED);
        assertThat(client.changes).extracting(Change::key).hasSize(4).isSorted();
    }

    @Test
    void removesByVersionOrSuffixEvenIfItHoldsThePrefixAlready() {
        loadAll("a1", "a22", "a32", "b1", "a4");
        lockPrefix(FIRST, "a", NONE);
        assertThat(keys()).hasSize(5);

        lockPrefix(FIRST, "a", state.get(cache, bytes("a4")).version());
        assertThat(keys()).containsExactly("a1", "a22", "a32", "b1");
        lockPrefix(FIRST, "a", NONE, "1", "22", "longer than a32");
        assertThat(keys()).containsExactly("a32", "b1");

        unlock(FIRST);
        assertThat(load("a1", now())).isEqualTo(Status.HELD);
    }

    @Test
    void refusesLoadsThatBeganBeforeItsLastHolderEnded() {
        lockPrefix(FIRST, "a", NONE);
        lockPrefix(SECOND, "a", NONE);
        unlock(FIRST);
        client.one(new Command.Clear(cache));
        long began = now();
        assertThat(load("a1", began)).isEqualTo(Status.LOCKED);
        assertThat(load("b1", began)).isEqualTo(Status.HELD);

        unlock(SECOND);
        assertThat(load("a1", began)).isEqualTo(Status.FAILED);
        assertThat(load("b2", began)).isEqualTo(Status.HELD);
        assertThat(load("a1", now())).isEqualTo(Status.HELD);
    }

    @Test
    void preventsTheFillsOfOverlappingKeyLocks() {
        lockKey(FIRST, "a-before");
        lockKey(FIRST, "b");
        lockPrefix(SECOND, "a", NONE);
        lockKey(FIRST, "a-during");
        unlock(SECOND);
        lockKey(FIRST, "a-after");
        unlock(FIRST, "a-before", "a-during", "a-after", "b");

        assertThat(keys()).containsExactly("a-after", "b");
    }

    @Test
    void refusesLoadsForAnotherTtlAfterItExpires() {
        lockPrefix(FIRST, "a", ALL);
        client.clock += TTL;
        assertThat(lockPrefix(FIRST, "a", ALL).status()).isEqualTo(Status.FAILED);
        assertThat(load("a1", now())).isEqualTo(Status.FAILED);

        client.clock += TTL;
        assertThat(load("b1", now())).isEqualTo(Status.HELD);
        assertThat(load("a1", now())).isEqualTo(Status.HELD);
    }

    @Test
    void theOldestPrefixFloorIsFoldedIntoTheFloorOfTheCache() {
        long beforeOldest = now();
        lockPrefix(FIRST, "oldest", ALL);
        unlock(FIRST);
        long afterOldest = now();
        long bytesEach = state.guardBytes(cache);
        for (int i = 0; i < PutFromLoadValidator.PREFIX_FLOORS; i++) {
            lockPrefix(FIRST, String.valueOf(100_000 + i), ALL);
            unlock(FIRST);
        }

        assertThat(state.guardBytes(cache)).isPositive().isEqualTo(PutFromLoadValidator.PREFIX_FLOORS * bytesEach);
        assertThat(load("oldest", beforeOldest)).isEqualTo(Status.FAILED);
        assertThat(failing(afterOldest, "oldest", "100000")).containsExactly("100000");
        client.one(new LoadCommand.FenceLoads(cache));
        assertThat(state.footprint().guardBytes()).isZero();
    }

    @Test
    void checksFailForWhatIsHeldOrWasWritten() {
        String[] patterns = {"a", "a1", "a2", "a*", "a12*", "b", "b*", "b1", "b12", "b12*", "b2*", "*"};
        List<String> affected = List.of("a1", "a*", "b*", "b1", "b12", "b12*", "*");
        long began = now();
        assertThat(failing(began, patterns)).isEmpty();

        lockKey(FIRST, "a1");
        lockPrefix(FIRST, "b1", NONE);
        assertThat(failing(now(), patterns)).isEqualTo(affected);

        unlock(FIRST);
        long written = state.lastStamp();
        assertThat(failing(written, patterns)).isEqualTo(affected);
        assertThat(failing(written + 1, patterns)).isEmpty();
    }

    @Test
    void aCheckPrecedesTheLocksOfItsCommand() {
        Outcome outcome = check(List.of(slot("a")), List.of(new WriteCheck(slot("a"), false, now())));

        assertThat(outcome.beforeValue()).isNull();
        assertThat(load("a", now())).isEqualTo(Status.LOCKED);
    }

    @Test
    void aMissingCacheLocksNothing() {
        WriteCheck missing = new WriteCheck(new Slot(5, bytes("a")), false, now());
        assertThat(check(List.of(slot("a")), List.of(missing)).status()).isEqualTo(Status.NO_CACHE);
        assertThat(load("a", now())).isEqualTo(Status.HELD);

        client.one(new ControlCommand.DestroyCache(cache));
        assertThat(lockPrefix(FIRST, "a", ALL).status()).isEqualTo(Status.NO_CACHE);
    }

    @Test
    void aCheckDisregardsOnlyTheKeysOfItsOwnLock() {
        check(List.of(slot("a1"), slot("b1")), List.of());
        client.one(new SoftLockCommand.SoftLock(FIRST, TTL, List.of(slot("b1")), List.of()));

        assertThat(failing(now(), "a1", "a*", "b1", "b*")).containsExactly("b1", "b*");
    }
}
