package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** Three instances of an application, each with a member and a repository of its own, and one session. */
@Timeout(120)
@Tag("slow")
class ThreeMembersTest {
    private static final int ROUNDS = 15;
    private static final int REQUESTS = 6;

    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();
    private static final List<ConcordSessionRepository> INSTANCES = new ArrayList<>();
    private static final List<StoreHolder> MEMBERS = new ArrayList<>();
    private static final List<BlockingQueue<AbstractSessionEvent>> EVENTS = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<CacheManager> managers = LocalCluster.openMembers(
                LocalCluster.freeMembers(3),
                member -> "durability=disk&directory=" + directory.resolve(member.id()),
                uri -> PROVIDER.getCacheManager(uri, null));
        ClassLoader loader = ThreeMembersTest.class.getClassLoader();
        for (CacheManager manager : managers) {
            BlockingQueue<AbstractSessionEvent> heard = new LinkedBlockingQueue<>();
            EVENTS.add(heard);
            StoreHolder holder = manager.unwrap(StoreHolder.class);
            ConcordSessionRepository instance = new ConcordSessionRepository(
                    holder::store,
                    new AttributeCodec(FilterMode.DEFAULT, List.of(), loader),
                    Repositories.DEFAULTS,
                    loader,
                    event -> heard.add((AbstractSessionEvent) event));
            instance.open();
            INSTANCES.add(instance);
            MEMBERS.add(holder);
        }
    }

    @AfterAll
    static void close() {
        INSTANCES.forEach(ConcordSessionRepository::close);
        PROVIDER.close();
    }

    private static ConcordSession found(ConcordSessionRepository instance, String id) {
        return Objects.requireNonNull(instance.findById(id));
    }

    @Test
    void requestsOnAllInstancesAtTheSameTimeLoseNothing() throws Exception {
        ConcordSession session = INSTANCES.get(0).createSession();
        INSTANCES.get(0).save(session);
        CyclicBarrier together = new CyclicBarrier(REQUESTS);
        ExecutorService browser = Executors.newFixedThreadPool(REQUESTS);
        int lost = 0;
        try {
            for (int round = 0; round < ROUNDS; round++) {
                int now = round;
                List<Callable<Boolean>> requests = IntStream.range(0, REQUESTS)
                        .<Callable<Boolean>>mapToObj(i -> () -> {
                            ConcordSessionRepository instance = INSTANCES.get(i % 3);
                            ConcordSession mine = found(instance, session.getId());
                            together.await(30, TimeUnit.SECONDS);
                            mine.removeAttribute((now - 1) + "-" + i);
                            mine.setAttribute(now + "-" + i, "value");
                            instance.save(mine);
                            return true;
                        })
                        .toList();
                for (Future<Boolean> request : browser.invokeAll(requests)) {
                    assertThat(request.get()).isTrue();
                }
                String prefix = now + "-";
                lost += REQUESTS
                        - (int) found(INSTANCES.get(round % 3), session.getId()).getAttributeNames().stream()
                                .filter(name -> name.startsWith(prefix))
                                .count();
            }
        } finally {
            browser.shutdownNow();
        }
        assertThat(lost).as("attributes lost").isZero();
        assertThat(found(INSTANCES.get(2), session.getId()).getAttributeNames())
                .as("what was removed stays so")
                .hasSize(REQUESTS);
    }

    /** Waits for the next event of this session. */
    private static void awaitEvent(
            BlockingQueue<AbstractSessionEvent> events, Class<? extends AbstractSessionEvent> type, String id)
            throws InterruptedException {
        AbstractSessionEvent event;
        do {
            event = Objects.requireNonNull(events.poll(30, TimeUnit.SECONDS), "no event");
        } while (!event.getSessionId().equals(id));
        assertThat(event).isInstanceOf(type);
    }

    @Test
    void everyInstanceReceivesAllSessionEvents() throws Exception {
        ConcordSession forgotten = INSTANCES.get(1).createSession();
        forgotten.setMaxInactiveInterval(Duration.ofMillis(200));
        INSTANCES.get(1).save(forgotten);
        for (BlockingQueue<AbstractSessionEvent> heard : EVENTS) {
            awaitEvent(heard, SessionCreatedEvent.class, forgotten.getId());
            awaitEvent(heard, SessionExpiredEvent.class, forgotten.getId()); // though nobody asks for it
        }
        ConcordSession session = INSTANCES.get(0).createSession();
        INSTANCES.get(0).save(session);
        INSTANCES.get(1).deleteById(session.getId());
        assertThat(INSTANCES.get(2).findById(session.getId())).isNull();
        for (BlockingQueue<AbstractSessionEvent> heard : EVENTS) {
            awaitEvent(heard, SessionCreatedEvent.class, session.getId());
            awaitEvent(heard, SessionDeletedEvent.class, session.getId());
        }
    }

    @Test
    void everyInstanceReceivesEventsAfterTheCacheWasDestroyed() {
        CacheStore store = MEMBERS.get(0).store();
        long id = Objects.requireNonNull(store.cache(SessionSettings.DEFAULT_CACHE))
                .id();
        var _ = store.execute(new ControlCommand.DestroyCache(id));
        Set<String> ids = ConcurrentHashMap.newKeySet();
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            ConcordSession session = INSTANCES.get(0).createSession();
            INSTANCES.get(0).save(session);
            ids.add(session.getId());
            return EVENTS.stream()
                    .allMatch(heard -> heard.stream().anyMatch(event -> ids.contains(event.getSessionId())));
        });
    }
}
