package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.CacheStoreMode;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Interceptor;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.graph.GraphParser;
import org.hibernate.type.Type;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** The operations that are new in Jakarta Persistence 4 give the answers of no cache. They are called by reflection. */
@Tag("preview")
@Tag("each-version")
@Tag("slow")
class EntityAgentTest {
    private static final Class<?>[] ENTITIES = {Account.class, Branch.class};

    @Entity(name = "Account")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    static class Account {
        @Id
        long id;

        @NaturalId(mutable = true)
        String code;

        @ManyToOne(fetch = FetchType.LAZY)
        Branch branch;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();

        @Transient
        int loads;

        @PostLoad
        void onLoad() {
            loads++;
        }

        @Override
        public String toString() {
            return List.of(id, code, loads, Hibernate.isInitialized(branch) ? String.valueOf(branch) : "lazy")
                    .toString();
        }
    }

    @Entity(name = "Branch")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Branch {
        @Id
        long id;

        String name = "north";

        @Transient
        int loads;

        @PostLoad
        void onLoad() {
            loads++;
        }

        @Override
        public String toString() {
            return name + loads;
        }
    }

    @BeforeAll
    static void requireHibernate8() {
        assumeTrue(HibernateVersion.isAtLeast(8, 0), "needs Jakarta Persistence 4");
    }

    private static Account account(long id, String code) {
        Account account = new Account();
        account.id = id;
        account.code = code;
        account.branch = new Branch();
        account.tags.add("tag " + code);
        return account;
    }

    private static List<Consumer<StatelessSession>> writes() {
        return List.of(
                agent -> {
                    call(agent, "insert", new Branch());
                    call(agent, "insertMultiple", List.of(account(1, "a"), account(2, "b")));
                },
                agent -> call(agent, "updateMultiple", List.of(account(1, "c"), account(2, "a"))),
                agent -> call(agent, "upsertMultiple", List.of(account(1, "d"), account(3, "b"))),
                agent -> call(call(agent, "createStatement", "update Account set code = 'c' where id = 2"), "execute"),
                agent -> call(call(agent, "createNativeStatement", "update Branch set name = 'south'"), "execute"),
                agent -> call(agent, "deleteMultiple", List.of(account(2, "c"))));
    }

    private static Map<String, Function<SharedSessionContract, Object>> reads() {
        Map<String, Function<SharedSessionContract, Object>> reads = new LinkedHashMap<>();
        Object natural = constant("org.hibernate.KeyType", "NATURAL");
        for (long id = 1; id <= 3; id++) {
            long key = id;
            reads.put("find " + id, handler -> call(handler, "find", Account.class, key));
            reads.put("find by an Integer " + id, handler -> call(handler, "find", Account.class, (int) key));
        }
        for (String code : List.of("a", "b", "c")) {
            reads.put("find " + code, handler -> call(handler, "find", Account.class, code, options(natural)));
        }
        reads.put("branch", handler -> call(handler, "get", Branch.class, 0L));
        reads.put(
                "findMultiple",
                handler -> call(handler, "findMultiple", Account.class, List.of(3L, 1L, 2L, 1L), options()));
        reads.put(
                "findMultiple by codes",
                handler -> call(handler, "findMultiple", Account.class, List.of("c", "b", "a"), options(natural)));
        reads.put("fetch", handler -> {
            Account account = (Account) call(handler, "get", Account.class, 1L);
            if (handler instanceof StatelessSession agent) {
                Stateless.fetch(agent, account.tags);
                Stateless.fetch(agent, account.branch);
            }
            return new TreeSet<>(account.tags) + " " + account.branch;
        });
        reads.put(
                "query",
                handler -> handler.createSelectionQuery("from Account order by id", Account.class)
                        .setCacheable(true)
                        .getResultList());
        for (Object option : List.of(CacheRetrieveMode.USE, CacheRetrieveMode.BYPASS, CacheStoreMode.REFRESH)) {
            reads.put(
                    "find with a node for " + option,
                    handler -> call(handler, "find", graph(handler, option), 1L, options()));
            reads.put(
                    "query with a node for " + option,
                    handler -> call(
                            call(handler, "createQuery", "from Account order by id", graph(handler, option)),
                            "getResultList"));
        }
        return reads;
    }

    private static EntityGraph<?> graph(SharedSessionContract handler, Object option) {
        EntityGraph<?> graph = handler.getFactory()
                .fromSession(session -> GraphParser.parse(Account.class, "branch", (EntityManager) session));
        call(graph.getAttributeNodes().getFirst(), "addOption", option);
        return graph;
    }

    /** Each read runs twice, in an agent and in a session, so that each kind also gets what the other has cached. */
    private static List<String> run(SessionFactory writer, SessionFactory reader) {
        List<String> answers = new ArrayList<>();
        for (Consumer<StatelessSession> write : writes()) {
            writer.inStatelessTransaction(write);
            reads().forEach((name, read) -> {
                for (int round = 0; round < 2; round++) {
                    reader.inStatelessTransaction(agent -> answers.add("agent, " + name + ": " + read.apply(agent)));
                    reader.inTransaction(session -> answers.add("session, " + name + ": " + read.apply(session)));
                }
            });
        }
        return answers;
    }

    private static void assertSameAnswers(Map<String, Object> settings, List<SessionFactory> nodes) {
        Map<String, Object> uncached = new LinkedHashMap<>(settings);
        uncached.put("hibernate.cache.use_second_level_cache", "false");
        uncached.put("hibernate.cache.use_query_cache", "false");
        try (SessionFactory reference = new Databases().open(uncached, ENTITIES)) {
            List<String> expected = run(reference, reference);
            List<String> actual = run(nodes.get(0), nodes.get(1));

            assertThat(IntStream.range(0, expected.size())
                            .filter(i -> !expected.get(i).equals(actual.get(i)))
                            .mapToObj(i -> actual.get(i) + " instead of " + expected.get(i))
                            .distinct())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "CLIENTS"})
    void anAgentGetsTheAnswersOfNoCache(Deployment.Layout layout) throws Exception {
        try (Deployment deployment = new Deployment(layout).withAwaitedUnlocks()) {
            List<SessionFactory> nodes =
                    deployment.open(Map.of("hibernate.connection.url", new Databases().url()), ENTITIES);
            try (SessionFactory writer = nodes.get(0);
                    SessionFactory reader = nodes.get(1)) {
                assertSameAnswers(Map.of(), List.of(writer, reader));

                for (String name : List.of("find 1", "find b", "branch", "fetch")) {
                    assertThat(Databases.selects(
                                    reader, () -> reader.fromStatelessTransaction(reads().get(name)::apply)))
                            .as(name)
                            .isZero();
                }
            }
        }
    }

    /** Hibernate 8 calls it for a stateless session too, before it offers the state to the cache. */
    private static final class Decorating implements Interceptor {
        @Override
        public boolean onLoad(Object entity, Object id, Object[] state, String[] names, Type[] types) {
            int name = List.of(names).indexOf("name");
            if (name >= 0) {
                state[name] += "!";
            }
            return name >= 0;
        }
    }

    @ParameterizedTest
    @EnumSource(names = "SINGLE_NODE")
    void anInterceptorSeesEachLoadOnce(Deployment.Layout layout) throws Exception {
        try (Deployment deployment = new Deployment(layout)) {
            Map<String, Object> settings = Map.of("hibernate.session_factory.interceptor", new Decorating());
            Map<String, Object> shared = new LinkedHashMap<>(settings);
            shared.put("hibernate.connection.url", new Databases().url());
            List<SessionFactory> nodes = deployment.open(shared, ENTITIES);
            try (SessionFactory writer = nodes.get(0);
                    SessionFactory reader = nodes.get(1)) {
                assertSameAnswers(settings, List.of(writer, reader));
            }
        }
    }

    private static Object constant(String type, String name) {
        return Stream.of(load(type).getEnumConstants())
                .filter(each -> each.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Object options(Object... options) {
        Object array = Array.newInstance(load("jakarta.persistence.FindOption"), options.length);
        System.arraycopy(options, 0, array, 0, options.length);
        return array;
    }

    private static Class<?> load(String type) {
        return ReflectionSupport.tryToLoadClass(type).toOptional().orElseThrow();
    }

    private static Object call(Object target, String name, Object... arguments) {
        Method method = Stream.of(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .filter(each -> IntStream.range(0, arguments.length)
                        .allMatch(i -> each.getParameterTypes()[i].isInstance(arguments[i])))
                .findFirst()
                .orElseThrow();
        return ReflectionSupport.invokeMethod(method, target, arguments);
    }
}
