package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.StatementListener;
import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.fuzz.Rotation;
import io.concordcache.raft.local.LocalStore;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.exec.spi.JdbcOperationQueryMutation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes the cache forget one thing about the mapping at a time. The comparison must notice, and shrink its finding. */
@Tag("slow")
class DifferentialCanaryTest {
    enum Canary {
        OTHER_ENTITY_ON_THE_TABLE(Model.SHARED_TABLE, 0),
        INVERSE_MANY_TO_MANY(Model.MANY_TO_MANY, 2),
        INVERSE_ONE_TO_MANY(Model.ONE_TO_MANY, 0),
        HIDDEN_TARGETS(Model.DELETED_TARGETS, 53),
        SUBQUERIES(Model.FORMULAS, 0),
        CASCADES(Model.CASCADES, 5),
        SCHEMA_CASCADES(Model.SCHEMA_CASCADE, 3),
        QUERY_SPACES(Model.FORMULAS, 3),
        SHARED_BY_TENANTS(Model.TENANTS, 0),
        WRITTEN_STATE(Model.ALTERED_VALUES, 0),
        NATIVE_LOADS(Model.RESTRICTIONS, 5),
        PARTIAL_FETCHES(Model.BAGS, 28),
        UNIQUE_KEYS(Model.UNIQUE_KEY, 0),
        LOST_FIELDS(Model.OMITTED_FIELDS, 0),
        STATELESS_WRITES(Model.ELEMENTS, 7),
        FORCED_INCREMENTS(Model.JOINED, 14);

        private final Model model;

        /** Known to find the difference. The search goes on if a change of the generator has moved it. */
        private final long firstSeed;

        Canary(Model model, long firstSeed) {
            this.model = model;
            this.firstSeed = firstSeed;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theComparisonDetectsAMissingRule(Canary canary) throws ReflectiveOperationException {
        assertThat(findDifference(canary, Map.of())).isPresent();
    }

    static List<Canary> shrunkInThisRun() {
        return Rotation.share(List.of(Canary.values()), 0, Canary.values().length);
    }

    @ParameterizedTest
    @MethodSource("shrunkInThisRun")
    @Tag("canary")
    void aFindingIsShrunk(Canary canary) throws ReflectiveOperationException {
        assertThat(findDifference(canary, Map.of(), comparison -> {}))
                .hasValueSatisfying(report -> assertThat(report.lines()).hasSizeLessThan(15));
    }

    /** Without this rule the entries are right, and Hibernate builds a wrong object from them. */
    @Test
    @Tag("long")
    void verificationDoesNotReportARightEntry() throws ReflectiveOperationException {
        assertThat(findDifference(Canary.UNIQUE_KEYS, VerifiedHits.EVERY_HIT)).isEmpty();
    }

    /** A load loses the same fields as the entry that it is compared with. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"UNIQUE_KEYS", "LOST_FIELDS"})
    @Tag("long")
    @Tag("canary")
    void verificationReportsAMissingRule(Canary canary) throws ReflectiveOperationException {
        assertThat(findDifference(canary, VerifiedHits.EVERY_HIT))
                .hasValueSatisfying(report -> assertThat(report).contains(Comparison.ALARM));
    }

    private static Optional<String> findDifference(Canary canary, Map<String, ?> settings)
            throws ReflectiveOperationException {
        return findDifference(canary, settings, Comparison::disableShrinking);
    }

    private static Optional<String> findDifference(Canary canary, Map<String, ?> settings, Consumer<Comparison> setup)
            throws ReflectiveOperationException {
        Map<String, Object> all = new HashMap<>(settings);
        if (canary == Canary.UNIQUE_KEYS) { // its hits save no select, so a transaction that must check them takes none
            all.put("hibernate.cache.concord.sole-writer", "true");
        }
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                Comparison comparison = new Comparison(
                        canary.model, () -> "jdbc:h2:mem:" + UUID.randomUUID(), List.of(store, store), all)) {
            for (SessionFactory node : comparison.nodes()) {
                disable(
                        canary,
                        ((BaseRegion) node.unwrap(SessionFactoryImplementor.class)
                                        .getCache()
                                        .getTimestampsCache()
                                        .getRegion())
                                .context());
            }
            setup.accept(comparison);
            Optional<String> report = comparison.findDifference(canary.firstSeed, 200);
            report.flatMap(text -> text.lines().findFirst())
                    .ifPresent(line -> System.out.println(canary + " is caught in " + line));
            return report;
        }
    }

    @SuppressWarnings("unchecked")
    private static void disable(Canary canary, RegionContext context) throws ReflectiveOperationException {
        CacheMapping mapping = context.mapping();
        DependencyGraph graph = mapping.graph();
        switch (canary) {
            case OTHER_ENTITY_ON_THE_TABLE -> forget(graph, Dependency.Use.PRIMARY_ROW);
            case INVERSE_MANY_TO_MANY -> forget(graph, Dependency.Use.OWNED_ROWS);
            case INVERSE_ONE_TO_MANY -> forget(graph, Dependency.Use.ELEMENTS);
            case HIDDEN_TARGETS -> forget(graph, Dependency.Use.TARGETS);
            case SUBQUERIES -> forget(graph, Dependency.Use.SUBQUERY);
            case CASCADES, SCHEMA_CASCADES -> {
                field(graph, "mappedCascades").set(graph, List.of());
                DatabaseProbe database = context.database();
                Object known = field(database, "known").get(database);
                DatabaseSchema schema = database.schema();
                field(known, "schema")
                        .set(
                                known,
                                new DatabaseSchema(
                                        List.of(),
                                        schema.columns(),
                                        Set.of(),
                                        Set.of(),
                                        Map.of(),
                                        Set.of(),
                                        Map.of(),
                                        Set.of(),
                                        Map.of(),
                                        schema.writes()));
            }
            case QUERY_SPACES -> graph.querySpacesOf("charge").clear();
            case SHARED_BY_TENANTS ->
                ((Set<Role>) field(mapping, "perTenant").get(mapping))
                        .add(new Role(Role.Kind.ENTITY, VisibilityEntities.Tariff.class.getName()));
            case WRITTEN_STATE ->
                ((Map<String, CacheMapping.EntityColumns>)
                                field(mapping, "entities").get(mapping))
                        .replaceAll((name, old) -> new CacheMapping.EntityColumns(
                                old.layout(), (state, types) -> true, (state, types) -> true));
            case PARTIAL_FETCHES -> trustAllFetches(context);
            case UNIQUE_KEYS ->
                ((Set<?>) field(mapping.limitations(), "bypassedRoles").get(mapping.limitations())).clear();
            case LOST_FIELDS -> {
                Object entity = context.sessionFactory()
                        .getMappingMetamodel()
                        .getEntityDescriptor(SerializedEntities.Product.class);
                Field builder = AbstractEntityPersister.class.getDeclaredField("cacheEntryHelper");
                builder.setAccessible(true);
                Object guard = field(builder.get(entity), "guard").get(builder.get(entity));
                field(guard, "checkedAttributes").set(guard, new int[0]);
            }
            case STATELESS_WRITES ->
                ignoreMutations(context, (session, instance) -> session instanceof StatelessSession);
            case FORCED_INCREMENTS -> ignoreMutations(context, (session, instance) -> instance == null);
            case NATIVE_LOADS ->
                field(mapping, "customLoaders")
                        .set(
                                mapping,
                                Map.of(
                                        VisibilityEntities.Offer.class.getName(),
                                        "select * from Offer t where amount = 0"));
        }
    }

    private static void ignoreMutations(RegionContext context, BiPredicate<Object, Object> isIgnored)
            throws ReflectiveOperationException {
        Object real = field(context, "invalidator").get(context);
        InvocationHandler filter =
                (proxy, method, arguments) -> method.getName().contains("Mutation")
                                && isIgnored.test(arguments[0], ((Mutation) arguments[1]).instance())
                        ? (Runnable) () -> {}
                        : method.invoke(real, arguments);
        replaceListener(context, filter);
    }

    private static void trustAllFetches(RegionContext context) throws ReflectiveOperationException {
        Object real = field(context, "invalidator").get(context);
        replaceListener(context, (proxy, method, arguments) -> {
            if (arguments[1] instanceof JdbcOperationQuery query && !(query instanceof JdbcOperationQueryMutation)) {
                Optional.ofNullable(GeneratedSelect.shapeOf(query, (ExecutionContext) arguments[0]))
                        .ifPresent(shape -> shape.collections().replaceAll((role, old) -> SelectShape.Coverage.EXACT));
            }
            return method.invoke(real, arguments);
        });
    }

    private static void replaceListener(RegionContext context, InvocationHandler filter)
            throws ReflectiveOperationException {
        field(context, "invalidator")
                .set(
                        context,
                        Proxy.newProxyInstance(
                                StatementListener.class.getClassLoader(),
                                new Class<?>[] {StatementListener.class},
                                filter));
    }

    private static void forget(DependencyGraph graph, Dependency.Use use) throws ReflectiveOperationException {
        field(graph, "dependencies")
                .set(
                        graph,
                        graph.tables().stream()
                                .flatMap(table -> graph.dependenciesOn(table).stream())
                                .filter(each -> each.use() != use)
                                .collect(Collectors.groupingBy(Dependency::table)));
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
