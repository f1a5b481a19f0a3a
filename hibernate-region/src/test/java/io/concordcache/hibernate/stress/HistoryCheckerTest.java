package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.stress.Observation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Row 0 is inserted between 100 and 200, updated between 300 and 400, and deleted between 500 and 600. Row 1 is
 * inserted with it. A read may miss a commit by plain SQL for 1,000.
 */
class HistoryCheckerTest {
    private static final List<Observation> WRITTEN = List.of(
            new Observation(Kind.BEGUN, 0, 100, 100, "t1", "1", "a", "n", "m"),
            new Observation(Kind.BEGUN, 1, 100, 100, "t1", "1", "x", "y", "z"),
            new Observation(Kind.COMMITTED, 0, 200, 200, "t1"),
            new Observation(Kind.BEGUN, 0, 300, 300, "t2", "2", "b", "=", "="),
            new Observation(Kind.COMMITTED, 0, 400, 400, "t2"),
            new Observation(Kind.BEGUN, 0, 500, 500, "t3", "3", "-", "-", "-"),
            new Observation(Kind.COMMITTED, 0, 600, 600, "t3"));

    private static List<String> verdict(List<Observation> written, Observation... read) {
        List<Observation> all = new ArrayList<>(List.of(read));
        all.addAll(written);
        return HistoryChecker.findViolations(all::stream, 2, Duration.ofNanos(1_000));
    }

    private static void assertValid(long from, long to, Kind what, String... words) {
        assertThat(verdict(WRITTEN, new Observation(what, 0, from, to, words))).isEmpty();
    }

    private static void assertInvalid(long from, long to, Kind what, String... words) {
        assertThat(verdict(WRITTEN, new Observation(what, 0, from, to, words))).hasSize(1);
    }

    @Test
    void whileACommitRunsBothStatesMayBeRead() {
        assertValid(310, 320, Kind.ROW, "a", "n");
        assertValid(310, 320, Kind.ROW, "b", "n");
        assertValid(510, 520, Kind.MARKS, "m");
        assertValid(510, 520, Kind.MARKS, "-");
        assertValid(510, 520, Kind.NAMED, "n", "true");
        assertValid(510, 520, Kind.NAMED, "n", "false");
        assertValid(310, 320, Kind.ALL, "a", "x");
        assertValid(310, 320, Kind.ALL, "b", "x");
    }

    @Test
    void detectsAStaleRead() {
        assertInvalid(401, 410, Kind.ROW, "a", "n");
        assertInvalid(601, 610, Kind.MARKS, "m");
        assertInvalid(601, 610, Kind.NAMED, "n", "true");
        assertInvalid(401, 410, Kind.ALL, "a", "x");
    }

    @Test
    void detectsAnUncommittedRead() {
        assertInvalid(210, 220, Kind.ROW, "b", "n");
        assertInvalid(50, 60, Kind.MARKS, "m");
        assertInvalid(50, 60, Kind.NAMED, "n", "true");
        assertInvalid(210, 220, Kind.ALL, "b", "x");
    }

    @Test
    void detectsAStateThatNeverExisted() {
        assertInvalid(0, 1000, Kind.ROW, "c", "n");
        assertInvalid(0, 1000, Kind.ROW, "-", "n");
    }

    @Test
    void unchangedAttributesCarryOver() {
        assertValid(410, 420, Kind.MARKS, "m");
        assertValid(410, 420, Kind.NAMED, "n", "true");
        assertInvalid(410, 420, Kind.NAMED, "n", "false");
    }

    @Test
    void theRowsOfAResultMustBeFromOneMoment() {
        assertValid(50, 220, Kind.ALL, "-", "-");
        assertValid(50, 220, Kind.ALL, "a", "x");
        assertInvalid(50, 1000, Kind.ALL, "b", "-");
    }

    @Test
    void aCommitWithUnknownOutcomeAllowsBothStates() {
        List<Observation> unknown = WRITTEN.subList(0, 4);
        assertThat(verdict(
                        unknown,
                        new Observation(Kind.ROW, 0, 700, 710, "a", "n"),
                        new Observation(Kind.ROW, 0, 700, 710, "b", "n")))
                .isEmpty();
    }

    @Test
    void takingTheNextNumberProvesACommit() {
        List<Observation> unknown = new ArrayList<>(WRITTEN);
        unknown.remove(4);
        assertThat(verdict(unknown, new Observation(Kind.ROW, 0, 501, 510, "a", "n")))
                .hasSize(1);
    }

    @Test
    void takingTheSameNumberProvesARollback() {
        List<Observation> rolledBack = new ArrayList<>(WRITTEN.subList(0, 3));
        rolledBack.add(new Observation(Kind.BEGUN, 0, 250, 250, "t0", "2", "c", "=", "="));
        rolledBack.addAll(WRITTEN.subList(3, 7));
        assertThat(verdict(rolledBack, new Observation(Kind.ROW, 0, 310, 320, "c", "n")))
                .hasSize(1);
    }

    /** Returns the history in which plain SQL changes all of row 0 between 300 and 400, and more follows. */
    private static List<Observation> changedOutside(Observation... more) {
        List<Observation> written = new ArrayList<>(WRITTEN.subList(0, 3));
        written.add(new Observation(Kind.BEGUN_OUTSIDE, 0, 300, 300, "t2", "2", "b", "o", "p"));
        written.add(new Observation(Kind.COMMITTED, 0, 400, 400, "t2"));
        written.addAll(List.of(more));
        return written;
    }

    /** Reads the first state of row 0 in each way, and returns the ways that are invalid. */
    private static List<Kind> staleAt(long from, List<Observation> written) {
        return Stream.of(
                        new Observation(Kind.ROW, 0, from, from + 10, "a", "n"),
                        new Observation(Kind.MARKS, 0, from, from + 10, "m"),
                        new Observation(Kind.NAMED, 0, from, from + 10, "n", "true"),
                        new Observation(Kind.ALL, 0, from, from + 10, "a", "x"))
                .filter(read -> !verdict(written, read).isEmpty())
                .map(Observation::what)
                .toList();
    }

    @Test
    void anOutsideCommitMayBeMissedUpToTheBound() {
        assertThat(staleAt(1_400, changedOutside())).isEmpty();
        assertThat(staleAt(1_401, changedOutside())).containsExactly(Kind.ROW, Kind.MARKS, Kind.NAMED, Kind.ALL);
    }

    @Test
    void aSecondOutsideCommitDoesNotExtendTheBound() {
        List<Observation> written = changedOutside(
                new Observation(Kind.BEGUN_OUTSIDE, 0, 500, 500, "t3", "3", "-", "-", "-"),
                new Observation(Kind.COMMITTED, 0, 600, 600, "t3"));
        assertThat(staleAt(1_400, written)).isEmpty();
        assertThat(staleAt(1_401, written)).hasSize(4);
    }

    @Test
    void aHibernateCommitEndsTheLagOfTheResultsThatItChanges() {
        List<Observation> written = changedOutside(
                new Observation(Kind.BEGUN, 0, 500, 500, "t3", "3", "c", "=", "="),
                new Observation(Kind.COMMITTED, 0, 600, 600, "t3"));
        assertThat(staleAt(600, written)).isEmpty();
        assertThat(staleAt(601, written)).containsExactly(Kind.ROW, Kind.ALL);
    }

    @Test
    void aLaggingResultMustStillBeFromOneMoment() {
        List<Observation> written = changedOutside(
                new Observation(Kind.BEGUN_OUTSIDE, 1, 500, 500, "t3", "2", "w", "=", "="),
                new Observation(Kind.COMMITTED, 0, 600, 600, "t3"));
        assertThat(verdict(written, new Observation(Kind.ALL, 0, 700, 710, "b", "x")))
                .isEmpty();
        assertThat(verdict(written, new Observation(Kind.ALL, 0, 700, 710, "a", "w")))
                .hasSize(1);
    }

    @Test
    void aQueryMustShowEachEventThatWasCommittedBefore() {
        List<Observation> inserted = List.of(
                new Observation(Kind.INSERTED, 0, 100, 100, "7"), new Observation(Kind.INSERTED, 0, 200, 200, "5"));
        assertThat(verdict(inserted, new Observation(Kind.NEWEST, 0, 100, 300, "5")))
                .isEmpty();
        assertThat(verdict(inserted, new Observation(Kind.NEWEST, 0, 201, 300, "7")))
                .isEmpty();
        assertThat(verdict(inserted, new Observation(Kind.NEWEST, 0, 201, 300, "5")))
                .hasSize(1);
    }

    @Test
    void detectsAMissingNumber() {
        assertThat(verdict(WRITTEN.subList(3, 7))).hasSize(1);
    }

    @Test
    void aLogLineRoundTrips() {
        for (Observation each : WRITTEN) {
            assertThat(Observation.of(each.line().strip())).isEqualTo(each);
        }
        String line = WRITTEN.get(0).line();
        assertThat(Observation.of(line.substring(0, line.length() - 2))).isNull();
    }
}
