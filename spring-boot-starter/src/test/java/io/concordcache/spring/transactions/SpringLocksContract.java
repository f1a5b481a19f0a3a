package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.StoreRole;
import io.concordcache.transactions.TransactionRulesContract;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.springframework.cache.Cache;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The locks before a method, for what only Spring has: expressions and Reactor's types. */
abstract class SpringLocksContract extends TransactionRulesContract {
    SpringLocksContract(StoreRole role) {
        super(role);
    }

    final SpringMethods spring() {
        return (SpringMethods) methods;
    }

    abstract Cache prices();

    @Test
    public void aKeyFromTheResultLocksAllResultsWithoutATransaction() {
        String key = cachedKey();
        List<String> entity = new ArrayList<>(List.of(newKey()));
        spring().save(entity, () -> {
            assertIsLocked(key, "an argument has another key");
            entity.set(0, key);
        });
        assertIsReloaded(key, "returned");

        String other = cachedKey();
        assertThatThrownBy(() -> spring().save(List.of(other), FAIL)).hasMessage("no mail server");
        assertIsReloaded(other, "thrown");
    }

    @Test
    public void aKeyFromTheResultCostsNoOtherEntryInATransaction() {
        String bystander = cachedKey();
        for (Consumer<Runnable> write : List.<Consumer<Runnable>>of(
                body -> spring().evictByResult(newKey(), body),
                body -> methods.newTransaction(() -> spring().save(List.of(newKey()), body)))) {
            write.accept(NOTHING);
            assertThatThrownBy(() -> write.accept(FAIL)).hasMessage("no mail server");
        }

        assertThat(read(bystander)).isEqualTo("old");
    }

    @Test
    public void aCommitWithoutTheResultLocksAllResults() {
        String caught = cachedKey();
        methods.newTransaction(() -> {
            assertThatThrownBy(() -> spring().save(List.of(caught), FAIL)).hasMessage("no mail server");
            methods.atCommit(() -> assertIsLocked(caught, "the caller commits"));
        });
        assertIsReloaded(caught, "the caller commits");

        String early = cachedKey();
        spring().evictByResult(early, () -> {
            methods.newTransaction(NOTHING);
            assertIsLocked(early, "an inner transaction commits");
        });
    }

    @Test
    public void aKeyThatTheMethodModifiesIsEvictedAfterAnException() {
        String key = cachedKey();
        List<String> entity = new ArrayList<>(List.of(newKey()));
        assertThatThrownBy(() -> spring().evictFirst(entity, () -> {
                    entity.set(0, key);
                    FAIL.run();
                }))
                .hasMessage("no mail server");
        assertIsReloaded(key, "modified");
    }

    @Test
    public void anEntrySurvivesAConditionThatTheResultDoesNotMeet() {
        String key = cachedKey();
        spring().evictIf(key, () -> {
            assertIsLocked(key, "undecided");
            return false;
        });
        assertThat(read(key)).isEqualTo("old");

        spring().evictIf(key, () -> true);
        assertIsReloaded(key, "met");
    }

    @Test
    public void anEvictionThatForcesALoadDoesNotRefuseIt() {
        String key = cachedKey();
        spring().reload(key, "new");
        assertThat(read(key)).isEqualTo("new");
    }

    @Test
    public void aKeyIsLockedDuringEachSubscription() {
        for (var write : List.<BiFunction<String, Mono<Object>, Publisher<Object>>>of(
                (key, work) -> spring().evictMono(key, () -> work),
                (key, work) -> spring().evictFlux(key, work::flux))) {
            String key = cachedKey();
            List<CompletableFuture<Object>> runs = new ArrayList<>();
            Flux<Object> result = Flux.from(write.apply(key, Mono.fromFuture(() -> {
                runs.add(new CompletableFuture<>());
                return runs.getLast();
            })));
            for (Runnable end : List.<Runnable>of(
                    () -> runs.getLast().completeExceptionally(new IllegalStateException()),
                    () -> runs.getLast().complete("done"))) {
                result.subscribe(value -> {}, failure -> {});
                assertIsLocked(key, "subscribed");
                end.run();
                assertIsReloaded(key, "ended");
            }
            result.subscribe().dispose();
            assertIsLocked(key, "the work may outlast its cancellation");
        }
    }

    @Test
    public void overlappingSubscriptionsLeaveNoWrongValue() {
        String key = cachedKey();
        List<CompletableFuture<Object>> runs = new ArrayList<>();
        Mono<Object> result = spring().putMono(
                        key,
                        () -> Mono.fromFuture(() -> {
                            runs.add(new CompletableFuture<>());
                            return runs.getLast();
                        }));
        result.subscribe();
        result.subscribe();
        runs.get(1).complete("new");
        runs.get(0).complete("written first");
        assertIsReloaded(key, "overlapping");

        Mono<Object> written = spring().putMono(key, () -> Mono.just("alone"));
        written.block();
        assertThat(read(key)).isEqualTo("alone");

        methods.put(key, "new", NOTHING);
        written.block();
        assertIsReloaded(key, "the method has worked before it returned");
    }

    @Test
    public void aPublisherWithoutASubscriberReleasesItsKey() {
        String key = cachedKey();
        var _ = spring().evictMono(key, () -> {
            assertIsLocked(key, "the method may work before it returns");
            return Mono.empty();
        });

        await().until(() -> read(key, "new").equals(read(key)));
    }

    @Test
    public void aParameterThatIsNamedLikeTheResultCostsNoOtherEntry() {
        String bystander = cachedKey();
        String key = cachedKey();
        spring().evictResult(key);

        assertIsReloaded(key, "evicted");
        assertThat(read(bystander)).isEqualTo("old");
    }

    @Test
    public void aPendingValueOfAnotherTypeIsAMiss() {
        for (BiFunction<String, Integer, Integer> count :
                List.<BiFunction<String, Integer, Integer>>of(spring()::count, spring()::countOnce)) {
            String key = newKey();
            methods.newTransaction(() -> {
                methods.get(key, () -> "text");
                assertThat(List.of(count.apply(key, 1), count.apply(key, 2))).containsOnly(1);

                methods.put(key, "text", NOTHING);
                assertThat(count.apply(key, 3)).isEqualTo(3);
            });
        }
    }

    @Test
    public void aLoadAfterADirectClearIsNotCached() {
        String key = cachedKey();
        methods.newTransaction(() -> {
            prices().clear();
            assertThat(List.of(methods.get(key, () -> "old"), methods.get(key, () -> "new")))
                    .containsExactly("old", "new");
        });
        assertIsReloaded(key, "the write has followed the load");
    }

    @Test
    public void aLoadAfterAMethodWithAnEarlyClearIsCached() {
        String key = cachedKey();
        methods.newTransaction(() -> {
            methods.transactionalClearEarly(NOTHING);
            methods.get(key, () -> "new");
        });
        assertThat(read(key)).isEqualTo("new");
    }
}
