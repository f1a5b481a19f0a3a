package io.concordcache.faults;

import io.concordcache.raft.history.Checker;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.history.Rules;
import io.concordcache.raft.history.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the workers' journals and passes each generation of keys to the checker once all workers have moved on. Not
 * thread-safe.
 */
final class JournalChecker {
    /** The tolerance for an entry's expiry time, which covers message delays, ticks and a busy machine. */
    static final long CLOCK_BOUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long ANY_TIME_NANOS = TimeUnit.HOURS.toNanos(1_000);
    private static final int BUDGET = 500_000;

    /** A violation. */
    record Finding(String group, String kind, long atNanos, String what) {}

    /** While the wall clock of a member jumps, the replicated clock may jump with it. */
    record Jump(long fromNanos, long untilNanos) {}

    private final Path journals;
    private final Path evidence;
    private final long baseNanos;
    private final OperationCounts counts;
    private final Map<Path, OperationJournal.Tail> tails = new TreeMap<>();
    private final Map<String, List<Op>> groups = new HashMap<>();
    private final List<Jump> jumps = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private long judgedGeneration = -1;
    private long judgedGroups;

    /**
     * Reads all journals in a directory.
     *
     * @param evidence the directory for histories that fail the check
     */
    JournalChecker(Path journals, Path evidence, long baseNanos, OperationCounts counts) {
        this.journals = journals;
        this.evidence = evidence;
        this.baseNanos = baseNanos;
        this.counts = counts;
    }

    void jump(long fromNanos, long untilNanos) {
        jumps.add(new Jump(fromNanos, untilNanos));
    }

    List<Finding> findings() {
        return findings;
    }

    long judgedGroups() {
        return judgedGroups;
    }

    /**
     * Reads new journal lines and checks all generations that ended before this time. Their operations must have
     * finished.
     */
    void judge(long before) {
        long last = KeySelector.generation(baseNanos, before) - 1;
        try (Stream<Path> files = Files.list(journals)) {
            files.filter(file -> file.toString().endsWith(".ops"))
                    .forEach(file -> tails.computeIfAbsent(file, this::tail));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        tails.values().forEach(OperationJournal.Tail::read);
        tails.values().forEach(tail -> tail.giveUp(op -> generationOf(groupOf(op)) <= last));
        for (Iterator<Map.Entry<String, List<Op>>> all = groups.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, List<Op>> group = all.next();
            if (generationOf(group.getKey()) <= last) {
                judge(group.getKey(), group.getValue());
                all.remove();
            }
        }
        judgedGeneration = Math.max(judgedGeneration, last);
        removeOld();
    }

    private OperationJournal.Tail tail(Path file) {
        String name = file.getFileName().toString();
        String process = name.substring(0, name.indexOf('_'));
        return new OperationJournal.Tail(file, new OperationJournal.Reader() {
            @Override
            public void operation(Op op) {
                String group = groupOf(op);
                if (generationOf(group) > judgedGeneration) {
                    groups.computeIfAbsent(group, unused -> new ArrayList<>()).add(op);
                }
                counts.add(process, op);
            }

            @Override
            public void callFailed(boolean known, long began, long ended) {
                counts.failed(process, known, began);
            }

            @Override
            public void nearCacheHit(String call) {
                counts.nearCacheHit(call);
            }

            @Override
            public void violation(String what) {
                findings.add(new Finding("", "told", System.nanoTime(), name + ": " + what));
            }
        });
    }

    /** A clear affects all keys in its generation's cache. */
    private static String groupOf(Op op) {
        return op.key().equals(Op.ALL) ? OperationMix.Group.MANY.letter() + op.call() : KeySelector.groupOf(op.key());
    }

    private static long generationOf(String group) {
        return Long.parseLong(group.substring(1));
    }

    private Rules rules(String group) {
        long bound = CLOCK_BOUND_NANOS;
        if (group.startsWith(OperationMix.Group.TTL.letter())) {
            long from = baseNanos + generationOf(group) * KeySelector.GENERATION_NANOS;
            long until = from + 2 * KeySelector.GENERATION_NANOS; // its last entry has expired by then
            boolean jumped = jumps.stream().anyMatch(jump -> jump.fromNanos < until && from < jump.untilNanos);
            bound = jumped ? ANY_TIME_NANOS : bound;
        }
        return new Rules(bound, false, Worker.COPY_AGE.toNanos(), BUDGET);
    }

    private void judge(String group, List<Op> ops) {
        judgedGroups++;
        Verdict verdict = Checker.check(ops, rules(group));
        if (!verdict.isOk()) {
            long last = ops.stream().mapToLong(Op::began).max().orElse(baseNanos);
            findings.add(new Finding(group, ReportText.lower(verdict.result()), last, verdict.why()));
            try {
                Files.createDirectories(evidence);
                Files.writeString(
                        evidence.resolve(group + ".ops"),
                        verdict + "\n\n" + ops.stream().map(Op::toString).collect(Collectors.joining("\n")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Deletes the journals of epochs that passed the check. */
    private void removeOld() {
        if (!findings.isEmpty()) {
            return;
        }
        for (Iterator<Path> files = tails.keySet().iterator(); files.hasNext(); ) {
            Path file = files.next();
            String name = file.getFileName().toString();
            int dash = name.indexOf('-');
            if (dash > 0
                    && Long.parseLong(name.substring(dash + 1, name.length() - ".ops".length()))
                            < KeySelector.epoch(judgedGeneration) - 1) {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                files.remove();
            }
        }
    }
}
