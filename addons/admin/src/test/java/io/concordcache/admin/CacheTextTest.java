package io.concordcache.admin;

import static io.concordcache.raft.core.value.Expiry.ETERNAL;
import static io.concordcache.raft.core.value.Expiry.UNCHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CacheTextTest {
    private static final Expiry MINUTE = Expiry.after(60_000);

    private static String ttl(Expiry creation, Expiry access, Expiry update) {
        return CacheText.timeToLive(
                new CacheDefinition("c", new ExpiryRule(creation, access, update), 1, 1, new TreeMap<>()));
    }

    @Test
    void aDurationIsShownOnlyIfItDescribesTheWholeRule() {
        assertThat(ttl(ETERNAL, UNCHANGED, UNCHANGED)).isEqualTo("none");
        assertThat(ttl(MINUTE, UNCHANGED, MINUTE)).isEqualTo("1m");
        assertThat(ttl(MINUTE, MINUTE, UNCHANGED)).isEqualTo("1m idle");
        assertThat(ttl(ETERNAL, MINUTE, UNCHANGED)).isEqualTo("custom");
        assertThat(ttl(MINUTE, Expiry.after(5), MINUTE)).isEqualTo("custom");
    }
}
