package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Step.Operation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Generates a round that tries query shapes and special operations with random arguments, each on an empty and on a warm cache.
 * Among independent random transactions, a wrong load seldom meets an empty cache and is then read before the next write.
 */
final class Probes {
    private Probes() {}

    static List<Script> random(Model model, Random seeds) {
        Random random =
                new Random(seeds.nextLong() ^ model.name().hashCode()); // so that the models try different combinations
        List<Script> scripts = new ArrayList<>(Scripts.populate(model, random));
        for (Step step : steps(model, random)) {
            Script probe = Script.of(model, List.of(step));
            Script check = Scripts.findAll(model, step.type()).on(random.nextInt(2));
            scripts.addAll(List.of(Scripts.evictAll(model), probe, check));
            Class<?> target = Attributes.target(step.field());
            if (step.fetch() != null
                    && step.fetch().shape() == FetchQuery.Shape.NESTED_INNER
                    && Attributes.isEntity(target)) {
                scripts.add(Scripts.findAll(model, target));
            }
            scripts.add(probe.on(random.nextInt(2)));
            if (!step.operation().isRead()) {
                scripts.add(check);
            }
        }
        return scripts;
    }

    private static List<Step> steps(Model model, Random random) {
        List<Step> steps = new ArrayList<>();
        List<Field> collections =
                model.joinableFields().stream().filter(Attributes::isPlural).toList();
        if (!collections.isEmpty()) {
            for (FetchQuery.Shape shape : FetchQuery.Shape.values()) {
                Field field = Step.pick(collections, random);
                steps.add(new Step(
                        Operation.QUERY_SHAPE,
                        field.getDeclaringClass(),
                        random.nextInt(Step.IDS),
                        field,
                        random.nextInt(Step.VALUES),
                        FetchQuery.random(shape, random)));
            }
        }
        for (Operation operation : Operation.values()) {
            if (operation.isSpecial() && operation.appliesTo(model)) {
                steps.add(Step.random(model, operation, random));
            }
        }
        Collections.shuffle(steps, random);
        return steps;
    }
}
