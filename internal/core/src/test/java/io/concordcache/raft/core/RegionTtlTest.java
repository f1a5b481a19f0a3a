package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas apply a region's changed TTL only at a feature level at which all of them support it. */
class RegionTtlTest {
    private final SingleClientDriver client = new SingleClientDriver();

    private static CacheDefinition expiring(String name, long millis) {
        Expiry expiry = Expiry.after(millis);
        return new CacheDefinition(name, new ExpiryRule(expiry, Expiry.UNCHANGED, expiry), 10, 10_000, new TreeMap<>());
    }

    private long createAndChange(String name) {
        long id = client.create(expiring(name, 60_000));
        CacheDefinition next = expiring(name, 5_000);
        client.create(Amendment.next(client.machine.state().cache(id), next, next, "test"));
        return id;
    }

    private static long ttlOfLoad(SingleClientDriver through, long cacheId, String key) {
        CacheState state = through.machine.state();
        through.one(new LoadCommand.PutFromLoad(new Slot(cacheId, bytes(key)), state.lastStamp() + 1, bytes("v")));
        return state.get(cacheId, bytes(key)).expiresAtMillis() - Stamp.millis(state.lastStamp());
    }

    @Test
    void theChangedTtlAppliesFromLevel2OnAndAfterASnapshot(@TempDir Path directory) throws IOException {
        long region = createAndChange("hibernate:items");
        assertThat(ttlOfLoad(client, region, "as 0.2.0")).isEqualTo(60_000);

        client.one(new ControlCommand.SetLevel(FeatureLevel.REGION_TTL));
        assertThat(ttlOfLoad(client, region, "raised")).isEqualTo(5_000);
        client.one(new Command.Clear(region));
        assertThat(ttlOfLoad(client, region, "cleared")).isEqualTo(5_000);
        assertThat(ttlOfLoad(
                        new SingleClientDriver(GuardedLoadTest.copy(client.machine, directory)), region, "restored"))
                .isEqualTo(5_000);
    }

    @Test
    void aLoadOfAnUnchangedEternalValueGetsTheFirstTtl() {
        client.one(new ControlCommand.SetLevel(FeatureLevel.REGION_TTL));
        long region = client.create(CacheDefinition.named("hibernate:items"));
        assertThat(ttlOfLoad(client, region, "k")).isGreaterThan(1_000_000);
        CacheDefinition next = expiring("hibernate:items", 5_000);
        client.create(Amendment.next(client.machine.state().cache(region), next, next, "test"));
        assertThat(ttlOfLoad(client, region, "k")).isEqualTo(5_000);
    }

    @Test
    void otherCachesKeepTheirFirstRule() {
        client.one(new ControlCommand.SetLevel(FeatureLevel.REGION_TTL));
        assertThat(ttlOfLoad(client, createAndChange("items"), "k")).isEqualTo(60_000);
    }
}
