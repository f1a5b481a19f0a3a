package io.concordcache.faults.transactions;

import io.concordcache.faults.transactions.Call.Ending;
import io.concordcache.faults.transactions.Call.Option;
import io.concordcache.faults.transactions.Call.Read;
import io.concordcache.faults.transactions.Call.Write;
import io.concordcache.faults.transactions.Round.Running;
import io.concordcache.faults.transactions.Step.Point;
import io.concordcache.faults.transactions.Step.Result;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses calls and the order of their steps from a seed. */
final class Schedules {
    private static final int CALLS_PER_ROUND = 16;

    /** A writing method, with or without an outer transaction. */
    private record Form(Write write, boolean isInOuter) {
        static final List<Form> ALL = Write.all().stream()
                .flatMap(write -> Stream.of(new Form(write, false), new Form(write, true)))
                .toList();

        @Override
        public String toString() {
            return write + (isInOuter ? " in an outer transaction" : "");
        }
    }

    /** @param hasPage whether its page is read, which all its writers must then evict */
    private record Row(Round round, int id, String caches, boolean hasPage) {}

    private final Deployment deployment;
    private final PriceTable table;
    private final Findings findings;
    private final Random random;
    private int cacheSuffixes;

    Schedules(Deployment deployment, PriceTable table, Findings findings, long seed) {
        this.deployment = deployment;
        this.table = table;
        this.findings = findings;
        this.random = new Random(seed);
    }

    /** Runs each form with each ending, and reads after every step. */
    void runEachForm() throws SQLException {
        for (Form form : Form.ALL) {
            for (Ending ending : endings(form)) {
                Row row = newRow(form + ", " + ending, "forms", form.write.evictsPages());
                if (random.nextBoolean()) {
                    probe(row, random.nextInt(2));
                }
                Running writer = row.round.add(random.nextInt(2), write(row, form, ending));
                while (!writer.hasEnded()) {
                    row.round.step(writer);
                    probe(row, random.nextInt(2));
                }
            }
        }
    }

    /** Requires that the other application hits the value of each undisturbed put. */
    void runEachPut() throws SQLException {
        for (Form form : Form.ALL.stream().filter(each -> each.write.puts()).toList()) {
            Row row = newRow(form + ", undisturbed", "puts", form.write.evictsPages());
            probe(row, 0);
            probe(row, 1);
            for (int application = 0; application < 2; application++) {
                row.round.finish(row.round.add(application, write(row, form, Ending.COMMIT)));
                Step last = row.round.finish(row.round.add(1 - application, read(row, Read.PLAIN, Set.of())));
                if (last.results().stream().noneMatch(Result::isHit)) {
                    row.round.fail(Findings.Kind.PUT_NOT_CACHED);
                }
            }
        }
    }

    /** Interleaves random calls on two rows. */
    void interleave(int number) throws SQLException {
        Row first = newRow("round " + number, "rounds", random.nextInt(3) == 0);
        Round round = first.round;
        List<Row> rows = List.of(first, new Row(round, table.insert(), first.caches, first.hasPage));
        int concurrency = 2 + random.nextInt(4);
        int started = 0;
        while (started < CALLS_PER_ROUND || !round.runnable().isEmpty()) {
            if (started < CALLS_PER_ROUND && round.runnable().size() < concurrency) {
                Row row = pick(rows);
                round.add(random.nextInt(2), random.nextInt(5) < 2 ? anyWrite(row) : anyRead(row));
                started++;
            } else {
                // Bursts let one call overtake another that is paused.
                Running next = pick(round.runnable());
                do {
                    round.step(next);
                } while (round.runnable().contains(next) && random.nextInt(3) > 0);
                if (random.nextBoolean()) {
                    probe(pick(rows), random.nextInt(2));
                }
            }
        }
        for (Row row : rows) {
            probe(row, 0);
            probe(row, 1);
        }
    }

    /** Kills an application in which these writes are paused on both sides of their commits. The other then reads and writes those rows. */
    void killAroundCommits(int victim, List<Write> writes) throws SQLException {
        int survivor = 1 - victim;
        List<Row> rows = new ArrayList<>();
        String shared = "kill" + cacheSuffixes++;
        for (Form form :
                Form.ALL.stream().filter(each -> writes.contains(each.write)).toList()) {
            for (Point point : List.of(Point.BEFORE_COMMIT, Point.AFTER_COMMIT)) {
                // The lock of a clear would hide the stale entries of other rows.
                String caches = form.write.clears() ? "kill" + cacheSuffixes++ : shared;
                Row row = newRow(form + ", killed " + point, caches, form.write.evictsPages());
                rows.add(row);
                if (random.nextBoolean()) {
                    row.round.step(row.round.add(survivor, read(row, row.hasPage ? Read.PAGE : Read.PLAIN, Set.of())));
                }
                boolean isProbed = point == Point.AFTER_COMMIT || random.nextBoolean();
                Running writer = row.round.add(victim, write(row, form, Ending.COMMIT));
                while (!writer.hasWrittenAndIsAt(point) && !writer.hasEnded()) {
                    if (isProbed) {
                        probe(row, survivor);
                    }
                    row.round.step(writer);
                }
                if (writer.hasEnded()) {
                    row.round.fail(Findings.Kind.WRONG_OUTCOME);
                }
            }
        }
        deployment.kill(victim);
        for (Row row : rows) {
            row.round.recordKill(victim);
            for (Running slowReader : row.round.runnable()) {
                row.round.finish(slowReader);
            }
            probe(row, survivor);
        }
        for (Row row : rows) {
            row.round.finish(row.round.add(survivor, anyWrite(row)));
            probe(row, survivor);
        }
    }

    private Row newRow(String name, String caches, boolean hasPage) throws SQLException {
        String suffix = random.nextBoolean() ? caches + "-" + Deployment.PARTITIONED : caches;
        return new Row(
                new Round(name + ", caches " + suffix, deployment, table, findings), table.insert(), suffix, hasPage);
    }

    /** Reads a row from each of its caches, while all other calls stay paused. */
    private void probe(Row row, int application) throws SQLException {
        for (Read read : row.hasPage ? List.of(Read.PAGE, Read.PLAIN) : List.of(Read.PLAIN)) {
            row.round.finish(row.round.add(application, read(row, read, Set.of())));
        }
    }

    private Call anyRead(Row row) {
        return read(row, anyMethod(row), random.nextInt(3) == 0 ? Set.of(Option.OUTER) : Set.of());
    }

    private static Call read(Row row, Read read, Set<Option> options) {
        return new Call(row.round.nextCallId(), row.id, row.caches, read, Write.NONE, Ending.COMMIT, options);
    }

    private Call anyWrite(Row row) {
        Form form = pick(Form.ALL.stream()
                .filter(each -> each.write.evictsPages() == row.hasPage)
                .toList());
        return write(row, form, random.nextBoolean() ? Ending.COMMIT : pick(endings(form)));
    }

    private Call write(Row row, Form form, Ending ending) {
        Set<Option> options = Arrays.stream(Option.values())
                .filter(option -> option == Option.OUTER ? form.isInOuter : random.nextBoolean())
                .collect(Collectors.toSet());
        return new Call(row.round.nextCallId(), row.id, row.caches, anyMethod(row), form.write, ending, options);
    }

    private static List<Ending> endings(Form form) {
        return Arrays.stream(Ending.values())
                .filter(ending -> form.isInOuter || form.write.allows(ending))
                .toList();
    }

    private Read anyMethod(Row row) {
        return row.hasPage && random.nextBoolean()
                ? Read.PAGE
                : pick(List.of(Read.PLAIN, Read.SYNC, Read.TRANSACTIONAL));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
