package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.stress.FaultyStore.Canary;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.cluster.Network;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the applications and their shared database, each in its own process and network namespace. The applications are
 * the members of the cache cluster, except the last, which is a client. Those with even numbers await no unlock,
 * and the second has the older version of the {@link KeyWorker}.
 * With {@link Workload#WITH_LEASE}, the first two members are servers. The workloads with one server or none have only the
 * last two applications. Closing stops all processes and keeps their logs.
 */
final class StressCluster implements AutoCloseable {
    static final int ROWS = 8;

    private static final int MEMBERS = 3;
    private static final int COUNT = 4;
    private static final int THREADS = 3;
    private static final int DATABASE_HOST = COUNT + 1;
    /** A process on the database's host. */
    private static final int REPLICA = DATABASE_HOST + 1;
    /** The cache server of {@link Workload#WITHOUT_DISK}, on the same host. */
    private static final int SERVER = REPLICA + 1;
    /** The process that runs beside the database: first the schema setup, then the outside writer. */
    private static final int OUTSIDE = 0;

    /** A restarting process competes with all worker threads of the others, so on two cores it can take minutes. */
    private static final long START_SECONDS = 900;

    private static final long EXIT_TIMEOUT_SECONDS = 30;
    private static final int LONGEST_STOP_MILLIS = 2_500;
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** A temporary fault of one application. */
    enum Fault {
        KILL,
        /** Crashes with an early lock in flight. */
        DIE_LOCK_SENT,
        /** Crashes while holding soft locks, before the commit. */
        DIE_LOCKED,
        /** Crashes after the commit, before releasing its soft locks. */
        DIE_COMMITTED,
        /** Crashes with an unlock in flight. */
        DIE_UNLOCK_SENT,
        STOP,
        CUT,
        /** Drops its outgoing packets to the other applications. */
        CUT_OUT,
        /** Drops its incoming packets from the other applications. */
        CUT_IN,
        /** Shifts its wall clock permanently. */
        CLOCK,
        /** Calls to the store fail, lose their response, or are delayed. */
        FAILING
    }

    /** How PostgreSQL continues after a time in which no application could poll for SQL changes. */
    enum DatabaseFault {
        /** It keeps running. */
        BLOCKED_POLLS,
        CLEAN_RESTART,
        /** It exits without a checkpoint. Recovery empties unlogged tables, and so loses the pending changes. */
        CRASH,
        /** One of its processes is killed. It recovers as from a crash, but keeps its start time. */
        KILLED_PROCESS
    }

    /** Whether the applications verify their hits. The first verifies only half, so that its sessions mix both kinds. */
    enum Verification {
        OFF,
        ON,
        /** Each application also runs a {@link BatchWorker}. */
        WITH_BATCHES;

        private static final String PROPERTY = "stress.verification";

        static Verification ofThisProcess() {
            return valueOf(System.getProperty(PROPERTY, OFF.name()));
        }

        private String option() {
            return "-D" + PROPERTY + "=" + name();
        }

        private String share(int application) {
            return this == OFF ? "off" : application == 1 ? "50%" : "100%";
        }
    }

    record Setup(Database database, Workload workload, Canary canary, Verification verification, String urlOptions) {
        Setup(Database database, Workload workload, Canary canary, Verification verification) {
            this(database, workload, canary, verification, "");
        }

        Setup(Database database, Workload workload, Canary canary) {
            this(database, workload, canary, Verification.OFF);
        }
    }

    /** Recorded reads, and lookups of entities, collections and query results in the cache. */
    record Usage(long reads, long hits, long misses) {}

    private record Running(Process process, PrintWriter to) {
        void end() throws InterruptedException {
            to.close();
            if (!process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.toHandle().destroyForcibly();
                process.waitFor();
            }
        }
    }

    private final Database database;
    private final String urlOptions;
    private final Path directory;
    private final Path databaseDirectory;
    private final Workload workload;
    private final Path logs;
    private final Canary canary;
    private final Verification verification;
    private final Random random;
    private final Path agent;
    private final Network network = new Network(DATABASE_HOST);
    private final Map<Integer, Running> running = new TreeMap<>();
    private final Map<Fault, Integer> faults = new TreeMap<>();
    /** The largest clock offset so far. The replicated clock follows the fastest clock and never goes back. */
    private long mostAheadMillis;

    private Usage usage = new Usage(0, 0, 0);

    StressCluster(Setup setup, Path directory, Path databaseDirectory, Random random) throws Exception {
        this.database = setup.database;
        this.urlOptions = setup.urlOptions;
        this.workload = setup.workload;
        this.canary = setup.canary;
        this.verification = setup.verification;
        this.directory = directory;
        this.databaseDirectory = databaseDirectory;
        this.logs = emptyLogDirectory(database + "-" + workload + "-" + canary
                + (verification == Verification.OFF ? "" : "-VERIFIED") + urlOptions.replaceAll("(%..|\\W)+", "-"));
        this.random = random;
        this.agent = Skew.agent(Skew.class, directory);
        try {
            start(DATABASE_HOST, database.command(host(DATABASE_HOST), databaseDirectory));
            assertThat(awaitUp(DATABASE_HOST)).isEqualTo("up");
            if (isUnprivileged()) {
                prepare("owner", database.name(), host(DATABASE_HOST));
            }
            prepare("tables", url(), String.valueOf(ROWS));
            if (workload == Workload.WITH_REPLICA) {
                start(
                        REPLICA,
                        database.replicaCommand(
                                host(DATABASE_HOST), databaseDirectory.resolve("replica"), Workload.REPLICA_LAG));
                assertThat(awaitUp(REPLICA)).isEqualTo("up");
            }
            if (workload == Workload.WITHOUT_DISK) {
                startServer();
            }
            if (workload == Workload.WITH_SQL) {
                start(
                        OUTSIDE,
                        java(
                                List.of(),
                                "outside",
                                url(),
                                notes(OUTSIDE).toString(),
                                String.valueOf(ROWS),
                                String.valueOf(random.nextLong())));
            }
            for (int i : nodes()) {
                startNode(i, 0);
            }
            for (int i : nodes()) {
                assertThat(awaitUp(i)).startsWith("up ");
            }
        } catch (Exception | Error e) {
            close();
            throw e;
        }
    }

    private void prepare(String... arguments) throws IOException, InterruptedException {
        start(OUTSIDE, java(List.of(workload.option(), verification.option()), arguments));
        assertThat(awaitUp(OUTSIDE)).as("see %s", errors(OUTSIDE)).isEqualTo("up");
        running.remove(OUTSIDE).end();
    }

    private static Path emptyLogDirectory(String name) throws IOException {
        Path logs = Files.createDirectories(Path.of("target", "stress", name).toAbsolutePath());
        try (Stream<Path> old = Files.list(logs)) {
            for (Path each : old.toList()) {
                Files.delete(each);
            }
        }
        return logs;
    }

    static List<String> java(List<String> options, String... arguments) {
        List<String> command = Jvm.command("-Xmx256m", "-XX:+UseSerialGC");
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), StressMain.class.getName()));
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    private String host(int number) {
        return network.member(number).host();
    }

    private boolean isUnprivileged() {
        return workload != Workload.WITH_SQL;
    }

    private String url() {
        String host = host(DATABASE_HOST);
        return isUnprivileged() ? database.url(host, DatabaseServer.USER, DatabaseServer.USER) : database.url(host);
    }

    private void start(int number, List<String> command) throws IOException {
        List<String> there =
                new ArrayList<>(network.in(number == OUTSIDE || number > DATABASE_HOST ? DATABASE_HOST : number));
        there.addAll(command);
        Process process = new ProcessBuilder(there)
                .redirectError(ProcessBuilder.Redirect.appendTo(errors(number).toFile()))
                .start();
        running.put(number, new Running(process, new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true)));
    }

    private Path errors(int number) {
        return logs.resolve("errors-" + number);
    }

    private void startServer() throws IOException {
        String address = network.member(DATABASE_HOST).address();
        start(
                SERVER,
                java(List.of(), "server", "concord:local?plaintext=allowed&members=" + address + "&member=" + address));
        assertThat(awaitUp(SERVER)).as("see %s", errors(SERVER)).startsWith("up ");
    }

    /** Kills the server during a burst of writes, and starts an empty one. */
    void restartServer() throws IOException, InterruptedException {
        await().until(Workload::isBurst);
        runFor(random.nextInt(500), Map.of());
        process(SERVER).toHandle().destroyForcibly();
        running.remove(SERVER).end();
        startServer();
    }

    private String storeUri(int number) {
        if (workload == Workload.WITHOUT_DISK) {
            return "concord://" + network.member(DATABASE_HOST).address() + "?operation-timeout=2s";
        }
        if (workload == Workload.NO_SERVER) {
            return "concord:local";
        }
        if (workload.hasOneServer()) {
            String server = network.member(1).address();
            String disk =
                    workload == Workload.ONE_SERVER ? "&durability=fsync&directory=" + directory.resolve("server") : "";
            return servers().contains(number)
                    ? "concord:local?plaintext=allowed&members=" + server + "&member=" + server + disk
                    : "concord://" + server + "?operation-timeout=2s&start-without-servers=true";
        }
        String members = IntStream.rangeClosed(1, MEMBERS)
                .mapToObj(network::member)
                .map(Member::address)
                .collect(Collectors.joining(","));
        return number > MEMBERS
                ? "concord://" + members + "?operation-timeout=2s"
                : "concord:local?operation-timeout=2s&plaintext=allowed&members=" + members + "&member="
                        + network.member(number).address() + "&durability=disk&directory="
                        + directory.resolve("member-" + number);
    }

    private void startNode(int number, long aheadMillis) throws IOException {
        if (servers().contains(number)) {
            start(number, java(List.of("-javaagent:" + agent + "=" + aheadMillis), "server", storeUri(number)));
            return;
        }
        start(
                number,
                java(
                        List.of(
                                "-javaagent:" + agent + "=" + aheadMillis,
                                workload.option(),
                                verification.option(),
                                "-D" + VerifiedHits.SETTING + "=" + verification.share(number),
                                "-D" + KeyWorker.OLDER_VERSION + "=" + (number == 2),
                                "-Dhibernate.cache.concord.await-unlock=" + (number % 2 != 0)),
                        "application",
                        storeUri(number),
                        url() + urlOptions,
                        notes(number).toString(),
                        String.valueOf(ROWS),
                        canary.toString(),
                        String.valueOf(random.nextLong()),
                        String.valueOf(THREADS),
                        String.valueOf(workload.pauseNanos())));
    }

    /** Returns the members that run no application. */
    List<Integer> servers() {
        if (workload.hasOneServer()) {
            return List.of(1);
        }
        return workload == Workload.WITH_LEASE ? List.of(1, 2) : List.of();
    }

    List<Integer> applications() {
        int first = workload.hasLease() || workload == Workload.NO_SERVER ? COUNT - 1 : 1;
        return IntStream.rangeClosed(first, COUNT).boxed().toList();
    }

    private List<Integer> nodes() {
        return Stream.concat(servers().stream(), applications().stream()).toList();
    }

    /** Waits until the client knows a leader. */
    int leader() {
        String answer = ask(COUNT, "leader");
        return IntStream.rangeClosed(1, MEMBERS)
                .filter(number -> answer.contains(network.member(number).address()))
                .findFirst()
                .orElseThrow();
    }

    private Path notes(int number) {
        return logs.resolve("notes-" + number);
    }

    private Process process(int number) {
        return Objects.requireNonNull(running.get(number)).process;
    }

    private String awaitUp(int number) {
        BufferedReader from = process(number).inputReader(StandardCharsets.UTF_8);
        return CompletableFuture.supplyAsync(() -> from.lines()
                        .filter(line -> line.startsWith("up"))
                        .findFirst()
                        .orElse("the process exited"))
                .orTimeout(START_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /**
     * Returns a clock offset. Half of the offsets slightly exceed all earlier ones, so that the replicated clock keeps
     * jumping.
     */
    private long randomClockOffset() {
        long ahead = random.nextBoolean()
                ? random.nextLong(-HOUR_MILLIS, HOUR_MILLIS)
                : mostAheadMillis + random.nextInt(30_000);
        mostAheadMillis = Math.max(mostAheadMillis, ahead);
        return ahead;
    }

    void send(int number, String command) {
        Objects.requireNonNull(running.get(number)).to.println(command);
    }

    String ask(int number, String command) {
        send(number, command);
        String answer = awaitUp(number);
        assertThat(answer)
                .as("the answer to '%s'; see %s", command, errors(number))
                .startsWith("up");
        return answer;
    }

    /** Waits until each application has another cache hit. The totals omit what a killed one did since the previous call. */
    Usage awaitHits() {
        for (int i : applications()) {
            String[] words = ask(i, "report").split(" ");
            usage = new Usage(
                    usage.reads + Long.parseLong(words[1]),
                    usage.hits + Long.parseLong(words[2]),
                    usage.misses + Long.parseLong(words[3]));
        }
        return usage;
    }

    /** Lets SQL changes accumulate beyond the bound, injects the fault, and waits until the outside writer commits again. */
    void injectDatabaseFault(DatabaseFault fault) throws Exception {
        send(OUTSIDE, "block");
        ask(OUTSIDE, "commit");
        runFor(workload.maxStaleness().toMillis() + random.nextInt(LONGEST_STOP_MILLIS), Map.of());
        switch (fault) {
            case BLOCKED_POLLS -> {}
            case CLEAN_RESTART -> ask(DATABASE_HOST, "INT");
            case CRASH -> ask(DATABASE_HOST, "QUIT");
            case KILLED_PROCESS -> killDatabaseProcess();
        }
        send(OUTSIDE, "unblock");
        ask(OUTSIDE, "commit");
    }

    private void killDatabaseProcess() throws Exception {
        String server = Files.readAllLines(databaseDirectory.resolve("data/postmaster.pid"))
                .get(0);
        ProcessHandle child = ProcessHandle.of(Long.parseLong(server))
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow();
        child.destroyForcibly();
        child.onExit().get(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Injects faults into one or two applications for a few seconds, then heals or restarts them. */
    void injectFaults() throws Exception {
        Map<Integer, Fault> now = new TreeMap<>();
        for (int i = random.nextInt(3) == 0 ? 2 : 1; i > 0; i--) {
            now.put(1 + random.nextInt(COUNT), Fault.values()[random.nextInt(Fault.values().length)]);
        }
        inject(now);
    }

    /** Like {@link #injectFaults}, with the given fault in one application. */
    void injectFault(Fault fault) throws Exception {
        inject(Map.of(1 + random.nextInt(COUNT), fault));
    }

    /** Injects the fault into an application as soon as it relies on a standing lock. */
    void injectIntoHolder(Fault fault, int number) throws Exception {
        awaitStandingCommit(number);
        inject(Map.of(number, fault));
    }

    void awaitStandingCommit(int number) {
        ask(number, "await " + Kind.STANDING_COMMIT);
    }

    private void inject(Map<Integer, Fault> now) throws Exception {
        for (Map.Entry<Integer, Fault> each : now.entrySet()) {
            faults.merge(each.getValue(), 1, Integer::sum);
            begin(each.getValue(), each.getKey());
        }
        runFor(500 + random.nextInt(LONGEST_STOP_MILLIS - 500), now);
        for (Map.Entry<Integer, Fault> each : now.entrySet()) {
            end(each.getValue(), each.getKey());
        }
        // Restart only after all links are healed.
        for (Map.Entry<Integer, Fault> each : now.entrySet()) {
            if (!process(each.getKey()).isAlive()) {
                restart(each.getKey());
            }
        }
    }

    void begin(Fault fault, int number) throws Exception {
        switch (fault) {
            case KILL -> process(number).toHandle().destroyForcibly();
            case DIE_LOCK_SENT -> send(number, "die " + WriteAttempt.Point.LOCK_SENT);
            case DIE_LOCKED -> send(number, "die " + WriteAttempt.Point.LOCKED);
            case DIE_COMMITTED -> send(number, "die " + WriteAttempt.Point.COMMITTED);
            case DIE_UNLOCK_SENT -> send(number, "die " + WriteAttempt.Point.UNLOCK_SENT);
            case STOP -> signal(number, "STOP");
            case CUT, CUT_OUT, CUT_IN -> cut(fault, number, true);
            case CLOCK -> send(number, "clock " + randomClockOffset());
            case FAILING -> send(number, "failing 200");
        }
    }

    void end(Fault fault, int number) throws Exception {
        switch (fault) {
            case KILL, DIE_LOCK_SENT, DIE_LOCKED, DIE_COMMITTED, DIE_UNLOCK_SENT ->
                assertThat(process(number).waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                        .as("application " + number + " ends: " + fault)
                        .isTrue();
            case STOP -> signal(number, "CONT");
            case CUT, CUT_OUT, CUT_IN -> cut(fault, number, false);
            case CLOCK -> {}
            case FAILING -> send(number, "failing 0");
        }
    }

    private void signal(int number, String signal) throws Exception {
        new ProcessBuilder("kill", "-" + signal, String.valueOf(process(number).pid()))
                .start()
                .waitFor();
    }

    /** Starts or heals a partition. The database stays reachable. */
    private void cut(Fault fault, int number, boolean begins) {
        for (int other = 1; other <= COUNT; other++) {
            if (other != number && fault != Fault.CUT_IN) {
                link(number, other, begins);
            }
            if (other != number && fault != Fault.CUT_OUT) {
                link(other, number, begins);
            }
        }
    }

    private void link(int from, int to, boolean cut) {
        if (cut) {
            network.cut(from, to);
        } else {
            network.heal(from, to);
        }
    }

    /** Shuts an application down gracefully, and waits for its exit. */
    void shutDown(int number) throws InterruptedException {
        send(number, "shut down");
        assertThat(process(number).waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .as("application %d shuts down", number)
                .isTrue();
        assertThat(process(number).exitValue()).as("see %s", errors(number)).isZero();
    }

    void restart(int number) throws Exception {
        long ahead = randomClockOffset();
        startNode(number, ahead);
        String up = awaitUp(number);
        assertThat(up).as(Files.readString(errors(number))).startsWith("up ");
        assertThat(Long.parseLong(up.substring(3)) - System.currentTimeMillis())
                .as("its clock")
                .isBetween(ahead - TimeUnit.MINUTES.toMillis(1), ahead + TimeUnit.MINUTES.toMillis(1));
    }

    /** Lets the processes run for the given time, and fails if one exits that is not in {@code except}. */
    void runFor(long millis, Map<Integer, Fault> except) throws InterruptedException, IOException {
        CompletableFuture<?>[] ends = running.entrySet().stream()
                .filter(each -> !except.containsKey(each.getKey()))
                .map(each -> each.getValue().process.onExit().thenAccept(ended -> {
                    throw new IllegalStateException("process " + each.getKey() + " ended");
                }))
                .toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.anyOf(ends).get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // expected: no process exited
        } catch (ExecutionException e) {
            throw new AssertionError("see its errors in " + logs, e);
        }
    }

    /** Returns the invalid reads so far. The applications are suspended during the check. */
    List<String> invalidReads() throws Exception {
        for (int i : nodes()) {
            signal(i, "STOP");
        }
        List<String> wrong = HistoryChecker.findViolations(this::notes, ROWS, workload.maxStaleness());
        for (int i : nodes()) {
            signal(i, "CONT");
        }
        return wrong;
    }

    Map<Fault, Integer> faults() {
        return faults;
    }

    /** Returns the observations of all processes. Call it when they are stopped. */
    Stream<Observation> notes() {
        int first = workload == Workload.WITH_SQL ? OUTSIDE : applications().get(0);
        return IntStream.rangeClosed(first, COUNT).boxed().map(this::notes).flatMap(ObservationLog::read);
    }

    /** Returns the observations of one application, and the others' changes of rows as if plain SQL had made them. */
    Stream<Observation> notesSeenBy(int application) {
        Stream<Observation> others = applications().stream()
                .filter(number -> number != application)
                .map(this::notes)
                .flatMap(ObservationLog::read)
                .filter(each -> each.what() == Kind.BEGUN || each.what() == Kind.COMMITTED)
                .map(each -> each.what() == Kind.BEGUN
                        ? new Observation(Kind.BEGUN_OUTSIDE, each.row(), each.from(), each.to(), each.words())
                        : each);
        return Stream.concat(ObservationLog.read(notes(application)), others);
    }

    Map<String, VerifiedHits> verifiedHits() {
        try (Stream<Observation> all = notes()) {
            return VerificationLog.sumByRole(all);
        }
    }

    Map<Kind, Long> counts() {
        Map<Kind, Long> counts = new TreeMap<>();
        try (Stream<Observation> all = notes()) {
            all.forEach(each -> counts.merge(each.what(), 1L, Long::sum));
        }
        return counts;
    }

    /** Stops the applications before the database, so that they exit cleanly. */
    @Override
    public void close() throws InterruptedException {
        for (Running each : running.values()) {
            each.end();
        }
        running.clear();
        network.close();
    }
}
