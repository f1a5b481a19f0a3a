package io.concordcache.spring.session;

import static io.concordcache.spring.session.Interleaving.pause;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.web.http.HeaderHttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/** Concurrent requests of one session pass Spring's filter, and are interleaved by a seed at each call of the store. */
@Timeout(300)
class SessionInterleavingTest {
    private static final String HEADER = "X-Auth-Token";
    private static final String USER = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;
    /** Only the first session has this attribute, under whichever id. */
    private static final String CART = "cart";

    private enum Action {
        READ,
        WRITE,
        LOGIN_ANN,
        LOGIN_BOB,
        CHANGE_ID,
        LOGOUT,
        CHANGE_ID_AND_LOGOUT
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final LocalStore local = new LocalStore(System::currentTimeMillis);
    private final CacheStore store = Interleaving.pausing(local);
    private final List<ConcordSessionRepository> instances =
            List.of(Repositories.open(store, event -> {}), Repositories.open(store, event -> {}));

    @AfterEach
    void close() {
        threads.shutdownNow();
        instances.forEach(ConcordSessionRepository::close);
        local.close();
    }

    @Test
    void slowRequestsConcurrentWithALogin() {
        run(60, random -> List.of(Action.WRITE, Action.LOGIN_ANN, Action.WRITE));
    }

    @Test
    void slowRequestsConcurrentWithALogout() {
        run(60, random -> List.of(Action.WRITE, Action.CHANGE_ID, Action.LOGOUT, Action.LOGOUT));
    }

    @Test
    void anyRequests() {
        run(200, SessionInterleavingTest::anyActions);
    }

    @Test
    @Tag("slow")
    @Tag("sampled")
    void anyRequestsWithManySeeds() {
        run(5_000, SessionInterleavingTest::anyActions);
    }

    private static List<Action> anyActions(Random random) {
        return random.ints(2 + random.nextInt(4), 0, Action.values().length)
                .mapToObj(i -> Action.values()[i])
                .toList();
    }

    private void run(int seeds, Function<Random, List<Action>> choice) {
        for (long seed = Seeds.of(0); seed < Seeds.of(seeds); seed++) {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            List<Action> actions = choice.apply(random);
            try {
                new Scenario(seed + "-").run(actions, random);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ", " + actions + ": " + e.getMessage(), e);
            }
        }
    }

    /** One session and its requests. Only one thread runs at a time. */
    private final class Scenario {
        private final ConcordSessionRepository observer = instances.get(0);
        private final List<String> generated = new ArrayList<>();
        /** Ids that a response has carried, oldest first. */
        private final List<String> issued = new ArrayList<>();

        private final Set<String> retired = new HashSet<>();
        private final Set<String> written = new HashSet<>();
        private boolean isLoggedOut;
        private int idChanges;

        Scenario(String prefix) {
            instances.forEach(instance -> instance.setSessionIdGenerator(() -> {
                String id = prefix + generated.size();
                generated.add(id);
                return id;
            }));
        }

        void run(List<Action> actions, Random random) {
            ConcordSession first = observer.createSession();
            first.setAttribute(CART, "tea");
            first.setAttribute(USER, random.nextInt(3) == 0 ? "ann" : null);
            observer.save(first);
            issued.add(first.getId());

            Interleaving interleaving = new Interleaving(threads);
            for (int i = 0; i < actions.size(); i++) {
                Request request = new Request("r" + i, actions.get(i), random.nextBoolean(), random.nextInt(4) == 0);
                ConcordSessionRepository instance = instances.get(i % instances.size());
                interleaving.add(() -> request.send(instance));
            }
            interleaving.run(random, this::checkStep);
            checkEnd();
            generated.forEach(observer::deleteById);
        }

        private void checkStep() {
            for (String id : issued) {
                ConcordSession session = observer.findById(id);
                if (session == null) {
                    retired.add(id);
                } else {
                    assertThat(retired).as("a retired id is valid again").doesNotContain(id);
                    assertThat(isLoggedOut && session.getAttribute(CART) != null)
                            .as("the session is valid as %s after its logout", id)
                            .isFalse();
                }
            }
        }

        private void checkEnd() {
            List<ConcordSession> live = generated.stream()
                    .map(observer::findById)
                    .filter(Objects::nonNull)
                    .toList();
            assertThat(live).allSatisfy(session -> assertThat(issued).contains(session.getId()));
            List<ConcordSession> original = live.stream()
                    .filter(session -> session.getAttribute(CART) != null)
                    .toList();
            assertThat(original).as("copies of the first session").hasSize(isLoggedOut ? 0 : 1);
            if (!isLoggedOut && idChanges <= 1) {
                assertThat(original.get(0).getAttributeNames()).containsAll(written);
            }
            for (String user : List.of("ann", "bob")) {
                assertThat(observer.findByPrincipalName(user).values())
                        .containsExactlyInAnyOrderElementsOf(live.stream()
                                .filter(session -> user.equals(session.getAttribute(USER)))
                                .toList());
            }
        }

        private final class Request {
            private final String name;
            private final Action action;
            private final boolean flushes;
            private final boolean usesNewestId;
            private final MockHttpServletResponse response = new MockHttpServletResponse();
            private @Nullable Object user;
            private boolean hasChangedId;

            Request(String name, Action action, boolean flushes, boolean usesNewestId) {
                this.name = name;
                this.action = action;
                this.flushes = flushes;
                this.usesNewestId = usesNewestId;
            }

            void send(ConcordSessionRepository instance) throws IOException, ServletException {
                String sent = issued.get(usesNewestId ? issued.size() - 1 : 0);
                MockHttpServletRequest request = new MockHttpServletRequest();
                request.addHeader(HEADER, sent);
                SessionRepositoryFilter<ConcordSession> filter = new SessionRepositoryFilter<>(instance);
                filter.setHttpSessionIdResolver(HeaderHttpSessionIdResolver.xAuthToken());
                filter.doFilter(
                        request, response, (in, out) -> handle((HttpServletRequest) in, (HttpServletResponse) out));
                String received = receive();
                if (hasChangedId) {
                    retired.add(sent);
                } else {
                    assertThat(received).as("the id sent to %s", action).isNull();
                }
                ConcordSession session = received == null ? null : instance.findById(received);
                if (session != null) {
                    checkUser(session.getAttribute(USER));
                }
            }

            private @Nullable String receive() {
                String id = response.getHeader(HEADER);
                if (id == null || id.isEmpty()) {
                    return null;
                }
                if (!issued.contains(id)) {
                    issued.add(id);
                }
                return id;
            }

            private void checkUser(@Nullable Object seen) {
                assertThat(seen)
                        .as("%s has the login of another request", action)
                        .isIn(null, user);
            }

            private void handle(HttpServletRequest request, HttpServletResponse out) throws IOException {
                HttpSession session = request.getSession(false);
                if (session == null) {
                    return;
                }
                user = session.getAttribute(USER);
                boolean isOriginal = session.getAttribute(CART) != null;
                pause();
                if (action != Action.READ && action != Action.WRITE && action != Action.LOGOUT) {
                    request.changeSessionId();
                    hasChangedId = true;
                    idChanges++;
                }
                switch (action) {
                    case LOGIN_ANN, LOGIN_BOB -> {
                        user = action == Action.LOGIN_ANN ? "ann" : "bob";
                        session.setAttribute(USER, user);
                    }
                    case LOGOUT, CHANGE_ID_AND_LOGOUT -> {
                        session.invalidate();
                        isLoggedOut |= isOriginal;
                        return;
                    }
                    case WRITE -> write(session, name + "-early");
                    case READ, CHANGE_ID -> {}
                }
                if (flushes) {
                    out.flushBuffer(); // the filter saves now, and again at the end
                    var _ = receive();
                    pause();
                    checkUser(session.getAttribute(USER));
                    if (action != Action.READ) {
                        write(session, name + "-late");
                    }
                }
            }

            private void write(HttpSession session, String attribute) {
                session.setAttribute(attribute, "value");
                written.add(attribute);
            }
        }
    }
}
