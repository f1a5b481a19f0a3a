package io.concordcache.hibernate.change;

import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.memory.NearBounds;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change by plain SQL to a table whose query space has a standing lock. */
@Tag("system")
@Tag("long")
class StandingLockChangesTest extends ChangeFixture {
    /** At the default {@code lock-timeout}. */
    private static final long STANDING_TTL = 63_000;

    @Entity(name = "Audit")
    static class Audit {
        @Id
        long id;
    }

    private final AtomicLong standingLocks = new AtomicLong();

    private CacheStore counting(CacheStore client) {
        return new ForwardingStore(client) {
            @Override
            public EntryReader reader(long cacheId, NearBounds near) {
                return client.reader(cacheId, near);
            }

            @Override
            public CompletableFuture<List<Outcome>> submit(Command command) {
                if (command instanceof SoftLockCommand.SoftLock lock && lock.ttlMillis() == STANDING_TTL) {
                    standingLocks.incrementAndGet();
                }
                return super.submit(command);
            }
        };
    }

    @Test
    void theChangeIsVisibleDuringTheLockAndAfterIt() throws IOException {
        LocalCluster cluster = closeLater(LocalCluster.start(1));
        CacheStore client = closeLater(ClientStore.connect(ClientSettings.of("concord", cluster.members())));
        app = open(
                Map.of(
                        STORE,
                        counting(client),
                        "hibernate.cache.concord.standing-locks",
                        "true",
                        "hibernate.cache.concord.sql-changes-tables",
                        "Audit"),
                Audit.class);
        AtomicLong rows = new AtomicLong();
        await().atMost(WAIT).pollInterval(Duration.ofMillis(10)).until(() -> {
            Audit audit = new Audit();
            audit.id = rows.incrementAndGet();
            app.inTransaction(session -> session.persist(audit));
            return standingLocks.get() > 1;
        });
        Read count = read(session -> session.createSelectionQuery("select count(*) from Audit", Long.class)
                .setCacheable(true)
                .getSingleResult());

        change("insert into Audit (id) values (-1)");
        count.caches(String.valueOf(rows.get() + 1));

        change("insert into Audit (id) values (-2)");
        count.caches(String.valueOf(rows.get() + 2));
    }
}
