package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.concordcache.jcache.ConcordCacheManager;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentBag;
import org.hibernate.collection.spi.PersistentSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.data.domain.AbstractAggregateRoot;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.http.HttpStatus;
import org.springframework.security.acls.domain.ObjectIdentityImpl;
import org.springframework.security.acls.domain.PrincipalSid;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.userdetails.User;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MimeType;
import reactor.core.publisher.Flux;

/** A result that a hit would change is returned uncached, and others keep their hits. */
@Timeout(120)
@Tag("slow")
@SuppressWarnings("serial") // there is only one version
class LosslessResultsTest {
    static class Account implements Serializable {
        String name = "name";
        transient String secret;

        Account() {}

        Account(String secret) {
            this.secret = secret;
        }

        String getSecret() {
            return secret;
        }
    }

    static class Masked implements Serializable {
        @JsonIgnore
        String password;
    }

    static class Derived implements Serializable {
        String name = "name";
        private transient int hash;
        private transient String cachedLabel;
        private transient Object lock = new Object();

        String getLabel() {
            return cachedLabel == null ? (cachedLabel = name + "!") : cachedLabel;
        }

        @Override
        public int hashCode() {
            return hash == 0 ? (hash = name.hashCode()) : hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Derived derived && name.equals(derived.name);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            lock = new Object();
        }
    }

    static class Forgetful implements Serializable {
        int count = 1;

        private void writeObject(ObjectOutputStream out) {}

        private void readObject(ObjectInputStream in) {}
    }

    static class Failure extends RuntimeException {
        transient int status = 404;
    }

    static class Order extends AbstractAggregateRoot<Order> implements Serializable {}

    record Price(long cents) {
        Price {
            cents *= 100;
        }
    }

    static class Methods {
        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
        public Object get(String cache, String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheResolver = "firstArgument", key = "#p1", sync = true)
        public Object getOnce(String cache, String key, Supplier<Object> body) {
            return body.get();
        }

        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
        public CompletableFuture<Object> getLater(String cache, String key, Supplier<Object> body) {
            return CompletableFuture.supplyAsync(body);
        }

        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
        public Flux<Object> getAll(String cache, String key, Supplier<Object> body) {
            return Flux.defer(() -> Flux.just(body.get()));
        }

        @CachePut(cacheResolver = "firstArgument", key = "#p1")
        public Object put(String cache, String key, Object value) {
            return value;
        }
    }

    private static Application application;
    private static Methods methods;

    @BeforeAll
    static void start() {
        application = new Application(
                List.of("concord.caches.json.*.marshaller=json", "concord.serialization.allow=**"), Methods.class);
        methods = application.bean(Methods.class);
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private static List<BiFunction<String, Supplier<Object>, Object>> readers(String cache) {
        List<BiFunction<String, Supplier<Object>, Object>> all = new ArrayList<>(List.of(
                (key, body) -> methods.get(cache, key, body),
                (key, body) -> methods.getOnce(cache, key, body),
                (key, body) -> methods.getLater(cache, key, body).join(),
                (key, body) -> methods.getAll(cache, key, body).blockLast(),
                (key, body) -> application.cache(cache + ".loaded").get(key, body::get)));
        all.add((key, body) ->
                application.bean(TransactionTemplate.class).execute(status -> methods.get(cache, key, body)));
        return all;
    }

    private static String newCache(String format, Object value) {
        String name = format + "." + newKey();
        Stream.of(name, name + ".loaded")
                .forEach(each -> application.bean(ConcordCacheManager.class).declareValueType(each, value.getClass()));
        return name;
    }

    private static Object loadedSet(Object element) {
        Object set = new PersistentSet<>();
        ReflectionTestUtils.setField(set, "set", new HashSet<>(List.of(element)));
        ReflectionTestUtils.setField(set, "initialized", true);
        return set;
    }

    static Stream<Arguments> lossy() {
        Masked masked = new Masked();
        masked.password = "password";
        Derived renamed = new Derived();
        var _ = renamed.getLabel();
        renamed.name = "other";
        Object decimal = JsonNodeFactory.instance.objectNode().put("price", new BigDecimal("12345678901234567.10"));
        return Stream.of(
                Arguments.of("java", new Account("secret"), "field secret"),
                Arguments.of("java", Map.of("a", new HashSet<>(List.of(new Account(), new Account("s")))), "secret"),
                Arguments.of("java", new PageImpl<>(List.of(new Account("secret"))), "field secret"),
                Arguments.of("java", loadedSet(new Account("secret")), "field secret"),
                Arguments.of("java", new AtomicReferenceArray<>(new Object[] {new Account("s")}), "field secret"),
                Arguments.of("java", new IllegalStateException(new Failure()), "field status"),
                Arguments.of("java", renamed, "field cachedLabel"),
                Arguments.of("java", new Forgetful(), "field count"),
                Arguments.of("java", new Price(1), "field cents"),
                Arguments.of("java", decimal, "/price"),
                Arguments.of(
                        "java", List.of(JsonNodeFactory.instance.arrayNode().add(1L)), "LongNode at /0"),
                Arguments.of("json", new Account("secret"), "field secret"),
                Arguments.of("json", masked, "field password"),
                Arguments.of("json", decimal, "/price"));
    }

    @ParameterizedTest
    @MethodSource
    void lossy(String format, Object value, String field) {
        String cache = newCache(format, value);
        try (StarterWarnings log = new StarterWarnings("io.concordcache.transactions")) {
            assertThat(readers(cache)).allSatisfy(reader -> {
                String key = newKey();
                assertThat(reader.apply(key, () -> value)).isSameAs(value);
                assertThat(reader.apply(key, () -> "miss")).isEqualTo("miss");
            });
            String key = newKey();
            methods.put(cache, key, "old");
            methods.put(cache, key, value);
            assertThat(methods.get(cache, key, () -> "miss")).isEqualTo("miss");
            assertThat(log.messages())
                    .filteredOn(message -> message.contains("'" + cache + "'"))
                    .singleElement()
                    .asString()
                    .contains(field);
        }
    }

    static Stream<Arguments> lossless() {
        Derived derived = new Derived();
        var _ = derived.getLabel() + derived.hashCode();
        Map<String, Object> row = new LinkedCaseInsensitiveMap<>();
        row.put("Name", "tea");
        var _ = row.keySet().size() + row.values().size() + row.entrySet().size();
        MimeType type = MimeType.valueOf("text/plain;charset=UTF-8");
        var _ = type.toString();
        Object user = User.withUsername("ann").password("p").roles("A", "B").build();
        Stream<Object> java = Stream.of(
                new Account(),
                derived,
                new HashSet<>(List.of(new Account(), new Account(), new Derived())),
                new TreeMap<>(Map.of("a", Optional.of(HttpStatus.OK))),
                new LinkedMultiValueMap<>(Map.of("a", List.of(1))),
                row,
                type,
                new PageImpl<>(List.of(derived), PageRequest.of(1, 1, Sort.by("name")), 5),
                new PageImpl<>(List.of(new Order())),
                user,
                UsernamePasswordAuthenticationToken.authenticated(user, "p", List.of()),
                List.of(new ObjectIdentityImpl("type", 1L), new PrincipalSid("ann")),
                List.of(loadedSet(derived), new PersistentBag<>()),
                new IllegalStateException("failed", new IOException()),
                JsonNodeFactory.instance.objectNode().put("price", 1.5).put("count", 1));
        return Stream.concat(
                java.map(value -> Arguments.of("java", value)),
                Stream.of(new Account(), new Masked(), derived).map(value -> Arguments.of("json", value)));
    }

    @ParameterizedTest
    @MethodSource
    void lossless(String format, Object value) {
        List<BiFunction<String, Supplier<Object>, Object>> readers = readers(newCache(format, value));
        if (format.equals("json")) {
            readers.remove(3); // its type does not tell Jackson the class of the elements
        }
        assertThat(readers).allSatisfy(reader -> {
            String key = newKey();
            var _ = reader.apply(key, () -> value);
            assertThat(reader.apply(key, () -> "miss")).hasSameClassAs(value);
        });
    }

    @Test
    void aClassThatWasCompleteIsCheckedAgain() {
        methods.get("accounts", "empty", Account::new);
        methods.get("accounts", "filled", () -> new Account("secret"));
        assertThat(methods.get("accounts", "empty", () -> "miss")).isInstanceOf(Account.class);
        assertThat(methods.get("accounts", "filled", () -> "miss")).isEqualTo("miss");
    }

    /** A direct put has the format in which 0.7.0 stores results. */
    @Test
    void onlyDirectCallsReadAnEntryThatMayHaveLostData() {
        for (String format : List.of("java", "json")) {
            Account account = new Account("secret");
            String cache = newCache(format, account);
            application.cache(cache).put("key", account);
            assertThat(methods.get(cache, "key", () -> account)).isSameAs(account);
            assertThat(application.cache(cache).get("key", Account.class).name).isEqualTo("name");
            assertThat(methods.get(cache, "key", () -> account)).isSameAs(account);
        }
    }
}
