package io.concordcache.hibernate.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.annotations.NaturalIdCache;

/**
 * The generated SQL of one transaction. Its text depends on the rows, so only seeds are drawn ahead.
 *
 * @param addsKeys false if a new key could give one entity two classes of a hierarchy
 */
record JdbcWrites(Route route, List<Write> writes, boolean addsKeys) {
    private static final int PER_ROUND = 30;

    /** How the application runs and ends the statements. */
    enum Route {
        AUTO_COMMIT,
        COMMIT,
        COMMIT_BY_SQL,
        RETURN_TO_AUTO_COMMIT,
        ROLLBACK,
        /** This one and the next are part of a session's transaction. */
        WORK,
        NATIVE;

        boolean isInSession() {
            return this == WORK || this == NATIVE;
        }
    }

    /**
     * @param executions more than one make a batch
     * @param isUndone whether a rollback to a savepoint follows
     */
    record Write(long seed, int executions, boolean isUndone) {}

    /** Returns transactions that start from empty tables. Each write is followed by reads of everything, and at times by an ordinary transaction. */
    static List<Script> round(Model model, Random random) {
        List<Script> scripts = new ArrayList<>();
        for (int i = 0; i < PER_ROUND; i++) {
            if (i % (PER_ROUND / 2) == 0) {
                scripts.addAll(Scripts.populate(model, random));
            }
            scripts.add(Script.of(model, readAll(model, random)).on(random.nextInt(2)));
            scripts.add(script(model, random));
            if (random.nextInt(3) == 0) {
                scripts.add(Script.random(model, random));
            }
        }
        scripts.add(Script.of(model, readAll(model, random)));
        return scripts;
    }

    private static Script script(Model model, Random random) {
        Route route = Step.pick(List.of(Route.values()), random);
        List<Step> steps = new ArrayList<>(readAll(model, random));
        if (route.isInSession()) {
            steps.addFirst(Step.random(model, 0.5, random));
            steps.add(Step.random(model, 0.5, random));
        }
        List<Write> writes = Stream.generate(
                        () -> new Write(random.nextLong(), random.nextInt(4) == 0 ? 3 : 1, random.nextInt(6) == 0))
                .limit(random.nextInt(3) == 0 ? 3 : 1)
                .toList();
        Script drawn = Script.random(model, random);
        return new Script(
                drawn.node(),
                drawn.tenant(),
                0,
                drawn.isStateless(),
                drawn.commits(),
                steps,
                null,
                new JdbcWrites(route, writes, model != Model.TABLE_PER_CLASS && model != Model.JOINED));
    }

    private static List<Step> readAll(Model model, Random random) {
        List<Step> steps = new ArrayList<>();
        for (Class<?> type : model.entities()) {
            steps.addAll(Scripts.findAll(model, type).steps());
            steps.add(new Step(Step.Operation.QUERY_ATTRIBUTE, type, 0, Step.pick(Attributes.fields(type), random), 0));
            if (type.isAnnotationPresent(NaturalIdCache.class)) {
                IntStream.range(0, Step.VALUES)
                        .forEach(value -> steps.add(
                                new Step(Step.Operation.FIND_BY_NATURAL_ID, type, 0, Attributes.amount(type), value)));
            }
        }
        return steps;
    }
}
