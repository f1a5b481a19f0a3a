package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.se.SeContainer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls from a Vert.x event loop, with a cache manager that can be paused and that rejects calls from the loop. */
@Timeout(120)
@Tag("slow")
class EventLoopTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    private final Context context = vertx.getOrCreateContext();
    private volatile CountDownLatch pause = new CountDownLatch(0);
    private volatile boolean mayBlockLoop;
    private SeContainer container;
    private ReactiveMethods methods;

    @BeforeEach
    void start() {
        Managers.use(pausable(CacheManager.class, Managers.fresh()));
        container = Container.WELD.start(ReactiveMethods.class, Managers.class, Managers.CreatingAll.class);
        methods = container.select(ReactiveMethods.class).get();
    }

    @AfterEach
    void stop() {
        pause.countDown();
        container.close();
        Managers.current().close();
        assertThat(vertx.close().toCompletionStage()).succeedsWithin(WAIT);
    }

    private <T> T pausable(Class<T> type, Object real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.getName().equals("equals")
                                ? proxy == arguments[0]
                                : method.invoke(real, arguments);
                    }
                    assertThat(!mayBlockLoop && Context.isOnEventLoopThread())
                            .as("%s on the event loop", method)
                            .isFalse();
                    assertThat(pause.await(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof Cache ? pausable(Cache.class, result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private <T> T onLoop(Supplier<T> step) throws Exception {
        return CompletableFuture.supplyAsync(step, task -> context.runOnContext(ignored -> task.run()))
                .get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    private String inContext(String value) {
        assertThat(Context.isOnEventLoopThread()).isTrue();
        assertThat(Vertx.currentContext()).isSameAs(context);
        return value;
    }

    @Test
    void aPausedStoreDoesNotBlockTheLoopAndCallsKeepTheirContext() throws Exception {
        context.put("tenant", "north");
        Managers.current().createCache("north", new MutableConfiguration<>());
        Supplier<Uni<String>> body = () -> Uni.createFrom().item(inContext("tea"));
        Supplier<CompletableFuture<String>> stage = () -> CompletableFuture.completedFuture(inContext("tea"));
        List<Supplier<Uni<String>>> calls = List.of(
                () -> methods.get(1, body),
                () -> methods.getOnce(2, body),
                () -> methods.getOfTenant(3, body),
                () -> methods.reload(4, body),
                () -> methods.put(5, "tea", body),
                () -> methods.remove(6, body),
                () -> methods.removeEarly(7, body),
                () -> methods.removeMany(8, () -> body.get().toMulti())
                        .collect()
                        .last(),
                () -> methods.clear(body),
                () -> Uni.createFrom().completionStage(methods.getStage(9, stage)),
                () -> Uni.createFrom().completionStage(methods.putStage(10, "tea", stage)));
        for (Supplier<Uni<String>> call : calls) {
            for (String use : List.of("first", "second")) {
                pause = new CountDownLatch(1);
                CompletableFuture<String> result =
                        onLoop(() -> call.get().map(this::inContext).subscribeAsCompletionStage());
                assertThat(onLoop(result::isDone)).as(use).isFalse();
                pause.countDown();
                assertThat(result).as(use).succeedsWithin(WAIT).isEqualTo("tea");
            }
        }
    }

    @Test
    void aResultThatArrivesOnTheLoopIsStoredElsewhere() throws Exception {
        CompletableFuture<String> response = new CompletableFuture<>();
        CompletableFuture<String> result = methods.getStage(1, () -> response).thenApply(this::inContext);
        onLoop(() -> response.complete("tea"));
        assertThat(result).succeedsWithin(WAIT).isEqualTo("tea");
        assertThat(methods.getStage(1, CompletableFuture::new)).isCompletedWithValue("tea");
    }

    @Test
    void theLoopMayJoinAMethodThatReturnsACompletedFuture() throws Exception {
        assertThat(onLoop(() -> methods.getStage(1, () -> CompletableFuture.completedFuture("tea"))
                        .thenApply(this::inContext)
                        .join()))
                .isEqualTo("tea");
    }

    @Test
    void unchainedCallsOfOneKeyKeepTheirOrder() throws Exception {
        Supplier<CompletableFuture<String>> done = () -> CompletableFuture.completedFuture("");
        methods.putStage(1, "opens the cache", done).join();
        pause = new CountDownLatch(1);
        CompletableFuture<String> read = onLoop(() -> {
            for (int i = 1; i <= 50; i++) {
                var _ = methods.putStage(1, "value " + i, done);
            }
            return methods.getStage(1, done);
        });
        pause.countDown();
        assertThat(read).succeedsWithin(WAIT).isEqualTo("value 50");
    }

    @Test
    void theLoopMayJoinSeveralSuchMethods() throws Exception {
        Supplier<CompletableFuture<String>> tea = () -> CompletableFuture.completedFuture("tea");
        assertThat(onLoop(() -> CompletableFuture.allOf(methods.getStage(1, tea), methods.getStage(2, tea))
                        .thenApply(done -> "both")
                        .join()))
                .isEqualTo("both");
    }

    @Test
    void aBlockingCallFollowsTheLoopsEarlierChanges() throws Exception {
        Supplier<CompletableFuture<String>> done = () -> CompletableFuture.completedFuture("");
        methods.putStage(1, "opens the cache", done).join();
        onLoop(() -> IntStream.rangeClosed(1, 50)
                .mapToObj(i -> methods.putStage(1, "value " + i, done))
                .toList());
        assertThat(methods.getValue(1)).isEqualTo("value 50");
    }

    @Test
    void aMethodRunsInTheRequestContextThatItActivates() throws Exception {
        mayBlockLoop = true;
        assertThat(onLoop(() -> methods.getInRequest(
                        1,
                        () -> container
                                .getBeanManager()
                                .getContext(RequestScoped.class)
                                .isActive())))
                .succeedsWithin(WAIT)
                .isEqualTo(true);
    }

    @Test
    void aChangeDoesNotRunIfItsCacheCannotBeOpened() throws Exception {
        Managers.current().close();
        AtomicInteger runs = new AtomicInteger();
        Supplier<Uni<String>> removal =
                () -> methods.remove(1, () -> Uni.createFrom().item("run " + runs.incrementAndGet()));
        assertThatThrownBy(() -> removal.get().await().atMost(WAIT)).isInstanceOf(RuntimeException.class);
        assertThat(onLoop(() -> removal.get().subscribeAsCompletionStage())).failsWithin(WAIT);
        assertThat(runs).hasValue(0);
    }
}
