package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.FlagEvaluationDetails;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.OpenFeatureError;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The provider requirements of the OpenFeature specification: section 2 and the scenarios of its conformance suite
 * (appendix F), with that suite's flag names and values.
 */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConcordFeatureProviderTest {
    private static final String WHO = "5c3d8535-f81a-4478-a6d3-afaa4d51199e";
    private static final Map<String, String> FLAGS = Map.ofEntries(
            flag("boolean-flag", "'on': true, 'off': false", "on"),
            flag("string-flag", "'greeting': 'hi', 'parting': 'bye'", "greeting"),
            flag("integer-flag", "'one': 1, 'ten': 10", "ten"),
            flag("float-flag", "'tenth': 0.1, 'half': 0.5", "half"),
            flag("large-integer-flag", "'max-int32': 2147483647", "max-int32"),
            flag("huge-integer-flag", "'max-safe': 9007199254740991", "max-safe"),
            flag("integral-float-flag", "'ten': 10.0", "ten"),
            flag("boolean-zero-flag", "'zero': false, 'non-zero': true", "zero"),
            flag("integer-zero-flag", "'zero': 0, 'non-zero': 1", "zero"),
            flag("string-zero-flag", "'zero': '', 'non-zero': 'str'", "zero"),
            flag(
                    "object-flag",
                    "'template': {'showImages': true, 'title': 'Check out these pics!', 'imagesPerPage': 100}",
                    "template"),
            flag("disabled-flag", "'on': true, 'off': false", "on', 'state': 'DISABLED"),
            Map.entry(
                    "targeting-key-flag",
                    json("{'variants': {'miss': 'miss', 'hit': 'hit'}, 'defaultVariant': 'miss', 'targeting': {'if':"
                            + " [{'==': [{'var': 'targetingKey'}, '" + WHO + "']}, 'hit', null]}}")));

    private final CachingProvider caching = new ConcordCachingProvider();
    private CacheManager manager;
    private Cache<String, Object> flags;

    private OpenFeatureAPI api;
    private Client client;

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static Map.Entry<String, String> flag(String name, String variants, String defaultVariant) {
        return Map.entry(name, json("{'variants': {" + variants + "}, 'defaultVariant': '" + defaultVariant + "'}"));
    }

    /** A single node; subclasses run the tests in the other roles. */
    CacheManager connect(CachingProvider provider, String settings) throws IOException {
        return provider.getCacheManager(URI.create("concord:local?" + settings), null);
    }

    @BeforeAll
    void fill() throws IOException {
        manager = connect(caching, "cluster.name=flags&caches.default.time-to-live=1h");
        flags = manager.createCache(
                "flags", new MutableConfiguration<String, Object>().setTypes(String.class, Object.class));
        flags.putAll(FLAGS);
    }

    @AfterAll
    void close() {
        caching.close();
    }

    @BeforeEach
    void begin() {
        api = OpenFeatureAPI.createIsolated();
        client = null;
    }

    private Client client() {
        if (client == null) {
            api.setProviderAndWait(new ConcordFeatureProvider(manager));
            client = api.getClient();
        }
        return client;
    }

    @AfterEach
    void end() {
        api.shutdown();
    }

    private FlagEvaluationDetails<?> details(String type, String key, String otherwise, EvaluationContext context) {
        return switch (type) {
            case "Boolean" -> client().getBooleanDetails(key, Boolean.valueOf(otherwise), context);
            case "Integer" -> client().getIntegerDetails(key, Integer.valueOf(otherwise), context);
            case "Long" -> client().getLongDetails(key, Long.valueOf(otherwise), context);
            case "Float" -> client().getDoubleDetails(key, Double.valueOf(otherwise), context);
            default -> client().getStringDetails(key, otherwise, context);
        };
    }

    private FlagEvaluationDetails<?> details(String type, String key, String otherwise) {
        return details(type, key, otherwise, new ImmutableContext());
    }

    @ParameterizedTest
    @CsvSource({
        "boolean-flag, Boolean, false, true, on",
        "string-flag, String, bye, hi, greeting",
        "integer-flag, Integer, 1, 10, ten",
        "float-flag, Float, 0.1, 0.5, half",
        "large-integer-flag, Integer, 1, 2147483647, max-int32",
        "huge-integer-flag, Long, 1, 9007199254740991, max-safe",
        "boolean-zero-flag, Boolean, true, false, zero",
        "integer-zero-flag, Integer, 1, 0, zero",
        "string-zero-flag, String, fallback, '', zero",
        "integral-float-flag, Integer, 1, 10, ten",
        "integer-flag, Float, 0.1, 10.0, ten",
    })
    void valuesHaveVariantAndReason(String key, String type, String otherwise, String value, String variant) {
        FlagEvaluationDetails<?> details = details(type, key, otherwise);
        assertThat(details.getValue()).hasToString(value);
        assertThat(details.getVariant()).isEqualTo(variant);
        assertThat(details.getReason()).isEqualTo("STATIC");
        assertThat(details.getErrorCode()).isNull();
        assertThat(details.getErrorMessage()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "string-flag, Boolean, false",
        "string-flag, Integer, 1",
        "string-flag, Float, 0.1",
        "boolean-flag, Integer, 1",
        "boolean-flag, Float, 0.1",
        "boolean-flag, String, fallback",
        "integer-flag, Boolean, false",
        "integer-flag, String, fallback",
        "float-flag, Boolean, false",
        "float-flag, Integer, 1",
        "huge-integer-flag, Integer, 1",
        "object-flag, Boolean, false",
        "object-flag, Integer, 1",
        "object-flag, Float, 0.1",
        "object-flag, String, fallback",
    })
    void anotherTypeIsAMismatch(String key, String type, String otherwise) {
        FlagEvaluationDetails<?> details = details(type, key, otherwise);
        assertThat(details.getValue()).hasToString(otherwise);
        assertThat(details.getErrorCode()).isEqualTo(ErrorCode.TYPE_MISMATCH);
        assertThat(details.getReason()).isEqualTo("ERROR");
    }

    @Test
    void objects() {
        Value value = client().getObjectValue("object-flag", new Value());
        assertThat(value.asStructure().asObjectMap())
                .isEqualTo(Map.of("showImages", true, "title", "Check out these pics!", "imagesPerPage", 100));
        assertThat(client().getObjectDetails("string-flag", new Value(1)).getErrorCode())
                .isEqualTo(ErrorCode.TYPE_MISMATCH);
    }

    @Test
    void theDefaultTtlOfCachesDoesNotExpireFlags() {
        CacheStore store = manager.unwrap(StoreHolder.class).store();
        store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                "older", ExpiryRule.ETERNAL, 10_000, 1 << 20, new TreeMap<>(Map.of("key-type", "java.lang.String")))));
        for (String name : List.of("flags", "older", "newer")) {
            api.setProviderAndWait(name, new ConcordFeatureProvider(manager, name));
            assertThat(store.cache(name).definition().expiry()).as(name).isEqualTo(ExpiryRule.ETERNAL);
        }
    }

    @Test
    void aFlagThatDoesNotExist() {
        FlagEvaluationDetails<?> details = details("String", "missing-flag", "fallback");
        assertThat(details.getValue()).isEqualTo("fallback");
        assertThat(details.getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertThat(details.getReason()).isEqualTo("ERROR");
    }

    @Test
    void aDisabledFlagReturnsTheCallersDefault() {
        FlagEvaluationDetails<?> details = details("Boolean", "disabled-flag", "false");
        assertThat(details.getValue()).isEqualTo(false);
        assertThat(details.getReason()).isEqualTo("DISABLED");
        assertThat(details.getErrorCode()).isNull();
    }

    @ParameterizedTest
    @CsvSource({WHO + ", hit, TARGETING_MATCH", "f20bd32d-703b-48b6-bc8e-79d53c85134a, miss, DEFAULT", ", miss, DEFAULT"
    })
    void theTargetingKeyDecides(String who, String value, String reason) {
        EvaluationContext context = who == null ? new ImmutableContext() : new ImmutableContext(who);
        FlagEvaluationDetails<?> details = details("String", "targeting-key-flag", "fallback", context);
        assertThat(details.getValue()).isEqualTo(value);
        assertThat(details.getReason()).isEqualTo(reason);
        assertThat(details.getErrorCode()).isNull();
    }

    /** As {@code concord put flags NAME VALUE} stores it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "true | Boolean | true",
                "10 | Integer | 10",
                "0.5 | Float | 0.5",
                "dark | String | dark",
                "\"10\" | String | 10"
            })
    void aPlainStringIsAFlag(String text, String type, String value) {
        flags.put("plain", text);
        FlagEvaluationDetails<?> details = details(type, "plain", "0");
        assertThat(details.getValue()).hasToString(value);
        assertThat(details.getReason()).isEqualTo("STATIC");
        assertThat(details.getVariant()).isNull();
    }

    /** As applications and the HTTP API store them. */
    @Test
    void numbersAndBooleansAreFlags() {
        flags.putAll(Map.of("long", 7L, "double", 0.25, "boolean", true));
        assertThat(client().getIntegerValue("long", 0)).isEqualTo(7);
        assertThat(client().getDoubleValue("double", 0.0)).isEqualTo(0.25);
        assertThat(client().getBooleanValue("boolean", false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'variants': {'on': true}, 'defaultVariant': 'on'",
                "{'variants': {'on': true}, 'defaultVariant': 'of'}",
                "{'variants': 1}",
                "{'variants': {'on': true}, 'targeting': {'sem_ver': [1, 2]}}",
                "{'variants': {'on': true}, 'targeting': {'fractional': [['on', 0]]}}",
                "{'variants': {'on': true}, 'targeting': {'fractional': [[]]}}",
                "{'variants': {'on': true}, 'targeting': {'regex': ['a', 'b']}}",
                "{'variants': {'on': true}, 'defaultVariant': {}}",
                "['on'",
            })
    void anInvalidFlagIsAParseError(String text) {
        flags.put("broken", json(text));
        FlagEvaluationDetails<?> details = details("Boolean", "broken", "true");
        assertThat(details.getValue()).isEqualTo(true);
        assertThat(details.getErrorCode()).isEqualTo(ErrorCode.PARSE_ERROR);
        assertThat(details.getErrorMessage()).contains("flag");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'in': [{'var': 'country'}, ['NO', 'SE']]} | true",
                "{'in': [{'var': 'country'}, ['DK']]} | false",
                "{'ends_with': [{'var': 'email'}, '@example.org']} | true",
                "{'starts_with': [{'var': 'email'}, 'bo']} | false",
                "{'and': [{'>=': [{'var': 'age'}, 18]}, {'!': {'var': 'blocked'}}]} | true",
                "{'or': [{'<': [{'var': 'age'}, 18]}, {'!=': [{'var': 'country'}, 'NO']}]} | false",
                "{'==': [{'var': 'address.city'}, 'Oslo']} | true",
                "{'==': [{'var': ['plan', 'free']}, 'free']} | true",
                "{'>': [{'var': 'missing'}, 0]} | false",
                "{'<=': [18, {'var': 'age'}, 29]} | false",
                "{'==': [{'var': 'age'}, '30']} | true",
                "{'!=': [{'var': 'country'}, 1]} | true",
                "{'<': [{'var': 'country'}, 1]} | false",
                "{'<': [1700000000, {'var': '$flagd.timestamp'}, 17000000000]} | true",
            })
    void rulesOverAttributes(String rule, boolean holds) {
        flags.put(
                "rules",
                json("{'variants': {'on': true, 'off': false}, 'defaultVariant': 'off', 'targeting': {'if': [" + rule
                        + ", 'on']}}"));
        EvaluationContext anna = new ImmutableContext(Map.of(
                "country", new Value("NO"),
                "email", new Value("anna@example.org"),
                "age", new Value(30),
                "address", Value.objectToValue(Map.of("city", "Oslo"))));
        assertThat(client().getBooleanValue("rules", false, anna)).isEqualTo(holds);
    }

    @Test
    void fractionalRolloutsMatchTheirWeightsAndAreStable() {
        flags.put(
                "shares",
                json("{'variants': {'on': true, 'off': false}, 'defaultVariant': 'off', 'targeting': {'fractional':"
                        + " [['on', 20], ['off', 80]]}}"));
        List<Boolean> first = IntStream.range(0, 5_000).mapToObj(this::share).toList();
        assertThat(first.stream().filter(is -> is).count()).isBetween(900L, 1_100L);
        assertThat(IntStream.range(0, 5_000).mapToObj(this::share).toList()).isEqualTo(first);
        FlagEvaluationDetails<Boolean> withoutKey = client().getBooleanDetails("shares", true);
        assertThat(withoutKey.getVariant()).isEqualTo("off");
        assertThat(withoutKey.getReason()).isEqualTo("DEFAULT");
    }

    private boolean share(int user) {
        return client().getBooleanValue("shares", false, new ImmutableContext("user-" + user));
    }

    @Test
    void aChangeIsReportedAndVisible() {
        List<String> changed = new CopyOnWriteArrayList<>();
        client().onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
        flags.put("changing-flag", "foo");
        assertThat(client().getStringValue("changing-flag", "unset")).isEqualTo("foo");
        flags.put("changing-flag", "bar");
        assertThat(client().getStringValue("changing-flag", "unset")).isEqualTo("bar");
        flags.remove("changing-flag");
        assertThat(client().getStringValue("changing-flag", "unset")).isEqualTo("unset");
        await().until(() -> changed.equals(List.of("changing-flag", "changing-flag", "changing-flag")));
    }

    @Test
    void clearIsReported() {
        List<String> changed = new CopyOnWriteArrayList<>();
        Cache<String, Object> cleared = manager.createCache(
                "cleared", new MutableConfiguration<String, Object>().setTypes(String.class, Object.class));
        cleared.put("dark", "true");
        api.setProviderAndWait(new ConcordFeatureProvider(manager, "cleared"));
        api.getClient().onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
        assertThat(api.getClient().getBooleanValue("dark", false)).isTrue();
        cleared.clear();
        await().until(() -> changed.contains("dark"));
    }

    @Test
    void returnsDefaultsAfterShutdown() {
        ConcordFeatureProvider provider = new ConcordFeatureProvider(manager);
        assertThat(provider.getMetadata().getName()).isEqualTo("concord");
        assertThat(provider.getBooleanEvaluation("boolean-flag", false, null).getErrorCode())
                .isEqualTo(ErrorCode.PROVIDER_NOT_READY);
        provider.initialize(null);
        assertThat(provider.getBooleanEvaluation("boolean-flag", false, null).getValue())
                .isTrue();
        provider.shutdown();
        provider.shutdown();
        assertThat(provider.getBooleanEvaluation("boolean-flag", false, null).getErrorCode())
                .isEqualTo(ErrorCode.PROVIDER_NOT_READY);
        assertThat(flags.isClosed()).isFalse();
    }

    @Test
    void aProviderWithoutStoreIsInError() {
        CacheManager closed = caching.getCacheManager(URI.create("concord:local?cluster.name=closed"), null);
        closed.close();
        try {
            api.setProviderAndWait(new ConcordFeatureProvider(closed));
        } catch (OpenFeatureError | IllegalStateException e) {
            assertThat(e).hasMessageContaining("closed");
        }
        assertThat(api.getClient().getProviderState()).isEqualTo(ProviderState.ERROR);
        assertThat(api.getClient().getBooleanValue("boolean-flag", false)).isFalse();
    }
}
