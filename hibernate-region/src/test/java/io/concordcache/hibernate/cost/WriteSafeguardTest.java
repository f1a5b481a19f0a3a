package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.LockCanary;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each {@link Write} where the store helps less, and as a canary without its safeguard. */
@Tag("slow")
class WriteSafeguardTest {
    private static final int OWNERS = 2 * Write.values().length;

    private final List<Write> safeguarded = Stream.of(Write.values())
            .filter(each -> each.safeguard != Write.Safeguard.NONE)
            .collect(Collectors.toCollection(ArrayList::new));
    private final List<Write> reported = new ArrayList<>();
    private UnaryOperator<SoftLockCommand.SoftLock> sabotage = UnaryOperator.identity();

    @Test
    void eachPageIsStaleWithoutItsSafeguard() {
        assertThat(staleAfter(sabotagedStore(), Map.of())).containsExactlyElementsOf(safeguarded);
    }

    @Test
    void verificationReportsMissingSafeguardsAndServesNoStalePage() {
        assertThat(staleAfter(sabotagedStore(), VerifiedHits.EVERY_HIT)).isEmpty();
        assertThat(reported).hasSameElementsAs(safeguarded);
    }

    @Test
    @Tag("long")
    void verificationReportsNothingWithTheSafeguards() {
        assertThat(staleAfter(new LocalStore(System::currentTimeMillis), VerifiedHits.EVERY_HIT))
                .isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    @Tag("each-version")
    void noPageIsStaleWithStructuredEntries() {
        assertThat(staleAfter(
                        new LocalStore(System::currentTimeMillis),
                        Map.of("hibernate.cache.use_structured_entries", "true")))
                .isEmpty();
    }

    @Test
    void noPageIsStaleWithoutConflictChecks() {
        assertThat(staleAfter(
                        new LocalStore(System::currentTimeMillis),
                        Map.of("hibernate.cache.concord.on-unavailable", "outbox")))
                .isEmpty();
    }

    @Test
    void noPageIsStaleWithConflictChecksUnderTheOutboxLease() {
        assertThat(staleAfter(
                        new LocalStore(System::currentTimeMillis),
                        Map.of(
                                "hibernate.cache.concord.on-unavailable",
                                "outbox",
                                "hibernate.cache.concord.outbox-lease",
                                "all")))
                .isEmpty();
    }

    private CacheStore sabotagedStore() {
        return new ForwardingStore(new LocalStore(System::currentTimeMillis)) {
            @Override
            public Outcome execute(Command command) {
                return super.execute(
                        command instanceof SoftLockCommand.SoftLock lock && LockCanary.isOfWriter(lock)
                                ? sabotage.apply(lock)
                                : command);
            }
        };
    }

    private List<Write> staleAfter(CacheStore store, Map<String, ?> settings) {
        List<Write> stale = new ArrayList<>();
        try (store;
                Application app = new Application(store, OWNERS, settings)) {
            for (Write write : Write.values()) {
                long wrongBefore = VerifiedHits.of(List.of(app.factory())).wrong();
                app.write(session -> write.preparation.accept(session, write.id()));
                app.show(write.page);
                List<String> before = app.read(write.id(), 2);
                sabotage = lock -> withoutSafeguard(write, lock);
                write.action.accept(app, write.id());
                if (!app.read(write.id(), 2).equals(app.expected(write.id(), 2))) {
                    stale.add(write);
                }
                if (write == Write.STATELESS_UPSERT && before.equals(app.expected(write.id(), 2))) {
                    safeguarded.remove(write); // Hibernate 7.0 does not insert a column that is not updatable
                }
                if (VerifiedHits.of(List.of(app.factory())).wrong() > wrongBefore) {
                    reported.add(write);
                }
            }
        }
        return stale;
    }

    private static SoftLockCommand.SoftLock withoutSafeguard(Write write, SoftLockCommand.SoftLock lock) {
        Write.Safeguard removed = write.safeguard;
        return new SoftLockCommand.SoftLock(
                lock.id(),
                lock.ttlMillis(),
                lock.slots().stream()
                        .filter(slot -> removed != Write.Safeguard.KEYS
                                || !new String(slot.key().unwrap(), StandardCharsets.ISO_8859_1)
                                        .contains("$" + write.page.role()))
                        .toList(),
                lock.caches(),
                lock.prefixes().stream()
                        .filter(each ->
                                removed != (each.since() == 0 ? Write.Safeguard.ROLES : Write.Safeguard.NEWER_ENTRIES))
                        .toList(),
                removed == Write.Safeguard.CHECKS ? List.of() : lock.checks());
    }
}
