package io.concordcache.raft.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.awaitility.Awaitility;

/**
 * A child process that reads lines of {@code NUMBER COMMAND ARGUMENTS} and responds, in any order, with {@code NUMBER
 * ANSWER}. It exits when its input is closed.
 */
public final class Child {
    /** The timeout for a response or for process exit. */
    private static final long PATIENCE_SECONDS = 60;

    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Process process;
    private final PrintWriter to;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<String, CompletableFuture<String>> open = new ConcurrentHashMap<>();
    private final CompletableFuture<String> first = new CompletableFuture<>();

    private Child(Process process) {
        this.process = process;
        this.to = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        open.put("0", first);
        Thread reader = new Thread(this::read, "reader");
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts a process with additional environment variables, and appends its stderr to the log. */
    public static Child start(List<String> command, Path log, Map<String, String> environment) {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        try {
            return new Child(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs in the child: prints {@code up}, and serves commands until the input is closed. */
    public static void answer(Function<String[], String> answers) throws IOException {
        System.out.println("0 up");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ");
                threads.execute(() -> System.out.println(words[0] + " " + answers.apply(words)));
            }
        }
    }

    /** Runs in the child: reports a failed start instead of calling {@link #answer}. */
    public static void refuse(String why) {
        System.out.println("0 refused " + why.replace('\n', ' '));
    }

    private void read() {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] parts = line.split(" ", 2);
                CompletableFuture<String> asked = open.remove(parts[0]);
                if (asked != null) {
                    asked.complete(parts.length > 1 ? parts[1] : "");
                }
            }
        } catch (IOException e) {
            // the process exited
        }
        open.values().forEach(asked -> asked.complete("ended"));
    }

    /** Returns the startup result: {@code up}, {@code refused …} or {@code ended}. */
    public CompletableFuture<String> first(long seconds) {
        return first.copy().orTimeout(seconds, TimeUnit.SECONDS);
    }

    /** Sends a command. The response is {@code ended} if the process exits first. */
    public CompletableFuture<String> begin(String command) {
        String number = String.valueOf(numbers.incrementAndGet());
        CompletableFuture<String> answer = new CompletableFuture<>();
        open.put(number, answer);
        to.println(number + " " + command);
        if (!process.isAlive()) {
            answer.complete("ended");
        }
        return answer;
    }

    /** Sends a command and returns the response, or {@code late} on timeout. */
    public String ask(String command) {
        return await(begin(command), PATIENCE_SECONDS);
    }

    /**
     * As {@link #ask}, for loops. In an outage calls fail at once, and a loop without backoff would take the CPU from
     * the election that ends it.
     */
    String askWithBackoff(String command) {
        String response = ask(command);
        if (isRetryable(response)) {
            LockSupport.parkNanos(BACKOFF_NANOS);
        }
        return response;
    }

    /** Whether a response reports an unavailable store or an unknown outcome. */
    static boolean isRetryable(String response) {
        return response.startsWith("unavailable ") || response.startsWith("unknown ");
    }

    /** Returns the response, or {@code late} on timeout. */
    public static String await(CompletableFuture<String> asked, long seconds) {
        try {
            return asked.copy().orTimeout(seconds, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                return "late";
            }
            throw e;
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void signal(String signal) {
        Commands.run("kill", "-" + signal, String.valueOf(process.pid()));
    }

    /** Sends SIGSTOP, and waits until all threads have stopped. Needs Linux. */
    void pause() {
        signal("STOP");
        Awaitility.await("the pause of the process")
                .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Commands.run("ps", "-L", "-o", "state=", "-p", String.valueOf(process.pid()))
                        .lines()
                        .allMatch("T"::equals));
    }

    /** Closes the process's input and waits for its graceful exit. */
    public void end() {
        to.close();
        awaitEnd();
    }

    public void kill() {
        killAll(List.of(this));
    }

    /** Kills all processes at once and waits for them to exit. */
    public static void killAll(Collection<Child> all) {
        all.forEach(each -> each.process.toHandle().destroyForcibly());
        all.forEach(Child::awaitEnd);
    }

    private void awaitEnd() {
        process.onExit().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }
}
