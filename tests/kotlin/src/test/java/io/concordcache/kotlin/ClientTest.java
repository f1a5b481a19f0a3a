package io.concordcache.kotlin;

import static io.concordcache.kotlin.Operation.EVICT;
import static io.concordcache.kotlin.Operation.EVICT_BEFORE;
import static io.concordcache.kotlin.Operation.PUT;
import static io.concordcache.kotlin.Operation.READ;
import static io.concordcache.kotlin.Operation.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.cache.CacheException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** The contract on a client, whose server also pauses and finally stops. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientTest extends AsyncMethodsContract {
    private final ConcordCachingProvider server = new ConcordCachingProvider();
    private final TcpProxy proxy;
    private final Application application;

    ClientTest() throws IOException {
        List<Member> ports = LocalCluster.freeMembers("proxy", "server");
        String address = ports.get(0).address();
        proxy = TcpProxy.throttled(ports.get(0).port(), ports.get(1).port());
        server.getCacheManager(
                URI.create("concord:local?members=" + address + "&member=" + address + "&listen="
                        + ports.get(1).address()),
                null);
        application = new Application("concord.servers=" + address, "concord.operation-timeout=3s");
    }

    @Override
    Application application() {
        return application;
    }

    @AfterAll
    void stop() throws IOException {
        application.close();
        server.close();
        proxy.close();
    }

    @ParameterizedTest
    @EnumSource
    void aPausedServerDoesNotBlockTheEventLoop(Style style) {
        for (Operation operation : Operation.values()) {
            assertWaitsWithoutBlocking(call(style, operation, newKey(), "value"), Mono.just(true));
        }
    }

    @Test
    void aPausedServerDoesNotBlockALookupInSeveralCaches() {
        Coroutines coroutines = application.bean(Coroutines.class);
        assertWaitsWithoutBlocking(coroutines.inTwoCaches(newKey(), Mono::empty), Mono.just(true));
        assertWaitsWithoutBlocking(coroutines.withTwoAnnotations(newKey(), Mono::empty), Mono.just(true));
    }

    @Test
    void aPausedServerDoesNotBlockTheTimerOfCoroutines() {
        Mono<Boolean> timer = application.bean(Coroutines.class).timer();
        assertWaitsWithoutBlocking(timer.then(call(Style.SUSPEND, PUT, newKey(), "value")), timer.then(timer));
    }

    /** A call that blocks its thread has timed out before the next task runs. */
    private void assertWaitsWithoutBlocking(Mono<String> call, Mono<?> nextTask) {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        proxy.pauseUntil(resumed);
        CompletableFuture<String> result = Caller.EVENT_LOOP.start(call);
        try {
            Caller.EVENT_LOOP.await(nextTask);
            assertThat(result).isNotDone();
        } finally {
            resumed.complete(null);
        }
        Caller.result(result);
    }

    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @MethodSource("stylesAndCallers")
    void inAnOutageReadsRunTheMethodAndChangesFail(Style style, Caller caller) throws IOException {
        proxy.close();
        for (Operation read : List.of(READ, SYNC)) {
            assertThat(caller.await(call(style, read, newKey(), "computed"))).isEqualTo("computed");
        }
        for (Operation change : List.of(PUT, EVICT)) {
            assertThatThrownBy(() -> caller.await(call(style, change, newKey(), "value")))
                    .isInstanceOf(CacheException.class);
        }
        PendingBody body = new PendingBody();
        assertThatThrownBy(() -> caller.await(style.call(application, EVICT_BEFORE, newKey(), body)))
                .isInstanceOf(CacheException.class);
        assertThat(body.started).isNotDone();
    }
}
