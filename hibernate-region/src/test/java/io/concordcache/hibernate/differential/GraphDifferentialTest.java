package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.graph.LoadedState;
import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.graph.GraphParser;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.jpa.SpecHints;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For each entity graph of one or two levels in each model, a find initializes the same with the cache as without it, and needs no more SQL. */
@Tag("long")
class GraphDifferentialTest {
    /** A statement ignores the subgraph of an entity's reference to itself, which a hit initializes. */
    private static final Pattern REFERS_TO_ITSELF = Pattern.compile("\\{[^{]*=cycle");

    private record Result(String state, long statements) {}

    private record Find(Class<?> type, int id, String graph, GraphSemantic semantic) {
        Result run(SessionFactory factory, Object tenant, CacheRetrieveMode mode) {
            long before = factory.getStatistics().getPrepareStatementCount();
            String state;
            try (Session session =
                    factory.withOptions().tenantIdentifier(tenant).openSession()) {
                Map<String, Object> hints = Map.of(
                        semantic.getJakartaHintName(),
                        GraphParser.parse(type, graph, (EntityManager) session),
                        SpecHints.HINT_SPEC_CACHE_RETRIEVE_MODE,
                        mode);
                state = LoadedState.of(session, session.find(type, Attributes.id(type, id), hints));
            } catch (PersistenceException e) {
                state = e.getClass().getName();
            }
            return new Result(state, factory.getStatistics().getPrepareStatementCount() - before);
        }
    }

    static Stream<Model> models() {
        return Model.plain()
                .filter(model -> model.isSupported() && !model.joinableFields().isEmpty());
    }

    private static List<Find> finds(Model model) {
        List<Find> finds = new ArrayList<>();
        for (Class<?> type : model.entities()) {
            for (String graph : graphs(type).toList()) {
                for (int id = 0; id < Step.IDS; id++) {
                    finds.add(new Find(type, id, graph, GraphSemantic.FETCH));
                    finds.add(new Find(type, id, graph, GraphSemantic.LOAD));
                }
            }
        }
        return finds;
    }

    private static Stream<String> graphs(Class<?> type) {
        Stream<String> nested = joinable(type)
                .flatMap(first -> joinable(Attributes.target(first))
                        .map(second -> first.getName() + "(" + second.getName() + ")"));
        return Stream.concat(joinable(type).map(Field::getName), nested);
    }

    private static Stream<Field> joinable(Class<?> type) {
        return Attributes.isEntity(type)
                ? Attributes.fields(type).stream().filter(Attributes::isJoinable)
                : Stream.empty();
    }

    @ParameterizedTest
    @MethodSource("models")
    void aHitInitializesWhatAMissDoes(Model model) {
        SoftAssertions softly = new SoftAssertions();
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory factory = model.open(
                        "jdbc:h2:mem:" + UUID.randomUUID(), Map.of("hibernate.cache.concord.store", store))) {
            List<Script> rows = Scripts.populate(model, new Random(0));
            rows.forEach(script -> ScriptRunner.run(factory, script));
            Object tenant = rows.get(0).tenant();
            int hits = 0;
            for (Find find : finds(model)) {
                Result expected = find.run(factory, tenant, CacheRetrieveMode.BYPASS);
                Result actual = find.run(factory, tenant, CacheRetrieveMode.USE);

                if (!REFERS_TO_ITSELF.matcher(expected.state).lookingAt()) {
                    // Depending on the order of its rows, a statement may give a proxy where a hit gives the instance.
                    softly.assertThat(actual.state)
                            .as("%s", find)
                            .isIn(expected.state, LoadedState.withoutProxies(expected.state));
                }
                softly.assertThat(actual.statements).as("%s", find).isLessThanOrEqualTo(expected.statements);
                hits += actual.statements == 0 ? 1 : 0;
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s: %d of %d finds without SQL%n",
                    model,
                    hits,
                    finds(model).size());
        }
        softly.assertAll();
    }
}
