package io.concordcache.hibernate.statement;

import static io.concordcache.hibernate.statement.QueryAdmission.MAX_CREDIT;
import static io.concordcache.hibernate.statement.QueryAdmission.MISSES_PER_HIT;
import static io.concordcache.hibernate.statement.QueryAdmission.TRIAL_LENGTH;
import static io.concordcache.hibernate.statement.QueryAdmission.TRIAL_RATIO;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryAdmissionTest {
    private static final int RUNS = 20_000;

    private final QueryAdmission admission = new QueryAdmission();

    /** One statement in front of an unbounded cache. */
    private final class Statement {
        final int hash;
        final Set<Integer> cached = new HashSet<>();
        int hits;
        int misses;

        Statement(int hash) {
            this.hash = hash;
        }

        /** @param writes the probability that a write outdates all results before an execution */
        Statement run(int executions, IntSupplier arguments, double writes, Random random) {
            hits = 0;
            misses = 0;
            for (int i = 0; i < executions; i++) {
                if (random.nextDouble() < writes) {
                    cached.clear();
                }
                int next = arguments.getAsInt();
                if (!admission.admits(hash, next)) {
                    continue;
                }
                if (cached.add(next)) {
                    misses++;
                    admission.onMiss(hash);
                } else {
                    hits++;
                    admission.onHit(hash);
                }
            }
            return this;
        }
    }

    /** About Zipf's distribution. */
    private static IntSupplier skewed(int keys, Random random) {
        return () -> (int) Math.pow(keys + 1, random.nextDouble());
    }

    @Test
    void theSecondExecutionIsAdmitted() {
        assertThat(admission.admits(1, 7)).isFalse();
        assertThat(admission.admits(1, 8)).isFalse();
        assertThat(admission.admits(2, 7)).isFalse();
        assertThat(admission.admits(1, 7)).isTrue();
    }

    @Test
    void aLargeResultIsAdmittedOnlyOnceItHasShrunk() {
        for (int i = 0; i < 5; i++) {
            assertThat(admission.admits(1, 7)).isFalse();
            admission.onTooLarge(1, 7);
        }
        assertThat(admission.admits(1, 7)).isFalse();
        assertThat(admission.admits(1, 7)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void whatDoesNotRecurIsNotAdmitted(long seed) {
        Random random = new Random(seed);
        int[] next = {random.nextInt()};
        Statement statement = new Statement(random.nextInt()).run(10 * RUNS, () -> next[0]++, 0, random);
        assertThat(statement.misses).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void missesArePaidForByHitsOrAreTrials(long seed) {
        Random random = new Random(seed);
        Statement statement = new Statement(random.nextInt());
        for (int phase = 0; phase < 10; phase++) {
            double writes = Math.pow(random.nextDouble(), 3);
            statement.run(RUNS, skewed(1 << random.nextInt(20), random), writes, random);
            assertThat(statement.misses)
                    .isLessThanOrEqualTo(
                            MISSES_PER_HIT * statement.hits + MAX_CREDIT + RUNS / TRIAL_RATIO + TRIAL_LENGTH);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aStatementThatPaysOffRunsHardlyMoreOftenThanWithAHint(long seed) {
        Random random = new Random(seed);
        IntSupplier arguments = skewed(1 << (4 + 2 * seed), random);
        Set<Integer> distinct = new HashSet<>();
        IntSupplier counted = () -> {
            int next = arguments.getAsInt();
            distinct.add(next);
            return next;
        };
        Statement statement = new Statement(random.nextInt()).run(RUNS, counted, 0, random);
        assertThat(RUNS - statement.hits).isLessThan(distinct.size() * 11 / 10 + 50);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 1_000})
    void aStatementIsDroppedWhileItsResultsAreOutdatedAndReturnsAfterwards(int keys) {
        Random random = new Random(keys);
        Statement other = new Statement(2);
        Statement statement = new Statement(1).run(RUNS, skewed(keys, random), 1, random);
        assertThat(statement.run(RUNS, skewed(keys, random), 1, random).misses)
                .isLessThanOrEqualTo(RUNS / TRIAL_RATIO + TRIAL_LENGTH);
        assertThat(other.run(100, () -> 1, 0, random).hits).isEqualTo(98);
        assertThat(statement.run(RUNS, skewed(keys, random), 0, random).hits).isGreaterThan(RUNS / 2);
    }

    @Test
    void differentPairsOfSmallNumbersDoNotRecur() {
        QueryAdmission fresh = new QueryAdmission();
        int admitted = 0;
        for (int customer = 0; customer < 100; customer++) {
            for (int order = 1_000; order < 1_100; order++) {
                admitted += fresh.admits(1, QueryAdmission.termOf(customer) + QueryAdmission.termOf(order)) ? 1 : 0;
            }
        }

        assertThat(admitted).isZero();
    }
}
