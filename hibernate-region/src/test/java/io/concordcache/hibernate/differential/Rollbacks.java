package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Step.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Generates a round of random transactions that also edit results in place or commit early, and are then mostly rolled back. */
final class Rollbacks {
    private static final int TRANSACTIONS = 16;
    private static final List<Operation> OPERATIONS =
            List.of(Operation.EDIT_RESULTS, Operation.EDIT_RESULTS, Operation.TRUNCATE, Operation.COMMIT_BY_JDBC);

    private Rollbacks() {}

    static List<Script> random(Model model, Random random) {
        List<Script> scripts = new ArrayList<>(Scripts.populate(model, random));
        for (int i = 0; i < TRANSACTIONS; i++) {
            Step step = Step.random(model, OPERATIONS.get(i % OPERATIONS.size()), random);
            Script base = Script.random(model, random);
            List<Step> steps = new ArrayList<>(base.steps());
            steps.add(step.operation() == Operation.EDIT_RESULTS ? 0 : random.nextInt(steps.size() + 1), step);
            if (step.operation() != Operation.EDIT_RESULTS) {
                steps.add(0, Step.random(model, Operation.UPDATE, random));
            }
            List<Script> reads = reads(model, step, base.node());
            scripts.addAll(reads);
            scripts.add(new Script(
                    base.node(),
                    base.tenant(),
                    base.filterBound(),
                    base.isStateless(),
                    random.nextInt(4) == 0,
                    steps,
                    null));
            scripts.addAll(reads);
            if (step.operation() == Operation.TRUNCATE) {
                scripts.addAll(Scripts.populate(model, random));
            }
        }
        return scripts;
    }

    private static List<Script> reads(Model model, Step step, int node) {
        Script queries = Script.of(
                model,
                Stream.of(Operation.QUERY_ENTITIES, Operation.QUERY_ATTRIBUTE)
                        .map(query -> new Step(query, step.type(), 0, step.field(), 0))
                        .toList());
        return Stream.concat(model.entities().stream().map(type -> Scripts.findAll(model, type)), Stream.of(queries))
                .map(each -> each.on(node))
                .toList();
    }
}
