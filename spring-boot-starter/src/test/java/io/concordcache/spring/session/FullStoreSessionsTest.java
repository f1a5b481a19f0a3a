package io.concordcache.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.member.Ballast;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import java.io.IOException;
import java.time.Instant;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sessions while the store has reached its budget. */
@Timeout(120)
class FullStoreSessionsTest {
    @Test
    void onASingleNode() throws IOException {
        inACluster(StoreRole.SINGLE_NODE);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void inACluster(StoreRole role) throws IOException {
        try (SmallStores stores = new SmallStores(role)) {
            CacheStore store = stores.store();
            Ballast atStart = new Ballast(store).withoutReserve();
            try (ConcordSessionRepository sessions = Repositories.open(store, event -> {})) {
                assertANewSessionFails(sessions);
                atStart.close();
                // As an application gets it that creates the cache by name.
                store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                        SessionSettings.DEFAULT_CACHE, ExpiryRule.ETERNAL, 10_000, 64 << 20, new TreeMap<>())));
                existingSessionsGoOn(store, sessions);
            }
        }
    }

    private static void existingSessionsGoOn(CacheStore store, ConcordSessionRepository sessions) {
        String id = logIn(sessions);
        Ballast ballast = new Ballast(store);

        assertANewSessionFails(sessions);
        ConcordSession session = sessions.findById(id);
        assertThat(session).isNotNull();
        session.setLastAccessedTime(Instant.now().plusSeconds(600));
        session.setAttribute("theme", "dark");
        sessions.save(session);
        assertThat(sessions.findByPrincipalName("ada").get(id).<String>getAttribute("theme"))
                .isEqualTo("dark");
        aRefusedIndexEntryLeavesTheSessionAsItWas(sessions, id);
        sessions.deleteById(id);
        assertThat(sessions.findById(id)).isNull();

        ballast.close();
        assertThat(sessions.findById(logIn(sessions))).isNotNull();
    }

    /** Otherwise the session would belong to a user under whom nobody finds it, and a logout everywhere would miss it. */
    private static void aRefusedIndexEntryLeavesTheSessionAsItWas(ConcordSessionRepository sessions, String id) {
        ConcordSession session = sessions.findById(id);
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "grace".repeat(80));
        assertThatThrownBy(() -> sessions.save(session)).hasMessageContaining("memory.max");
        assertThat(sessions.findById(id).<String>getAttribute(PRINCIPAL_NAME_INDEX_NAME))
                .isEqualTo("ada");
        assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(id);
    }

    private static String logIn(ConcordSessionRepository sessions) {
        ConcordSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "ada");
        session.setAttribute("cart", Ballast.LARGE);
        sessions.save(session);
        return session.getId();
    }

    private static void assertANewSessionFails(ConcordSessionRepository sessions) {
        assertThatThrownBy(() -> logIn(sessions))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("memory.max");
    }
}
