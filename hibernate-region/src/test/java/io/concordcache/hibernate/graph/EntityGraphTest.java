package io.concordcache.hibernate.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.EnhancingClassLoader;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.graph.Shop.Bundle;
import io.concordcache.hibernate.graph.Shop.Cart;
import io.concordcache.hibernate.graph.Shop.Line;
import io.concordcache.hibernate.graph.Shop.Product;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import jakarta.persistence.AttributeNode;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.graph.GraphParser;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.jpa.HibernateHints;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** A find with an entity graph or a fetch profile loads from the cache what it would load from the database. */
@Tag("each-version")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@WithoutReadTimeout
@Tag("slow")
class EntityGraphTest {
    private static final int OWNERS = 200;
    private static final String FETCH = "jakarta.persistence.fetchgraph";
    private static final String LOAD = "jakarta.persistence.loadgraph";
    private static final String STORE = "hibernate.cache.concord.store";
    private static final Map<String, String> NO_CACHE =
            Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false");

    private record Result(String state, long statements) {}

    private final Databases database = new Databases();
    private SessionFactory uncached;
    private SessionFactory cached;
    private SessionFactory batching;

    @BeforeAll
    void start() {
        uncached = database.open(NO_CACHE, Shop.ENTITIES);
        uncached.inTransaction(session -> LongStream.range(0, OWNERS).forEach(id -> Shop.addCart(session, id)));
        cached = database.open(singleNode(), Shop.ENTITIES);
        Map<String, Object> settings = singleNode();
        settings.put("hibernate.default_batch_fetch_size", 8);
        settings.put("hibernate.cache.use_structured_entries", true);
        batching = database.open(settings, Shop.ENTITIES);
    }

    @AfterAll
    void stop() {
        List.of(batching, cached, uncached).forEach(SessionFactory::close);
    }

    private static Map<String, Object> singleNode() {
        return new HashMap<>(Map.of(STORE, new LocalStore(System::currentTimeMillis)));
    }

    private static Result run(SessionFactory factory, Function<Session, Object> find) {
        long before = factory.getStatistics().getPrepareStatementCount();
        String state = factory.fromTransaction(session -> {
            session.setHibernateFlushMode(FlushMode.MANUAL);
            return LoadedState.of(session, find.apply(session));
        });
        return new Result(state, factory.getStatistics().getPrepareStatementCount() - before);
    }

    private static Cart page(EntityManager session, long id) {
        return session.find(Cart.class, id, Map.of(FETCH, session.getEntityGraph("page")));
    }

    private static Object find(EntityManager session, Class<?> type, String hint, String graph) {
        return session.find(type, 1L, Map.of(hint, GraphParser.parse(type, graph, session)));
    }

    private void assertOneMissWarms(Function<Session, Object> find) {
        Result expected = run(uncached, find);
        for (SessionFactory factory : List.of(cached, batching)) {
            factory.getCache().evictAllRegions();
            assertThat(run(factory, find).statements).isLessThanOrEqualTo(expected.statements);
            assertThat(run(factory, find)).isEqualTo(new Result(expected.state, 0));
        }
    }

    private void assertAsWithoutACache(Function<Session, Object> find) {
        Result expected = run(uncached, find);
        run(cached, session -> page(session, 1));
        for (int i = 0; i < 2; i++) {
            Result actual = run(cached, find);
            assertThat(actual.state).isEqualTo(expected.state);
            assertThat(actual.statements).isLessThanOrEqualTo(expected.statements);
        }
    }

    static Stream<Arguments> graphs() {
        return Stream.of(
                        "note",
                        "gift",
                        "gift(importer, tags)",
                        "lines",
                        "lines(cart, product(maker))",
                        "delivery(carrier)",
                        "returns(carrier)",
                        "ratings",
                        "ratings.key(importer)",
                        "lines(product), returns, ratings")
                .flatMap(graph -> Stream.of(Arguments.of(FETCH, graph), Arguments.of(LOAD, graph)));
    }

    @ParameterizedTest
    @MethodSource("graphs")
    void oneMissWarmsTheGraph(String hint, String graph) {
        assertOneMissWarms(session -> find(session, Cart.class, hint, graph));
    }

    @ParameterizedTest
    @ValueSource(strings = {FETCH, LOAD})
    void aGraphMayLeadBackToItsRoot(String hint) {
        assertAsWithoutACache(session -> find(session, Line.class, hint, "cart(lines)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {FETCH, LOAD})
    void aSubgraphMayBeForASubclass(String hint) {
        assertOneMissWarms(session -> {
            EntityGraph<Cart> graph = ((EntityManager) session).createEntityGraph(Cart.class);
            graph.addSubgraph("gift", Bundle.class).addAttributeNodes("packer");
            return session.find(Cart.class, 1L, Map.of(hint, graph));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {FETCH, LOAD})
    void theReadOnlyHintCoversTheGraph(String hint) {
        assertOneMissWarms(session -> session.find(
                Cart.class,
                1L,
                Map.of(
                        hint,
                        GraphParser.parse(Cart.class, "lines(product), ratings", (EntityManager) session),
                        HibernateHints.HINT_READ_ONLY,
                        true)));
    }

    @Test
    void oneMissWarmsAFetchProfile() {
        assertOneMissWarms(session -> {
            session.enableFetchProfile("lines");
            return session.find(Cart.class, 1L);
        });
    }

    @Test
    void theSessionsProxiesAreInitialized() {
        assertOneMissWarms(session -> List.of(
                session.getReference(Cart.class, 1L), session.getReference(Product.class, 120L), page(session, 1)));
    }

    @Test
    void theSessionsChangesAreKept() {
        assertOneMissWarms(session -> {
            session.find(Product.class, 100L).name = "changed";
            return page(session, 1).gift.name;
        });
        assertAsWithoutACache(session -> {
            session.find(Line.class, 0L).product = session.getReference(Product.class, 200L);
            session.detach(session.find(Cart.class, 0L));
            return page(session, 0).lines.size();
        });
        assertAsWithoutACache(session -> {
            session.remove(session.find(Product.class, 100L));
            return page(session, 1);
        });
    }

    @Test
    void aPartlyLoadedEntityIsCompleted() {
        assertAsWithoutACache(session ->
                List.of(session.find(Product.class, 100L), find(session, Cart.class, LOAD, "gift(importer)")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"clerk, gift", "uncached, clerk"})
    void uncachedPartsAreJoined(String graph) {
        assertAsWithoutACache(session -> find(session, Cart.class, FETCH, graph));
    }

    @Test
    void aFilterApplies() {
        assertAsWithoutACache(session -> {
            session.enableFilter("even");
            return page(session, 1);
        });
    }

    @Test
    void aLockReadsTheDatabase() {
        Function<Session, Object> find = session -> session.find(
                Line.class,
                100L,
                LockModeType.PESSIMISTIC_WRITE,
                Map.of(FETCH, GraphParser.parse(Line.class, "name", (EntityManager) session)));
        run(cached, session -> page(session, 1));

        assertThat(run(cached, find)).isEqualTo(run(uncached, find));
    }

    @Test
    @Tag("preview")
    void aNodeThatBypassesTheCacheReadsTheDatabase() {
        Optional<Method> addOption = Stream.of(AttributeNode.class.getMethods())
                .filter(each -> each.getName().equals("addOption"))
                .findFirst();
        assumeTrue(addOption.isPresent(), "needs Jakarta Persistence 4");
        run(cached, session -> page(session, 1));

        Result result = run(cached, session -> {
            EntityGraph<Cart> graph = GraphParser.parse(Cart.class, "gift", (EntityManager) session);
            ReflectionSupport.invokeMethod(
                    addOption.orElseThrow(), graph.getAttributeNodes().get(0), CacheRetrieveMode.BYPASS);
            return session.find(Cart.class, 1L, Map.of(FETCH, graph));
        });

        assertThat(result.statements).isEqualTo(1);
    }

    @Test
    void aStatelessSessionReadsTheDatabase() {
        run(cached, session -> page(session, 1));
        EntityGraph<Cart> graph =
                cached.fromSession(session -> GraphParser.parse(Cart.class, "lines", (EntityManager) session));

        Cart cart = cached.fromStatelessSession(session -> session.get(graph, GraphSemantic.FETCH, 1L));

        assertThat(cart.lines).hasSize(2);
    }

    @Test
    void absentPartsCostOneStatement() {
        String state = run(cached, session -> page(session, 1)).state;

        cached.getCache().evictEntityData(Product.class);

        assertThat(run(cached, session -> page(session, 1))).isEqualTo(new Result(state, 1));
        assertThat(run(cached, session -> page(session, 1))).isEqualTo(new Result(state, 0));
    }

    @Test
    void anEvictionDoesNotInterruptAHit() {
        try (SessionFactory factory = database.open(singleNode(), Shop.ENTITIES)) {
            String state = run(factory, session -> page(session, 1)).state;
            PreLoadEventListener eviction = event -> factory.getCache().evictAllRegions();
            listeners(factory).appendListeners(EventType.PRE_LOAD, eviction);

            assertThat(run(factory, session -> page(session, 1))).isEqualTo(new Result(state, 0));
        }
    }

    @Test
    void aLongChainOfElementsFitsTheStack() {
        int length = 1_000;
        uncached.inTransaction(session -> {
            Cart cart = Shop.add(session, new Cart(), -1);
            Line successor = null;
            for (int i = 1; i <= length; i++) {
                Line line = Shop.add(session, new Line(), -i);
                line.cart = cart;
                line.successor = successor;
                successor = line;
            }
        });
        assertOneMissWarms(session -> page(session, -1).lines.stream()
                .filter(Hibernate::isInitialized)
                .count());
    }

    private static EventListenerRegistry listeners(SessionFactory factory) {
        return factory.unwrap(SessionFactoryImplementor.class)
                .getServiceRegistry()
                .requireService(EventListenerRegistry.class);
    }

    /** The canary is a hit as Hibernate alone serves it. */
    @Test
    void theComparisonDetectsAnIgnoredGraph() {
        try (SessionFactory factory = database.open(singleNode(), Shop.ENTITIES)) {
            Function<Session, Object> find = session -> page(session, 1);
            run(factory, find);
            LoadEventListener canary = (event, type) -> event.getSession()
                    .getLoadQueryInfluencers()
                    .getEffectiveEntityGraph()
                    .clear();
            listeners(factory).prependListeners(EventType.LOAD, canary);

            Result hit = run(factory, find);

            assertThat(hit.statements).isZero();
            assertThat(hit.state).isNotEqualTo(run(uncached, find).state);
        }
    }

    private static Result readAll(SessionFactory factory) {
        return run(
                factory,
                session -> LongStream.range(0, OWNERS)
                        .mapToObj(id -> page(session, id))
                        .toList());
    }

    @Test
    void warmOwnersCostNoStatementOnASingleNode() {
        cached.getCache().evictAllRegions();
        Result cold = readAll(cached);

        assertThat(cold.statements).isEqualTo(OWNERS);
        assertThat(readAll(cached)).isEqualTo(new Result(cold.state, 0));
    }

    @Test
    void warmOwnersCostNoStatementOnAClient() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore store = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                SessionFactory client = database.open(Map.of(STORE, store), Shop.ENTITIES)) {
            Result cold = readAll(client);

            assertThat(cold.statements).isEqualTo(OWNERS);
            // A lease that lapses on a busy machine costs hits.
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(readAll(client)).isEqualTo(new Result(cold.state, 0)));
        }
    }

    @Test
    void enhancedEntitiesGetTheirLazyAttributes() throws ClassNotFoundException {
        ClassLoader loader = new EnhancingClassLoader(Shop.class);
        Class<?>[] types = new Class<?>[Shop.ENTITIES.length];
        for (int i = 0; i < types.length; i++) {
            types[i] = loader.loadClass(Shop.ENTITIES[i].getName());
        }
        Class<?> cart = loader.loadClass(Cart.class.getName());
        try (SessionFactory plain = database.open(loader, NO_CACHE, types);
                SessionFactory factory = database.open(loader, singleNode(), types)) {
            for (String graph : List.of("gift(importer)", "lines(product), delivery(carrier)", "note, lines")) {
                Function<Session, Object> find = session -> find(session, cart, LOAD, graph);
                Result expected = run(plain, find);
                assertThat(run(factory, find).state).as(graph).isEqualTo(expected.state);
                factory.getCache().evictEntityData(cart); // a load does not add an attribute to an entry

                assertThat(run(factory, find).state).as(graph).isEqualTo(expected.state);
                assertThat(run(factory, find)).as(graph).isEqualTo(new Result(expected.state, 0));
            }
            Function<Session, Object> find =
                    session -> find(session, cart, FETCH, "name, note, lines(name, product(name))");
            Result hit = run(factory, find);
            assertThat(hit.state).contains("note=note", "name=name 125", "maker=lazy");
            assertThat(hit.statements).isZero();
        }
    }
}
