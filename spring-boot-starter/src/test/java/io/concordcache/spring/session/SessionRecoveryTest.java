package io.concordcache.spring.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.spring.ConcordAutoConfiguration;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.web.http.SessionRepositoryFilter;

/** Sessions and their events work again after the cache or the servers were gone, also at an instance that gets no requests. */
@Tag("slow")
@Timeout(180)
class SessionRecoveryTest {
    private static final String CACHE = SessionSettings.DEFAULT_CACHE;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Set<String> created = ConcurrentHashMap.newKeySet();
    private final String address = FreePorts.address();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    /** An application instance on the only server. */
    private final class Server implements AutoCloseable {
        private final ConcordCachingProvider provider = new ConcordCachingProvider();
        private final CacheStore store;
        private final ConcordSessionRepository sessions;

        Server(String name) {
            URI uri = URI.create(
                    "concord:local?members=" + address + "&durability=disk&directory=" + directory.resolve(name));
            store = provider.getCacheManager(uri, null)
                    .unwrap(StoreHolder.class)
                    .store();
            sessions = Repositories.open(store, event -> {});
            resources.add(this);
        }

        @Override
        public void close() {
            sessions.close();
            provider.close();
        }
    }

    private WebApplicationContextRunner application() {
        return new WebApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ConcordAutoConfiguration.class, ConcordSessionAutoConfiguration.class))
                .withPropertyValues("spring.application.name=" + Repositories.DEFAULTS.application())
                .withInitializer(context -> context.addApplicationListener((ApplicationListener<?>) event -> {
                    if (event instanceof SessionCreatedEvent creation) {
                        created.add(creation.getSessionId());
                    }
                }));
    }

    private WebApplicationContextRunner client() {
        return application().withPropertyValues("concord.servers=" + address, "concord.operation-timeout=2s");
    }

    private static String newSession(ConcordSessionRepository repository) {
        ConcordSession session = repository.createSession();
        repository.save(session);
        return session.getId();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(40)).until(condition);
    }

    /** The application must hear of another instance's sessions before it has made a call of its own. */
    private void assertWorks(ApplicationContext context, ConcordSessionRepository other) {
        created.clear();
        Set<String> ids = ConcurrentHashMap.newKeySet();
        until(() -> {
            ids.add(newSession(other));
            return created.stream().anyMatch(ids::contains);
        });
        ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
        until(() -> context.getBean(ConcordCacheManager.class).store().outage() == null);
        assertThat(other.findById(newSession(repository))).isNotNull();
    }

    private static void destroy(CacheStore store) {
        var _ = store.execute(new ControlCommand.DestroyCache(
                requireNonNull(store.cache(CACHE)).id()));
    }

    private void assertSurvivesDestroyAndRestore(ApplicationContext context, CacheStore store) {
        ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
        try (ConcordSessionRepository other = Repositories.open(store, event -> {})) {
            String id = newSession(repository);
            Path backup = directory.resolve("backup.gz");
            var _ = Backup.take(store, backup, bytes -> {});
            destroy(store);
            assertWorks(context, other);

            destroy(store);
            assertThat(repository.findById(id)).isNull();
            repository.deleteById(id);
            assertThat(Backup.restore(store, backup, entries -> {}).caches()).isOne();
            assertWorks(context, other);
            assertThat(repository.findById(id)).isNotNull();
        }
    }

    @Test
    void destroyAndRestoreOnASingleNode() {
        application()
                .run(context -> assertSurvivesDestroyAndRestore(
                        context, context.getBean(ConcordCacheManager.class).store()));
    }

    @Test
    void destroyAndRestoreAtAClient() {
        Server server = new Server("data");
        client().run(context -> assertSurvivesDestroyAndRestore(context, server.store));
    }

    @Test
    void serversRestartEmpty() {
        Server first = new Server("first");
        client().run(context -> {
            ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
            String id = newSession(repository);
            assertThat(repository.findById(id)).isNotNull();
            first.close();
            assertWorks(context, new Server("second").sessions);
            assertThat(repository.findById(id)).isNull();
        });
    }

    @Test
    void serversRestartOnAnOlderDirectory() throws IOException {
        Server first = new Server("data");
        String changed = newSession(first.sessions);
        String deleted = newSession(first.sessions);
        first.close();
        Disks.copy(directory.resolve("data"), directory.resolve("older"));
        Server second = new Server("data");
        client().run(context -> {
            ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
            setCart(repository, changed, "lost");
            assertThat(cart(repository, changed)).isEqualTo("lost");
            repository.deleteById(deleted);
            String lost = newSession(repository);
            assertThat(repository.findById(lost)).isNotNull();
            second.close();

            Server older = new Server("older");
            assertWorks(context, older.sessions);
            assertThat(repository.findById(lost)).isNull();
            assertThat(repository.findById(deleted)).isNotNull();
            assertThat(cart(repository, changed)).isEmpty();
            setCart(repository, changed, "new");
            assertThat(cart(older.sessions, changed)).isEqualTo("new");
        });
    }

    private static String cart(ConcordSessionRepository repository, String id) {
        return requireNonNull(repository.findById(id)).getAttributeOrDefault("cart", "");
    }

    private static void setCart(ConcordSessionRepository repository, String id, String cart) {
        ConcordSession session = requireNonNull(repository.findById(id));
        session.setAttribute("cart", cart);
        repository.save(session);
    }

    private static void request(ApplicationContext context, Consumer<HttpServletRequest> handler) throws Exception {
        context.getBean(SessionRepositoryFilter.class)
                .doFilter(
                        new MockHttpServletRequest(),
                        new MockHttpServletResponse(),
                        (in, out) -> handler.accept((HttpServletRequest) in));
    }

    /** Twenty calls that each waited for the operation timeout would take 40 s. */
    private static void assertFailsFast(ApplicationContext context) throws Exception {
        ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
        long start = System.nanoTime();
        for (int i = 0; i < 5; i++) {
            for (Callable<?> call : List.<Callable<?>>of(
                    () -> repository.findById("id"),
                    () -> repository.findByPrincipalName("ann"),
                    () -> {
                        repository.deleteById("id");
                        return true;
                    },
                    () -> {
                        request(context, HttpServletRequest::getSession);
                        return true;
                    })) {
                assertThatThrownBy(call::call)
                        .isInstanceOf(StoreUnavailableException.class)
                        .hasMessageStartingWith("the HTTP sessions in cache 'spring-sessions' are unavailable: ");
            }
            request(context, request -> assertThat(request.getSession(false)).isNull());
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void startWithoutServersAndALaterOutage() {
        client().withPropertyValues("concord.start-without-servers=true").run(context -> {
            assertThat(context).hasNotFailed();
            assertFailsFast(context);
            Server server = new Server("data");
            assertWorks(context, server.sessions);

            String id = newSession(server.sessions);
            server.close();
            until(() -> context.getBean(ConcordCacheManager.class).store().outage() != null);
            assertFailsFast(context);
            assertWorks(context, new Server("data").sessions);
            assertThat(context.getBean(ConcordSessionRepository.class).findById(id))
                    .isNotNull();
        });
    }
}
