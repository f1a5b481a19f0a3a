package io.concordcache.raft.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The seed of a run selects the seeds of tests, and the shares of a {@link Rotation}. */
class SeedsTest {
    private static final List<Integer> CASES = IntStream.range(0, 34).boxed().toList();

    private final Properties original = System.getProperties();

    @BeforeEach
    void clearProperties() {
        System.setProperties((Properties) original.clone());
        System.clearProperty("test.seed");
        System.clearProperty("test.matrix");
    }

    @AfterEach
    void restoreProperties() {
        System.setProperties(original);
    }

    @Test
    void theSeedOfTheRunShiftsASeedUnlessTheTestsPropertyIsSet() {
        assertThat(Seeds.of("own.seed", 7)).isEqualTo(7);
        System.setProperty("test.seed", "100");
        assertThat(Seeds.of("own.seed", 7)).isEqualTo(107);
        System.setProperty("own.seed", "3");
        assertThat(Seeds.of("own.seed", 7)).isEqualTo(3);
    }

    @Test
    void onlyShiftedSeedsGetExtraRounds() {
        assertThat(twoRoundsCoveredAfter(3)).containsExactly(5L, 6L);
        System.setProperty("test.seed", "100");
        assertThat(twoRoundsCoveredAfter(1)).containsExactly(5L, 6L);
        assertThat(twoRoundsCoveredAfter(3)).containsExactly(5L, 6L, 7L);
        assertThat(twoRoundsCoveredAfter(1_000)).hasSize(22);
    }

    private static List<Long> twoRoundsCoveredAfter(int needed) {
        List<Long> seeds = new ArrayList<>();
        Seeds.runRounds(5, 2, seeds::add, () -> seeds.size() >= needed);
        return seeds;
    }

    @Test
    void eachSeedCoversAllPairsAndManySeedsCoverTheProduct() {
        Set<List<Integer>> product = new HashSet<>();
        for (int seed = 0; seed < 50; seed++) {
            System.setProperty("test.seed", Integer.toString(seed));
            List<List<Integer>> rows = combinations();

            assertThat(rows).hasSize(5 * 34).isEqualTo(combinations());
            assertThat(pairs(rows, 0, 1)).isEqualTo(5 * 4);
            assertThat(pairs(rows, 0, 2)).isEqualTo(5 * 34);
            assertThat(pairs(rows, 1, 2)).isEqualTo(4 * 34);
            product.addAll(rows);
        }
        assertThat(product).hasSize(5 * 4 * 34);
    }

    @Test
    void theFullMatrixIsTheProduct() {
        System.setProperty("test.matrix", "full");
        assertThat(combinations()).hasSize(5 * 4 * 34).doesNotHaveDuplicates();
    }

    private static List<List<Integer>> combinations() {
        List<List<Integer>> rows = new ArrayList<>();
        for (int server = 0; server < 5; server++) {
            for (int level = 0; level < 4; level++) {
                for (int each : Rotation.share(CASES, server + level, 4)) {
                    rows.add(List.of(server, level, each));
                }
            }
        }
        return rows;
    }

    private static long pairs(List<List<Integer>> rows, int first, int second) {
        return rows.stream()
                .map(row -> List.of(row.get(first), row.get(second)))
                .distinct()
                .count();
    }
}
