package io.concordcache.spring.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.definition.OwnerAttribute;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContext;

/**
 * Sessions that older releases stored stay usable. The store's clock starts at the time of the backup, so the fixture never expires.
 *
 * <p>Commit 09af6111 wrote {@code older/sessions-09af6111.backup} with Spring Boot 3.5 on JDK 17: its repository saved
 * three sessions, then {@code Backup.take} ran. {@code cart} has plain attributes; {@code anonymous} logged in as anna and
 * changed its id to {@code login}; {@code permanent} is anna's too and has no timeout. Never regenerate it.
 *
 * <p>Commit e16e0ba6 wrote {@code older/sessions-e16e0ba6.backup} with what 0.3.0 adds: the application {@code shop}
 * registered in the namespace {@code shop}, and saved one session of anna. Never regenerate it.
 */
@Timeout(60)
class OlderSessionsTest {
    private final AtomicLong clock = new AtomicLong();
    private final LocalStore store = new LocalStore(clock::get);
    private final ClassLoader loader = getClass().getClassLoader();
    private final ConcordSessionRepository repository = new ConcordSessionRepository(
            () -> store,
            new AttributeCodec(FilterMode.DEFAULT, List.of(), loader),
            Repositories.DEFAULTS,
            loader,
            event -> {});

    @BeforeEach
    void restore() throws URISyntaxException {
        restore("/older/sessions-09af6111.backup");
    }

    private void restore(String resource) throws URISyntaxException {
        Path backup = Path.of(requireNonNull(getClass().getResource(resource)).toURI());
        clock.set(Backup.check(backup).takenAtMillis());
        assertThat(Backup.restore(store, backup, restored -> {}).expired()).isZero();
    }

    @AfterEach
    void close() {
        repository.close();
        store.close();
    }

    private ConcordSession find(String id) {
        return requireNonNull(repository.findById(id), id);
    }

    @Test
    void attributesAreReadAndSurviveAnUpdate() {
        ConcordSession session = find("cart");
        session.setAttribute("visits", session.<Integer>getRequiredAttribute("visits") + 1);
        repository.save(session);

        ConcordSession updated = find("cart");
        assertThat(updated.getAttributeNames()).containsExactlyInAnyOrder("visits", "items");
        assertThat(updated.<Integer>getAttribute("visits")).isEqualTo(4);
        assertThat(updated.<List<String>>getAttribute("items")).containsExactly("tea", "milk");
    }

    @Test
    void aUserStaysLoggedIn() {
        SecurityContext context = find("login").getRequiredAttribute("SPRING_SECURITY_CONTEXT");
        Authentication authentication = context.getAuthentication();
        assertThat(authentication.isAuthenticated()).isTrue();
        assertThat(authentication.getName()).isEqualTo("anna");
        assertThat(authentication.getAuthorities()).map(Object::toString).containsExactly("ROLE_USER");
    }

    @Test
    void sessionsAreFoundByPrincipal() {
        assertThat(repository.findByPrincipalName("anna")).containsOnlyKeys("login", "permanent");
    }

    @Test
    void aLogoutUnderTheOldIdDeletesTheRenamedSession() {
        assertThat(repository.findById("anonymous")).isNull();
        assertThat(repository.findById("login")).isNotNull();
        repository.deleteById("anonymous");
        assertThat(repository.findById("login")).isNull();
    }

    @Test
    void theFirstApplicationClaimsANamespaceWithItsSessions() throws URISyntaxException {
        store.execute(new ControlCommand.DestroyCache(
                store.cache(SessionSettings.DEFAULT_CACHE).id()));
        restore("/older/sessions-e16e0ba6.backup");
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of(SessionSettings.NAMESPACE + "=shop", "spring.application.name=office")
                .applyTo(environment);
        SessionSettings office = SessionSettings.of(environment, null);
        AttributeCodec codec = new AttributeCodec(FilterMode.DEFAULT, List.of(), loader);
        try (ConcordSessionRepository shared =
                new ConcordSessionRepository(() -> store, codec, office, loader, event -> {})) {
            assertThat(shared.findByPrincipalName("anna").values())
                    .map(session -> session.<Integer>getAttribute("visits"))
                    .containsExactly(3);
            assertThat(OwnerAttribute.of(store.cache(office.cache()).definition()))
                    .isEqualTo("office");
        }
    }

    @Test
    void timestampsAndTimeoutsAreKept() {
        Instant backupTime = Instant.ofEpochMilli(clock.get());
        for (ConcordSession session : List.of(find("cart"), find("permanent"))) {
            assertThat(session.getCreationTime()).isBetween(backupTime.minusSeconds(60), backupTime);
            assertThat(session.getLastAccessedTime()).isBetween(session.getCreationTime(), backupTime);
        }
        assertThat(find("cart").getMaxInactiveInterval()).isEqualTo(Duration.ofMinutes(45));

        clock.addAndGet(Duration.ofMinutes(46).toMillis());
        assertThat(repository.findById("cart")).isNull();
        assertThat(find("permanent").getMaxInactiveInterval()).isNegative();
    }
}
