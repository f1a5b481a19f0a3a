package io.concordcache.hibernate.remedy;

import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.metrics.MissReason;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the remedies for deployments and failures. */
@Tag("slow")
class DeploymentRemediesTest extends RemedyFixture {
    @Test
    @Follows(MissReason.BYPASSED_INVALIDATE_ONLY)
    void switchInvalidateOnlyOff() {
        set("invalidate-only", "true");
        deploy(Product.class);
        assertAdvised(entity(), this::read);

        set("invalidate-only", "false");
        restart();
        assertCured(entity(), this::read);
    }

    private Runnable readInTurnWith(SessionFactory other) {
        return readAfter(() -> other.inTransaction(this::readIn));
    }

    @Test
    @Follows(MissReason.OTHER_MAPPING)
    void finishTheDeployment() {
        deploy(Product.class);
        try (SessionFactory old = open("none")) {
            set("namespace", "next");
            restart();
            assertAdvised(entity(), readInTurnWith(old));
        }
        try (SessionFactory upgraded = open("none")) {
            assertCured(entity(), readInTurnWith(upgraded));
        }
    }

    @Test
    @Follows(MissReason.OTHER_MAPPING)
    void giveEachDatabaseItsPrefix() {
        deploy(Product.class);
        try (SessionFactory other = open("none")) {
            url = newDatabase();
            deploy(Product.class);
            assertAdvised(entity(), readInTurnWith(other));
            logged("Two databases", "hibernate.cache.region_prefix");

            settings.put("hibernate.cache.region_prefix", "second");
            restart();
            assertCured(entity(), readInTurnWith(other));
        }
    }

    @Test
    void anOutageLeavesNoAdvice() {
        OutageStore failing = new OutageStore(store);
        set("store", failing);
        deploy(Product.class);
        failing.startOutage();
        assertNotAdvised(entity(), MissReason.STORE_UNAVAILABLE, this::read);
        failing.endOutage();
    }

    /** Stands for a cluster whose reads wait for a response, as those of a client do. */
    private final class DistantStore extends ForwardingStore {
        private final long latencyMillis;

        DistantStore(long latencyMillis) {
            super(store);
            this.latencyMillis = latencyMillis;
        }

        @Override
        public boolean isClustered() {
            return true;
        }

        @Override
        public Entry get(long cacheId, Bytes key, ReadLevel level) {
            ReadDeadline.pause(TimeUnit.MILLISECONDS.toNanos(latencyMillis));
            return super.get(cacheId, key, level);
        }

        @Override
        public void checkLinearizableRead(Duration timeout) {
            ReadDeadline.pause(TimeUnit.MILLISECONDS.toNanos(latencyMillis));
        }
    }

    @Test
    @Follows(MissReason.STORE_SLOW)
    void reduceTheLatencyOrRaiseTheTimeout() {
        set("store", new DistantStore(5));
        set("read-timeout", "1ms");
        deploy(Product.class);
        assertAdvised(entity(), this::read);

        set("store", new DistantStore(0));
        restart();
        assertCured(entity(), this::read);

        set("store", new DistantStore(5));
        set("read-timeout", "1m");
        restart();
        assertCured(entity(), this::read);
    }

    @Test
    void aLostLeaseIsExplainedOnlyInTheLog() {
        set("on-unavailable", "outbox");
        set("outbox-lease", "true");
        deploy(Product.class);
        sql("alter table concord_lease rename to misplaced");
        assertNotAdvised(entity(), MissReason.BYPASSED_OUTBOX_LEASE, this::read);
        logged("no outbox lease", "concord_lease");
    }
}
