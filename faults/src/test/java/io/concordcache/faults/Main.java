package io.concordcache.faults;

import io.concordcache.faults.operator.ListenerFault;
import io.concordcache.faults.operator.ListenerRun;
import io.concordcache.raft.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The command {@code faults/run}. */
final class Main {
    private static final int CLIENTS = 2;
    private static final int APPLICATIONS = 2;
    private static final int MOST_PARTS = 24;
    private static final int RATE = 2_400;
    private static final int SHARDS_RATE = 6_000;
    private static final long CANARY_SECONDS = 120;
    private static final long CONTROL_SECONDS = 10;
    private static final int LISTENER_FAULTS = 20;
    private static final int MAX_FAULTS = 100_000;
    /** The share of the target rate that a run with listeners must reach. */
    private static final double MIN_RATE_SHARE = 0.9;

    private RunMode mode = RunMode.QUICK;
    private boolean merges;
    private boolean checksListeners;
    private @Nullable Long faults;
    private @Nullable Long seed;
    private int members = 3;
    private @Nullable Long seconds;
    private @Nullable Integer rate;
    private @Nullable List<Fault.Kind> kinds;
    private List<Canary> canaries = List.of();
    private boolean isControl;
    private @Nullable ReadLeaseOption lease;
    private @Nullable Path output;
    private final List<Path> others = new ArrayList<>();

    Main() {}

    public static void main(String[] args) throws IOException {
        int code;
        try {
            code = new Main().run(args);
        } catch (IllegalArgumentException e) {
            System.err.println("faults/run: " + e.getMessage() + "; see faults/run --help");
            code = 2;
        } catch (Commands.MissingException e) {
            System.err.println("faults/run: " + e.getMessage());
            code = 2;
        }
        System.exit(code);
    }

    private int run(String[] args) throws IOException {
        parse(args);
        if (merges) {
            return merge();
        }
        if (checksListeners) {
            return runListeners();
        }
        return canaries.isEmpty() ? parts() : runCanaries();
    }

    /** @throws IllegalArgumentException if an option is unknown, or options conflict */
    void parse(String... args) {
        Deque<String> words = new ArrayDeque<>(List.of(args));
        while (!words.isEmpty()) {
            String word = words.remove();
            switch (word) {
                case "--quick", "--nightly", "--soak", "--shards", "--clients" ->
                    mode = RunMode.valueOf(word.substring(2).toUpperCase(Locale.ROOT));
                case "--merge" -> merges = true;
                case "--listeners" -> checksListeners = true;
                case "--faults" -> faults = number(word, words);
                case "--seed" -> seed = number(word, words);
                case "--seconds" -> seconds = number(word, words);
                case "--rate" -> rate = (int) number(word, words);
                case "--members" -> members = (int) number(word, words);
                case "--kinds" ->
                    kinds = Arrays.stream(value(word, words).split(","))
                            .map(Fault.Kind::parse)
                            .toList();
                case "--canary" -> {
                    String name = value(word, words);
                    canaries = switch (name) {
                        case "all" -> Canary.all();
                        case "none" -> List.of();
                        case "load-under-lease" -> List.of(Canary.APPEND_UNDER_LEASE); // its predecessor in 0.3.0
                        default -> List.of(Canary.parse(name));
                    };
                }
                case "--control" -> isControl = true;
                case "--read-lease" -> lease = ReadLeaseOption.parse(value(word, words));
                case "--output" -> output = Path.of(value(word, words));
                default -> {
                    if (word.startsWith("-") || !merges) {
                        throw new IllegalArgumentException("unknown option " + word);
                    }
                    others.add(Path.of(word));
                }
            }
        }
        if (members != 3 && members != 5) {
            throw new IllegalArgumentException("--members must be 3 or 5, not " + members);
        }
        if ((rate != null && rate < 1) || (seconds != null && seconds < 1)) {
            throw new IllegalArgumentException("--rate and --seconds must be positive");
        }
        checkShardOptions();
        checkCanaryOptions();
        checkListenerOptions(args);
        if (merges == others.isEmpty()) {
            throw new IllegalArgumentException("--merge takes the directories of two or more parts");
        }
    }

    private void checkListenerOptions(String... args) {
        boolean takesFaults = checksListeners || (mode == RunMode.CLIENTS && seconds == null);
        if (faults != null && (!takesFaults || faults < 1 || faults > MAX_FAULTS)) {
            throw new IllegalArgumentException(
                    "--faults needs --listeners, or --clients without --seconds, and a number from 1 to " + MAX_FAULTS);
        }
        List<String> options = List.of("--listeners", "--faults", "--rate", "--seed", "--output");
        for (String word : args) {
            if (checksListeners && word.startsWith("--") && !options.contains(word)) {
                throw new IllegalArgumentException(word + " is not an option of --listeners");
            }
        }
    }

    /** Applies {@code --faults}, with as many operations per fault. */
    private FaultRun.Amount scaled(FaultRun.Amount amount) {
        return faults == null
                ? amount
                : new FaultRun.Amount(
                        amount.seconds(), faults.intValue(), amount.operations() * faults / amount.faults());
    }

    private void checkCanaryOptions() {
        if (isControl && canaries.isEmpty()) {
            throw new IllegalArgumentException("--control needs --canary");
        }
        if (!canaries.isEmpty() && (members != 3 || rate != null || kinds != null || lease != null)) {
            System.err.println("faults/run: a canary has its own scenario, and ignores --members, --rate, --kinds"
                    + " and --read-lease");
        }
    }

    private void checkShardOptions() {
        List<Fault.Kind> asked = kinds == null ? List.of() : kinds;
        for (Fault.Kind kind : asked) {
            if (mode == RunMode.SHARDS ? !mode.kinds().contains(kind) : kind.needsShards()) {
                throw new IllegalArgumentException("the fault " + kind.text()
                        + (kind.needsShards() ? " needs" : " is not available with") + " --shards");
            }
        }
    }

    private static String value(String option, Deque<String> words) {
        if (words.isEmpty()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return words.remove();
    }

    private static long number(String option, Deque<String> words) {
        String value = value(option, words);
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(option + " needs a number, not " + value);
        }
    }

    private Path output() {
        Path root = Path.of(System.getProperty("faults.output", "target/faults"));
        String name = canaries.isEmpty() ? ReportText.lower(mode) : isControl ? "control" : "canary";
        return output != null ? output : root.resolve(checksListeners ? "listeners" : name);
    }

    private FaultRun.Settings settings(long ofSeed, FaultRun.Amount amount, List<Fault.Kind> of, Path to) {
        StringBuilder repeat = new StringBuilder("faults/run --").append(ReportText.lower(mode));
        if (members != 3) {
            repeat.append(" --members ").append(members);
        }
        if (rate != null) {
            repeat.append(" --rate ").append(rate);
        }
        if (kinds != null) {
            repeat.append(" --kinds ")
                    .append(String.join(
                            ",", kinds.stream().map(Fault.Kind::text).toList()));
        }
        boolean sharded = mode == RunMode.SHARDS;
        boolean isAboutClients = sharded || mode == RunMode.CLIENTS;
        ReadLeaseOption leased =
                lease != null ? lease : isAboutClients ? ReadLeaseOption.SHORT : ReadLeaseOption.of(ofSeed);
        if (faults != null) {
            repeat.append(" --faults ").append(faults);
        }
        repeat.append(" --read-lease ").append(leased.text());
        if (mode == RunMode.NIGHTLY || seconds != null) {
            repeat.append(" --seconds ").append(amount.seconds()); // one part
        }
        return new FaultRun.Settings(
                ofSeed,
                members,
                sharded,
                CLIENTS,
                amount,
                rate != null ? rate : sharded ? SHARDS_RATE : RATE,
                of,
                mode.longestMillis(),
                mode.longestStopMillis(),
                leased,
                mode == RunMode.SOAK,
                mode == RunMode.SOAK || isAboutClients ? 0 : APPLICATIONS,
                to,
                repeat.toString());
    }

    private long firstSeed() {
        return seed == null ? System.nanoTime() & 0xffffff : seed;
    }

    private int parts() throws IOException {
        FaultRun.Amount amount = seconds == null ? scaled(mode.part()) : FaultRun.Amount.ofSeconds(seconds);
        List<Fault.Kind> of = kinds == null ? mode.kinds() : kinds;
        RunReport all = null;
        for (int part = 0; part < MOST_PARTS; part++) {
            List<Fault.Kind> kindsOfPart = kinds == null ? ofSeed(of, firstSeed(part)) : of;
            Path to = mode == RunMode.NIGHTLY ? output().resolve("part-" + (part + 1)) : output();
            RunReport report = FaultRun.of(settings(firstSeed(part), amount, kindsOfPart, to), System.out);
            all = all == null ? report : all.and(report);
            // A repeated run, or one with an explicit duration, has a single part.
            if (mode != RunMode.NIGHTLY || !report.isGood() || seconds != null || isEnough(all)) {
                break;
            }
        }
        write(all);
        return ended(all);
    }

    /** Enables dynamic membership in one of four parts. */
    static List<Fault.Kind> ofSeed(List<Fault.Kind> kinds, long seed) {
        return kinds.stream()
                .filter(kind -> kind != Fault.Kind.SCALE || seed % 4 == 0)
                .toList();
    }

    private long drawn = -1;

    private long firstSeed(int part) {
        if (drawn < 0) {
            drawn = firstSeed();
        }
        return drawn + part;
    }

    private boolean isEnough(RunReport report) {
        return scaled(mode.enough())
                .isReached(report.faults().size(), report.operations().all());
    }

    private void write(RunReport report) throws IOException {
        Files.createDirectories(output());
        Files.writeString(output().resolve("report.json"), report.json());
        Files.writeString(output().resolve("report.md"), report.markdown());
    }

    private int ended(RunReport report) {
        if (!report.growth().isEmpty()) {
            report.growth()
                    .forEach(each -> System.out.printf(
                            Locale.ROOT,
                            "%-3s %-18s %,15.0f to %,15.0f, %+,15.0f per hour, %+,15.0f in the second half%n",
                            each.process(),
                            each.what(),
                            each.first(),
                            each.last(),
                            each.perHour(),
                            each.laterPerHour()));
        }
        if (!report.isGood()) {
            System.out.println(
                    "FAILED: " + report.summary() + "; evidence in " + output() + "; repeat with " + report.repeat());
            return 1;
        }
        if (seconds == null && kinds == null && !isEnough(report)) {
            System.out.println("INCOMPLETE: " + report.summary() + "; at least "
                    + scaled(mode.enough()).faults() + " faults and "
                    + ReportText.count(scaled(mode.enough()).operations()) + " operations are required; repeat with "
                    + report.repeat());
            return 1;
        }
        System.out.println("passed: " + report.summary() + "; " + output().resolve("report.md"));
        return 0;
    }

    private int merge() throws IOException {
        RunReport all = null;
        for (Path each : others) {
            Path file = each.resolve("report.json");
            if (!Files.exists(file)) {
                throw new IllegalArgumentException("there is no report in " + each);
            }
            RunReport report = RunReport.parse(Files.readString(file));
            all = all == null ? report : all.and(report);
        }
        write(all);
        return ended(all);
    }

    private int runListeners() throws IOException {
        long ofSeed = firstSeed();
        int count = faults != null ? faults.intValue() : LISTENER_FAULTS;
        int target = rate != null ? rate : ListenerRun.DEFAULT_RATE;
        System.out.println("faults/run --listeners --faults " + count + " --rate " + target + " --seed " + ofSeed);
        ListenerRun.Result result = ListenerRun.run(
                new ListenerRun.Settings(ofSeed, ListenerFault.plan(count), Long.MAX_VALUE, target, List.of()),
                output());
        if (!result.failure().isEmpty()) {
            System.out.println("FAILED: " + result.failure() + "; logs and data in " + output());
            return 1;
        }
        boolean isEnough = result.rate() >= MIN_RATE_SHARE * target;
        System.out.println((isEnough ? "passed" : "INCOMPLETE") + ": no event was lost or repeated in "
                + result.faults() + " faults and " + ReportText.count(result.puts()) + " puts, at " + result.rate()
                + " of " + target + " puts a second");
        return isEnough ? 0 : 1;
    }

    private int runCanaries() throws IOException {
        long ofSeed = firstSeed();
        long limit = seconds != null ? seconds : isControl ? CONTROL_SECONDS : CANARY_SECONDS;
        CanaryRun.Outcome expected = isControl ? CanaryRun.Outcome.NOTHING_FOUND : CanaryRun.Outcome.CAUGHT;
        String row = "%-20s %-14s %8s %10s %7s%n";
        StringBuilder table = new StringBuilder(row.formatted("canary", "result", "attempts", "operations", "seconds"));
        boolean passed = true;
        for (Canary canary : canaries) {
            String name = ReportText.lower(canary);
            System.out.println("faults/run --canary " + name + (isControl ? " --control" : "") + " --seed " + ofSeed);
            CanaryRun.Result result =
                    canary.scenario().run(isControl ? Canary.NONE : canary, ofSeed, limit, output().resolve(name));
            passed &= result.outcome() == expected;
            table.append(row.formatted(
                    name,
                    ReportText.lower(result.outcome()),
                    result.attempts(),
                    ReportText.count(result.operations()),
                    result.seconds()));
        }
        System.out.printf("%n%s%n%s; logs and evidence in %s%n", table, passed ? "passed" : "FAILED", output());
        return passed ? 0 : 1;
    }
}
