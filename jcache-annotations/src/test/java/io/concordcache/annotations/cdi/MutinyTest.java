package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.StoreRole;
import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Methods that return a {@code Uni} or a {@code Multi}, called from a thread that may block. */
@Tag("slow")
class MutinyTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private static Uni<String> item(String value) {
        return Uni.createFrom().item(value);
    }

    private static <T> T result(Uni<T> uni) {
        return uni.await().atMost(WAIT);
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Contract {
        private final ConcordCachingProvider provider = new ConcordCachingProvider();
        private final Container kind;
        private final StoreRole role;
        private SeContainer container;
        private ReactiveMethods methods;
        private CompletableFuture<String> work;
        private String key;

        Contract(Container kind, StoreRole role) {
            this.kind = kind;
            this.role = role;
        }

        @BeforeAll
        void start() throws IOException {
            Managers.use(
                    role == null
                            ? provider.getCacheManager()
                            : role.openInCluster("durability=memory", uri -> provider.getCacheManager(uri, null)));
            container = kind.start(ReactiveMethods.class, Managers.class, Managers.CreatingAll.class);
            methods = container.select(ReactiveMethods.class).get();
        }

        @AfterAll
        void stop() {
            container.close();
            provider.close();
        }

        @BeforeEach
        void newKey() {
            key = UUID.randomUUID().toString();
            work = new CompletableFuture<>();
        }

        private Uni<String> pending() {
            return Uni.createFrom().completionStage(work);
        }

        private String read(String row) {
            return result(methods.get(key, () -> item(row)));
        }

        @Test
        void eachSubscriptionLooksTheKeyUp() {
            AtomicInteger runs = new AtomicInteger();
            Uni<String> price = methods.get(key, () -> item("run " + runs.incrementAndGet()));
            Uni<String> removal = methods.remove(key, () -> item(null));
            result(removal);
            assertThat(runs).hasValue(0);
            for (int i = 1; i <= 3; i++) {
                assertThat(result(price)).isEqualTo("run " + i);
                assertThat(result(price)).isEqualTo("run " + i);
                result(removal);
            }
        }

        @Test
        void failuresAndNullAreNotCached() {
            Exception failure = new ExecutionException(new IOException());
            assertThat(result(methods.get(key, () -> Uni.createFrom().failure(failure))
                            .onItemOrFailure()
                            .<Throwable>transform((value, e) -> e)))
                    .isSameAs(failure);
            assertThat(read(null)).isNull();
            assertThat(read("new")).isEqualTo("new");
        }

        @Test
        void theMethodSeesTheContextOfItsSubscriber() {
            Uni<String> user =
                    methods.get(key, () -> Uni.createFrom().context(context -> item(context.get((Object) "user"))));
            assertThat(user.awaitUsing(Context.of("user", "ann")).atMost(WAIT)).isEqualTo("ann");
        }

        @ParameterizedTest
        @ValueSource(strings = {"put", "reload", "remove", "clear", "multi"})
        void aChangeFollowsTheWork(String change) {
            Uni<String> uni = switch (change) {
                case "put" -> methods.put(key, "put", this::pending);
                case "reload" -> methods.reload(key, this::pending);
                case "remove" -> methods.remove(key, this::pending);
                case "clear" -> methods.clear(this::pending);
                default ->
                    methods.removeMany(key, () -> pending().toMulti()).collect().last();
            };
            read("old");
            CompletableFuture<String> done = uni.subscribeAsCompletionStage();
            assertThat(List.of(read("locked"), read("still locked"))).containsExactly("locked", "still locked");
            work.complete(change);
            assertThat(done).succeedsWithin(WAIT).isEqualTo(change);
            assertThat(read("new")).isEqualTo(change.equals("put") || change.equals("reload") ? change : "new");
        }

        @Test
        void aMethodThatHasDoneItsWorkInvalidatesWithoutASubscriber() {
            read("old");
            var _ = methods.remove(key, () -> item("done"));
            assertThat(read("new")).isEqualTo("new");
            await().until(() -> read("new").equals(read("not a hit")));
        }

        @Test
        void aLaterSubscriptionStoresNoValue() {
            Uni<String> written = methods.put(key, "old", () -> item("done"));
            result(written);
            result(methods.put(key, "new", () -> item("done")));
            result(written);
            assertThat(read("new")).isEqualTo("new");
        }

        @Test
        void anEarlyRemovalPrecedesTheMethod() {
            Uni<String> one = methods.removeEarly(key, () -> item(read("new")));
            Multi<String> many =
                    methods.removeManyEarly(key, () -> item(read("newer")).toMulti());
            read("old");
            assertThat(result(one)).isEqualTo("new");
            assertThat(result(many.toUni())).isEqualTo("newer");
        }

        @Test
        void aFailureRemoves() {
            Uni<String> failed = Uni.createFrom().failure(new IllegalStateException());
            for (Supplier<Uni<String>> removal : List.<Supplier<Uni<String>>>of(
                    () -> methods.remove(key, () -> failed),
                    () -> methods.removeMany(key, failed::toMulti).toUni())) {
                newKey();
                read("old");
                assertThatThrownBy(() -> result(removal.get())).isInstanceOf(IllegalStateException.class);
                assertThat(List.of(read("new"), read("not a hit"))).containsOnly("new");
            }
        }

        @Test
        void aResultFromBeforeARemovalIsNotCached() {
            CompletableFuture<String> slow = methods.get(key, this::pending).subscribeAsCompletionStage();
            result(methods.remove(key, () -> item(null)));
            work.complete("old");
            assertThat(slow).succeedsWithin(WAIT).isEqualTo("old");
            assertThat(read("new")).isEqualTo("new");
        }

        @Test
        void aCancelledChangeLeavesTheKeyLocked() {
            read("old");
            methods.put(key, "put", this::pending).subscribe().with(value -> {}).cancel();
            assertThat(work).isCancelled();
            assertThat(List.of(read("before its work"), read("new"))).containsExactly("before its work", "new");

            key += " of a Multi";
            read("old");
            methods.removeMany(key, () -> Multi.createFrom().nothing())
                    .subscribe()
                    .with(value -> {})
                    .cancel();
            assertThat(List.of(read("before its work"), read("new"))).containsExactly("before its work", "new");
        }

        @Test
        void aWaiterTakesOverFromACancelledComputation() {
            var first = methods.getOnce(key, this::pending).subscribe().with(value -> {});
            CompletableFuture<String> second =
                    methods.getOnce(key, () -> item("second")).subscribeAsCompletionStage();
            assertThat(second).isNotDone();
            first.cancel();
            assertThat(work).isCancelled();
            assertThat(second).succeedsWithin(WAIT).isEqualTo("second");
        }

        @Test
        void theMethodGetsAKeyArgumentAsItWasAtTheCall() {
            List<String> items = new ArrayList<>(List.of("tea"));
            Uni<String> first = methods.describe(items);
            items.set(0, "milk");
            assertThat(result(first)).isEqualTo("[tea]");
            assertThat(result(methods.describe(items))).isEqualTo("[milk]");
            assertThat(result(methods.describe(List.of("tea")))).isEqualTo("[tea]");
        }

        @Test
        void aMultiIsNotCached() {
            Multi<String> endless = Multi.createFrom().nothing();
            assertThat(methods.getMany(key, () -> endless)).isSameAs(endless);
        }
    }

    @Nested
    class OnASingleNode extends Contract {
        OnASingleNode() {
            super(Container.WELD, null);
        }
    }

    @Nested
    @Tag("long")
    class OnAMember extends Contract {
        OnAMember() {
            super(Container.OPENWEBBEANS, StoreRole.MEMBER);
        }
    }

    @Nested
    @Tag("long")
    class OnAClient extends Contract {
        OnAClient() {
            super(Container.ARC, StoreRole.CLIENT);
        }
    }
}
