package io.concordcache.jcache;

import io.concordcache.raft.fuzz.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Selects combinations of enum constants so that each valid pair occurs. */
final class Pairwise {
    private Pairwise() {}

    /** Returns {@code first}, followed greedily by the combination that adds the most pairs. */
    static List<List<Enum<?>>> cover(
            List<List<Enum<?>>> first, Predicate<List<Enum<?>>> isValid, Enum<?>[]... dimensions) {
        List<List<Enum<?>>> all = List.of(List.of());
        for (Enum<?>[] dimension : dimensions) {
            List<List<Enum<?>>> longer = new ArrayList<>();
            for (List<Enum<?>> prefix : all) {
                for (Enum<?> value : dimension) {
                    List<Enum<?>> row = new ArrayList<>(prefix);
                    row.add(value);
                    longer.add(row);
                }
            }
            all = longer;
        }
        all = new ArrayList<>(all);
        Collections.shuffle(all, new Random(Seeds.of(1))); // so that ties do not favour the first constants
        List<Candidate> open = all.stream()
                .filter(isValid)
                .map(row -> new Candidate(row, pairs(row)))
                .toList();
        List<List<Enum<?>>> chosen = new ArrayList<>();
        while (true) {
            Candidate best = Collections.max(open, Comparator.comparingInt(each -> each.newPairs.size()));
            if (best.newPairs.isEmpty()) {
                return chosen;
            }
            List<Enum<?>> next = chosen.size() < first.size() ? first.get(chosen.size()) : best.row;
            chosen.add(next);
            Set<List<Enum<?>>> covered = pairs(next);
            open.forEach(each -> each.newPairs.removeAll(covered));
        }
    }

    private record Candidate(List<Enum<?>> row, Set<List<Enum<?>>> newPairs) {}

    private static Set<List<Enum<?>>> pairs(List<Enum<?>> row) {
        Set<List<Enum<?>>> pairs = new HashSet<>();
        for (int i = 0; i < row.size(); i++) {
            for (int j = 0; j < i; j++) {
                pairs.add(List.of(row.get(j), row.get(i)));
            }
        }
        return pairs;
    }
}
