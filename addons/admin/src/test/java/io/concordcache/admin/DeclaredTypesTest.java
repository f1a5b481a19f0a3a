package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The entry routes read keys and values by the types that the cache declares. */
@Timeout(60)
class DeclaredTypesTest {
    private static AdminPortFixture port;

    @BeforeAll
    static void start() throws Exception {
        port = AdminPortFixture.start(null);
    }

    @AfterAll
    static void stop() {
        port.close();
    }

    private static String create(Class<?> keyType, Class<?> valueType) {
        String name = keyType.getSimpleName() + "-" + valueType.getSimpleName();
        port.store()
                .execute(new ControlCommand.CreateCache(new CacheDefinition(
                        name,
                        ExpiryRule.ETERNAL,
                        CacheDefinition.UNBOUNDED,
                        CacheDefinition.UNBOUNDED,
                        new TreeMap<>(Map.of("key-type", keyType.getName(), "value-type", valueType.getName())))));
        return name;
    }

    private static Object stored(String cache, Object key) {
        Entry entry = port.store().get(port.store().cache(cache).id(), EntryText.value(key), ReadLevel.LINEARIZABLE);
        return entry == null ? null : EntryText.read(entry.value());
    }

    /** Single quotes in the body stand for double quotes. */
    private static String call(String method, String path, String body, String... headers) throws Exception {
        AdminPortFixture.Response got =
                port.call(method, "/v1/caches/" + path, body == null ? null : body.replace('\'', '"'), headers);
        assertThat(got.status()).as(got.body()).isBetween(200, 204);
        return got.body();
    }

    @Test
    void aKeyHasTheDeclaredTypeUnlessAnotherIsNamed() throws Exception {
        for (Object key : List.of(17L, 17, new UUID(1, 2))) {
            String cache = create(key.getClass(), Object.class);
            String entry = cache + "/entries/" + key;

            call("PUT", entry, "'typed'");
            call("PUT", entry + "?key-type=string", "'plain'");
            assertThat(stored(cache, key)).isEqualTo("typed");
            assertThat(stored(cache, key.toString())).isEqualTo("plain");
            assertThat(call("GET", entry, null)).contains("typed");
            assertThat(call("PUT", entry + "/ttl?ttl=1h", null)).doesNotContain("null");
            call("DELETE", entry, null);
            assertThat(stored(cache, key)).isNull();
            assertThat(call("GET", entry + "?key-type=string", null)).contains("plain");
            AdminIT.assertProblem(port.get("/v1/caches/" + cache + "/entries/abc"), 400, "bad-request");
        }
    }

    @Test
    void bulkRoutesUseTheDeclaredTypes() throws Exception {
        String cache = create(Long.class, Integer.class);

        call("POST", cache + "/bulk/put", "{'entries':[{'key':'1','value':5}]}");
        call("POST", cache + "/bulk/put", "{'keyType':'string','entries':[{'key':'1','value':6}]}");

        assertThat(stored(cache, 1L)).isEqualTo(5);
        assertThat(call("POST", cache + "/bulk/get", "{'keys':['1']}")).contains("\"value\":5");
        call("POST", cache + "/bulk/delete", "{'keys':['1']}");
        assertThat(stored(cache, 1L)).isNull();
        assertThat(stored(cache, "1")).isEqualTo(6);
    }

    @Test
    void aValueHasTheDeclaredType() throws Exception {
        for (Object value : List.of("5", 5, 5L, 5.0, true, new BigDecimal("1.50"), BigInteger.TEN, new UUID(1, 2))) {
            String cache = create(String.class, value.getClass());

            call("PUT", cache + "/entries/json", value instanceof UUID ? "'" + value + "'" : value.toString());
            call("PUT", cache + "/entries/text", value.toString(), "Content-Type", "text/plain");

            assertThat(stored(cache, "json")).isEqualTo(value);
            assertThat(stored(cache, "text")).isEqualTo(value);
        }
    }

    @Test
    void aRequestMayNameAValueTypeThatTheCacheTakes() throws Exception {
        String any = create(Short.class, Object.class);
        call("PUT", any + "/entries/json?value-type=java.lang.Integer", "5");
        call("PUT", any + "/entries/text?value-type=java.lang.Float", "5", "Content-Type", "text/plain");
        assertThat(stored(any, "json")).isEqualTo(5);
        assertThat(stored(any, "text")).isEqualTo(5f);

        String longs = create(Short.class, Long.class);
        for (String refused : List.of(
                any + "/entries/k?value-type=java.io.File", longs + "/entries/k?value-type=java.lang.Integer")) {
            AdminIT.assertProblem(port.call("PUT", "/v1/caches/" + refused, "5"), 400, "bad-request");
        }
    }

    @Test
    void aValueOfAnotherTypeIsRefused() throws Exception {
        Map<Class<?>, String> wrong = Map.of(
                Integer.class, "3000000000", Long.class, "1.5", Boolean.class, "\"yes\"", Double.class, "\"1e999\"");
        for (Map.Entry<Class<?>, String> each : wrong.entrySet()) {
            String cache = create(Object.class, each.getKey());

            AdminPortFixture.Response got = port.call("PUT", "/v1/caches/" + cache + "/entries/k", each.getValue());

            AdminIT.assertProblem(got, 400, "bad-request");
            assertThat(got.body()).contains(each.getKey().getName());
            assertThat(stored(cache, "k")).isNull();
        }
    }

    @Test
    void aWriteThroughCacheRefusesPutsAndHidesSuspendedEntries() throws Exception {
        String name = create(String.class, Short.class);
        call("PUT", name + "/entries/k", "1", "Content-Type", "application/json");
        var _ = Definitions.setAttribute(
                port.store(), name, CacheProperty.CREATED_WITH, "read-through and write-through", () -> "a test");
        String entry = "/v1/caches/" + name + "/entries/k";

        AdminPortFixture.Response refused = port.call("PUT", entry, "2", "Content-Type", "application/json");
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.body()).contains("through the application");
        assertThat(port.call("GET", entry, null).status()).isEqualTo(200);

        port.store()
                .execute(new Command.Write(
                        port.store().cache(name).id(),
                        EntryText.value("k"),
                        Condition.ANY,
                        new Mutation.Touch(Suspension.ttl(10_000))));
        assertThat(port.call("GET", entry, null).status()).isEqualTo(404);
        call("DELETE", name + "/entries/k", null);
        assertThat(stored(name, "k")).isNull();
    }
}
