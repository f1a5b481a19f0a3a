package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.GeneratedQuery.Form;
import io.concordcache.hibernate.differential.Step.Operation;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates rounds of cacheable queries, in families whose members differ in one respect only. Independent random queries would seldom be alike
 * enough to share a cached result by mistake. Each family runs before and after a write to each table, beside a lookup of all rows.
 */
final class QueryRounds {
    private static final int FAMILIES = 12;
    private static final int MEMBERS = 3;

    /** Each has one parameter, and is true for most rows. */
    private static final List<String> TERMS =
            List.of("e.amount <> :%s", "e.amount + 3 > :%s", "e.amount - 3 < :%s", "e.amount + 1 <> :%s");

    /** What the members of a family differ in. */
    enum Variation {
        PAGE,
        /** Which parameter stands at which place of the same SQL. */
        PARAMETER_ORDER,
        ARGUMENTS,
        /** The model's filters get other arguments. */
        FILTER
    }

    private final Model model;
    private final List<Variation> variations;
    private final Random random;

    private QueryRounds(Model model, Set<Variation> variations, Random random) {
        this.model = model;
        this.variations = Stream.of(Variation.values())
                .filter(each -> variations.contains(each) && (each != Variation.FILTER || model.hasFilters()))
                .toList();
        this.random = random;
    }

    static List<Script> random(Model model, Set<Variation> variations, Random random) {
        return new QueryRounds(model, variations, random).round();
    }

    private List<Script> round() {
        List<Script> scripts = new ArrayList<>();
        for (int i = 0; i < FAMILIES; i++) {
            if (i % (FAMILIES / 3) == 0) {
                scripts.addAll(Scripts.populate(model, random));
            }
            List<Script> family = family(variations.get(i % variations.size()));
            scripts.addAll(onRandomNodes(family));
            scripts.addAll(onRandomNodes(family));
            for (Class<?> type :
                    model.entities().stream().filter(Attributes::isWritable).toList()) {
                scripts.add(findAll());
                scripts.add(writeBefore(type, family.getFirst()));
                scripts.addAll(onRandomNodes(family));
            }
            scripts.add(findAll());
            scripts.add(Script.random(model, random));
        }
        return scripts;
    }

    private List<Script> onRandomNodes(List<Script> scripts) {
        return scripts.stream().map(each -> each.on(random.nextInt(2))).toList();
    }

    private Script findAll() {
        return script(
                0,
                true,
                model.entities().stream()
                        .flatMap(type -> Scripts.findAll(model, type).steps().stream())
                        .toList());
    }

    /** The transaction also reads its own write. */
    private Script writeBefore(Class<?> type, Script reads) {
        Step write = Stream.generate(() -> random.nextBoolean()
                        ? Step.random(model, Operation.UPDATE, random)
                        : Step.random(model, 1, random))
                .filter(step -> step.type() == type)
                .findFirst()
                .orElseThrow();
        return script(
                reads.filterBound(),
                random.nextInt(6) != 0,
                Stream.concat(Stream.of(write), reads.steps().stream()).toList());
    }

    private Script script(int filterBound, boolean commits, List<Step> steps) {
        return new Script(random.nextInt(2), null, filterBound, false, commits, steps, null);
    }

    /** Returns one transaction with all members, or one for each argument of the filters. */
    private List<Script> family(Variation variation) {
        List<String> terms =
                Stream.generate(() -> Step.pick(TERMS, random)).limit(3).toList();
        String list = random.nextInt(3) == 0 ? " and e.amount not in (:list)" : "";
        GeneratedQuery base = base(variation, condition(terms) + list);
        List<GeneratedQuery> members = Stream.generate(() -> switch (variation) {
                    case PAGE -> withRandomPage(base);
                    case PARAMETER_ORDER -> base.withCondition(condition(terms) + list, base.arguments());
                    case ARGUMENTS -> base.withCondition(base.condition(), arguments());
                    case FILTER -> base;
                })
                .limit(variation == Variation.PARAMETER_ORDER ? 2 * MEMBERS : MEMBERS)
                .toList();

        Class<?> type = Step.pick(model.entities(), random);
        List<Field> joinable =
                Attributes.fields(type).stream().filter(Attributes::isJoinable).toList();
        Field field = joinable.isEmpty() ? Attributes.amount(type) : Step.pick(joinable, random);
        int value = random.nextInt(Step.VALUES);
        List<Step> steps = members.stream()
                .map(query -> new Step(Operation.QUERY_GENERATED, type, 0, field, value, null, query))
                .toList();
        int bound = model.hasFilters() ? 1 + random.nextInt(Step.IDS) : 0;
        return IntStream.range(0, variation == Variation.FILTER ? MEMBERS : 1)
                .mapToObj(offset -> script(bound + offset, true, steps))
                .toList();
    }

    private GeneratedQuery base(Variation variation, String condition) {
        GeneratedQuery query;
        if (model == Model.VIEWS && random.nextBoolean()) {
            String view = Step.pick(DatabaseObjects.UNMAPPED_VIEWS, random);
            query = new GeneratedQuery(Form.NATIVE_WITHOUT_TABLES, view, condition, arguments(), null, null);
        } else {
            List<Form> forms = Stream.of(Form.values())
                    .filter(form -> form != Form.NATIVE_WITHOUT_TABLES || model == Model.VIEWS)
                    .filter(form -> form != Form.NATIVE || variation != Variation.FILTER)
                    .toList();
            query = new GeneratedQuery(Step.pick(forms, random), null, condition, arguments(), null, null);
        }
        return variations.contains(Variation.PAGE) && random.nextInt(4) == 0 ? withRandomPage(query) : query;
    }

    private GeneratedQuery withRandomPage(GeneratedQuery query) {
        if (model == Model.RESOLVED_FILTER && query.fetches()) {
            return query; // Hibernate 7.4 cannot page the fetch of a filtered collection, even without a cache
        }
        Integer first = random.nextInt(4) == 0 ? null : random.nextInt(Step.IDS);
        Integer max = random.nextInt(4) == 0 ? null : 1 + random.nextInt(2);
        return query.withPage(first, max);
    }

    /** With more terms than names, some parameter is repeated. */
    private String condition(List<String> terms) {
        return terms.stream()
                .map(term -> term.formatted(random.nextBoolean() ? "a" : "b"))
                .collect(Collectors.joining(" and "));
    }

    private Map<String, ?> arguments() {
        List<Integer> list =
                random.ints(1 + random.nextInt(2), 0, Step.VALUES).boxed().toList();
        return new TreeMap<>(Map.of("a", random.nextInt(Step.VALUES), "b", random.nextInt(Step.VALUES), "list", list));
    }
}
