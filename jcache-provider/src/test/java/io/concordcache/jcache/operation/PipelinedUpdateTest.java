package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Succession;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses an account whose updates may see balances that were never stored or have been replaced. */
@Timeout(60)
class PipelinedUpdateTest {
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
            .afterVersion();
    private final AtomicInteger reads = new AtomicInteger();
    private final List<Integer> seen = new CopyOnWriteArrayList<>();
    private final OptimisticUpdater decider = decider();
    /** Writes stay in flight until this future completes. */
    private volatile CompletableFuture<Void> network = CompletableFuture.completedFuture(null);

    /** Their responses stay in flight until this one completes. */
    private volatile CompletableFuture<Void> wayBack = CompletableFuture.completedFuture(null);

    private OptimisticUpdater decider() {
        CacheStore far = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("get")) {
                        reads.incrementAndGet();
                    }
                    return method.getName().equals("submit") && arguments.length == 2
                            ? ((Succession) arguments[1])
                                    .inTurn(
                                            (Command.Write) arguments[0],
                                            write -> network.thenCompose(none -> store.submit(write))
                                                    .thenCombine(wayBack, (outcomes, none) -> outcomes))
                            : method.invoke(store, arguments);
                });
        CacheClient client = new CacheClient(far, cache, "c", ReadLevel.LINEARIZABLE, null, () -> {});
        KeyLocks locks = new KeyLocks(store.operationTimeout());
        return new OptimisticUpdater(client, locks, new ClusterLoadLocks(client, locks));
    }

    private static Mutation put(int balance) {
        return new Mutation.Put(Bytes.wrap(new byte[] {(byte) balance}), Expiry.ETERNAL);
    }

    private void setElsewhere(int balance) {
        store.execute(new Command.Write(cache, KEY, Condition.ANY, put(balance)));
    }

    private int balance(EntrySnapshot entry) {
        int balance = entry.value().unwrap()[0];
        seen.add(balance);
        return balance;
    }

    private int withdraw(int amount) {
        return decider.compute(KEY, entry -> {
                    int left = balance(entry) - amount;
                    if (left < 0) {
                        throw new IllegalStateException("overdrawn");
                    }
                    return new Decision<>(put(left), left);
                })
                .result();
    }

    /** Loses conflicts until the updater has locked the key. */
    private void contend(int balance) {
        decider.compute(KEY, entry -> {
            setElsewhere(0);
            return new Decision<>(put(balance), balance);
        });
    }

    /** Two threads each withdraw 6 of 10, and the second sees the first one's in-flight value. */
    private List<CompletableFuture<Integer>> twoUnderWay() {
        setElsewhere(10);
        network = new CompletableFuture<>();
        var first = CompletableFuture.supplyAsync(() -> withdraw(6), task -> new Thread(task).start());
        await().until(() -> seen.size() == 1);
        var second = CompletableFuture.supplyAsync(() -> withdraw(6), task -> new Thread(task).start());
        await().until(() -> seen.equals(List.of(10, 4)));
        return List.of(first, second);
    }

    @Test
    void noUpdateFailsOnAValueThatWasNeverStored() {
        List<CompletableFuture<Integer>> both = twoUnderWay();
        setElsewhere(100);
        network.complete(null);
        assertThat(both.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(94, 88);
    }

    @Test
    void aFailureIsThrownOnceItsValueIsStored() {
        List<CompletableFuture<Integer>> both = twoUnderWay();
        network.complete(null);
        assertThat(both.get(0).join()).isEqualTo(4);
        assertThatThrownBy(both.get(1)::join).hasRootCauseMessage("overdrawn");
        assertThat(seen).containsExactly(10, 4);
    }

    @Test
    void aLateWriteResponseHidesNoNewerValue() {
        setElsewhere(10);
        wayBack = new CompletableFuture<>();
        var first = CompletableFuture.supplyAsync(() -> withdraw(6), task -> new Thread(task).start());
        await().until(() ->
                store.get(cache, KEY, ReadLevel.LINEARIZABLE).value().unwrap()[0] == 4);
        setElsewhere(100);
        var later = CompletableFuture.supplyAsync(
                () -> decider.compute(KEY, entry -> Decision.leave(balance(entry)))
                        .result(),
                task -> new Thread(task).start());
        await().until(() -> seen.size() > 1);
        wayBack.complete(null);
        assertThat(List.of(first.join(), later.join())).containsExactly(4, 100);
    }

    @Test
    void theWinnerOfAContendedKeyDoesNotReadIt() {
        await().untilAsserted(
                        () -> { // a key is considered contended only briefly
                            contend(10);
                            reads.set(0);
                            assertThat(List.of(withdraw(1), withdraw(1))).containsExactly(9, 8);
                            assertThat(reads).hasValue(0);
                        });
    }

    @Test
    void aDecisionOnAWrongGuessHasNoEffect() {
        contend(10);
        setElsewhere(50);
        assertThat(withdraw(1)).as("a write").isEqualTo(49);
        contend(10);
        setElsewhere(50);
        assertThat(withdraw(20)).as("an exception").isEqualTo(30);
        contend(10);
        setElsewhere(50);
        assertThat(decider.compute(KEY, entry -> Decision.leave(balance(entry))).result())
                .as("a read")
                .isEqualTo(50);
    }

    @Test
    void withoutContentionADecisionIsMadeOnce() {
        setElsewhere(10);
        withdraw(1);
        setElsewhere(50);
        withdraw(1);
        assertThat(seen).containsExactly(10, 50);
    }
}
