package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Step.Operation;
import jakarta.persistence.OneToOne;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The sequences of transactions that workloads are built from. */
final class Scripts {
    private Scripts() {}

    /** Inserts a row for each id, and then links the rows, so that most collections have several elements. */
    static List<Script> populate(Model model, Random random) {
        return populate(model.entities(), random).stream()
                .map(steps -> Script.of(model, steps))
                .toList();
    }

    /** Returns the steps of each of those transactions. */
    static List<List<Step>> populate(List<Class<?>> entities, Random random) {
        List<Step> inserts = new ArrayList<>();
        List<List<Step>> scripts = new ArrayList<>();
        List<Class<?>> types =
                new ArrayList<>(entities.stream().filter(Attributes::isWritable).toList());
        for (int id = 0; id < Step.IDS; id++) {
            for (Class<?> type : types) {
                inserts.add(new Step(Operation.INSERT, type, id, Attributes.amount(type), id + 1));
                for (Field field : Attributes.writableFields(type)) {
                    if (Attributes.isJoinable(field)) {
                        scripts.add(link(type, id, field, random));
                    }
                }
            }
            Collections.rotate(types, 1); // in a hierarchy, the first type takes the id
        }
        scripts.addAll(0, inserts.stream().map(List::of).toList());
        return scripts;
    }

    private static List<Step> link(Class<?> type, int id, Field field, Random random) {
        int first = field.isAnnotationPresent(OneToOne.class) ? id : random.nextInt(2);
        return IntStream.range(first, first + (Attributes.isPlural(field) ? Step.IDS - id : 1))
                .mapToObj(number -> new Step(Operation.UPDATE, type, id, field, 1 + number % Step.IDS))
                .toList();
    }

    /** Finds each id of a type, and loads its associations. */
    static Script findAll(Model model, Class<?> type) {
        return Script.of(
                model,
                IntStream.range(0, Step.IDS)
                        .mapToObj(id -> new Step(Operation.FIND, type, id, Attributes.amount(type), 0))
                        .toList());
    }

    static Script evictAll(Model model) {
        Class<?> any = model.entities().get(0);
        return Script.of(model, List.of(new Step(Operation.EVICT_ALL, any, 0, Attributes.amount(any), 0)));
    }
}
