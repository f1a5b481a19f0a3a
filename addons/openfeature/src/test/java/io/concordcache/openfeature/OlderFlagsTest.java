package io.concordcache.openfeature;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.FlagEvaluationDetails;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.Value;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.backup.Backup;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Flags that 0.2.0 stored evaluate as they did in 0.2.0.
 *
 * <p>Commit 09af6111 wrote {@code older/flags-09af6111.backup}: its provider created the cache, the flags were put without
 * a TTL, then {@code Backup.take} ran. {@code zcat} shows their definitions. Never regenerate it.
 */
@Timeout(60)
class OlderFlagsTest {
    private static final ConcordCachingProvider CACHING = new ConcordCachingProvider();
    private static final OpenFeatureAPI API = OpenFeatureAPI.createIsolated();

    private final Client client = API.getClient();

    @BeforeAll
    static void restore() throws URISyntaxException {
        ConcordCacheManager manager = CACHING.getCacheManager(
                        URI.create("concord:local?cluster.name=older-flags"), null)
                .unwrap(ConcordCacheManager.class);
        Path backup = Path.of(requireNonNull(OlderFlagsTest.class.getResource("/older/flags-09af6111.backup"))
                .toURI());
        Backup.restore(manager.store(), backup, restored -> {});
        API.setProviderAndWait(new ConcordFeatureProvider(manager));
    }

    @AfterAll
    static void close() {
        API.shutdown();
        CACHING.close();
    }

    @Test
    void plainValuesAreRead() {
        assertThat(client.getBooleanValue("boolean", false)).isTrue();
        assertThat(client.getBooleanValue("boolean-text", false)).isTrue();
        assertThat(client.getIntegerValue("integer", 0)).isEqualTo(10);
        assertThat(client.getDoubleValue("double-text", 0.0)).isEqualTo(0.5);
        assertThat(client.getStringValue("string", "")).isEqualTo("dark");
        assertThat(client.getObjectValue("object", new Value()).asStructure().asObjectMap())
                .isEqualTo(Map.of("title", "Sale"));
    }

    @Test
    void variantsTargetingAndMetadataAreRead() {
        FlagEvaluationDetails<Integer> match =
                client.getIntegerDetails("targeted", 0, new ImmutableContext(Map.of("plan", new Value("pro"))));
        assertThat(match.getValue()).isEqualTo(100);
        assertThat(match.getVariant()).isEqualTo("high");
        assertThat(match.getReason()).isEqualTo("TARGETING_MATCH");
        assertThat(match.getFlagMetadata().getString("owner")).isEqualTo("billing");
        assertThat(client.getIntegerValue("targeted", 0)).isEqualTo(5);
    }

    @Test
    void aDisabledFlagStaysDisabled() {
        FlagEvaluationDetails<Boolean> details = client.getBooleanDetails("disabled", false);
        assertThat(details.getValue()).isFalse();
        assertThat(details.getReason()).isEqualTo("DISABLED");
    }

    /** The expected string has one letter per user: the variant that 0.2.0 assigned. */
    @Test
    void usersKeepTheirVariantsInAFractionalRollout() {
        String variants = IntStream.range(0, 40)
                .mapToObj(user -> client.getStringValue("rollout", "?", new ImmutableContext("user-" + user)))
                .collect(Collectors.joining());
        assertThat(variants).isEqualTo("cabaaabbababacbacbbccbaabbaababaacaababb");
    }
}
