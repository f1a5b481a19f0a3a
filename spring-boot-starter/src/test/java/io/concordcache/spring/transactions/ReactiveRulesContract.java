package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.member.StoreRole;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The rules for publishers that are subscribed in a reactive transaction. */
abstract class ReactiveRulesContract extends SpringLocksContract {
    private static final List<Scheduler> THREADS = List.of(Schedulers.immediate(), Schedulers.parallel());

    ReactiveRulesContract(StoreRole role) {
        super(role);
    }

    abstract ReactiveManager reactive();

    private <T> Mono<T> transaction(Supplier<Mono<T>> body) {
        return TransactionalOperator.create(reactive()).transactional(Mono.defer(body));
    }

    /** Runs a check while the transaction is open, on a thread that may block. */
    private static Mono<Object> step(Runnable check) {
        return Mono.fromFuture(() -> inBackground(() -> {
            check.run();
            return "done";
        }));
    }

    private Mono<Object> load(String key, Object row) {
        return spring().getMono(key, () -> Mono.just(row));
    }

    @Test
    public void aKeyIsLockedUntilItsReactiveTransactionEnds() {
        for (Function<String, Mono<Object>> write : List.<Function<String, Mono<Object>>>of(
                key -> spring().evictMono(key, () -> Mono.just("done")),
                key -> spring().evictFlux(key, Mono.<Object>just("done")::flux).last(),
                key -> spring().putMono(key, () -> Mono.just("uncommitted")))) {
            for (Scheduler thread : THREADS) {
                for (Mono<Object> end : List.<Mono<Object>>of(Mono.empty(), Mono.error(new SecurityException()))) {
                    String key = cachedKey();
                    List<Object> beforeEnd = new CopyOnWriteArrayList<>();
                    transaction(() -> write.apply(key)
                                    .then(step(() -> beforeEnd.addAll(List.of(read(key, "old"), read(key, "new")))))
                                    .then(end.subscribeOn(thread)))
                            .subscribeOn(thread)
                            .onErrorComplete(SecurityException.class)
                            .block();
                    assertThat(beforeEnd).containsExactly("old", "new");
                    assertIsReloaded(key, "ended");
                }
            }
        }
    }

    @Test
    public void aReactiveCommitWithoutAnAnswerLeavesTheKeyLocked() {
        String key = cachedKey();
        reactive().losesAnswer.set(true);
        assertThatThrownBy(transaction(() -> spring().evictMono(key, Mono::empty))::block)
                .hasMessage("no answer");
        assertIsLocked(key, "in doubt");
    }

    @Test
    public void aLoadIsStoredByItsReactiveCommit() {
        for (Scheduler thread : THREADS) {
            String key = newKey();
            transaction(() -> load(key, "committed")
                            .then(step(() -> assertThat(prices().get(key)).isNull()))
                            .publishOn(thread))
                    .subscribeOn(thread)
                    .block();
            assertThat(transaction(() -> load(key, MISS)).block()).isEqualTo("committed");
        }
    }

    @Test
    public void aReactiveRollbackLeavesNoUncommittedValue() {
        TransactionalOperator savepoint = TransactionalOperator.create(
                reactive(), new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NESTED));
        Function<String, Mono<Object>> failing =
                key -> load(key, "uncommitted").then(Mono.error(new SecurityException()));
        Mono<Object> undone = TransactionalOperator.create(reactive())
                .<Object>execute(status -> {
                    status.setRollbackOnly();
                    return Mono.just("uncommitted");
                })
                .last();
        for (Function<String, Mono<Object>> work : List.<Function<String, Mono<Object>>>of(
                key -> transaction(() -> failing.apply(key)),
                key -> transaction(
                        () -> savepoint.transactional(failing.apply(key)).onErrorComplete()),
                key -> spring().getMono(key, () -> undone),
                key -> spring().putMono(key, () -> undone))) {
            String key = newKey();
            work.apply(key).onErrorComplete(SecurityException.class).block();
            assertIsReloaded(key, "rolled back");
        }
    }

    @Test
    public void aReadOnlyReactiveTransactionStoresItsLoadsAtTheCommitUnlessItsSnapshotIsOutdated() {
        DefaultTransactionDefinition readOnly = new DefaultTransactionDefinition();
        readOnly.setReadOnly(true);
        String changed = newKey();
        String unchanged = newKey();
        TransactionalOperator.create(reactive(), readOnly)
                .transactional(step(() -> methods.evict(changed, NOTHING))
                        .then(Mono.defer(() -> load(changed, "old").then(load(unchanged, "loaded"))))
                        .then(step(() -> assertThat(prices().get(unchanged))
                                .as("it may have written")
                                .isNull())))
                .block();
        assertThat(read(unchanged)).isEqualTo("loaded");
        assertIsReloaded(changed, "after the snapshot");
    }

    @Test
    public void aPublisherThatIsOlderThanItsTransactionDoesNotOverwriteAnEviction() {
        String key = newKey();
        Mono<Object> loaded = load(key, "old");
        methods.evict(key, NOTHING);
        transaction(() -> loaded).block();
        assertIsReloaded(key, "evicted");
    }
}
