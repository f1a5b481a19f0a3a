package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.GcLog;
import io.concordcache.benchmarks.member.MemberMain;
import io.concordcache.benchmarks.member.NodeAssignment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A member process that executes one command at a time. It exits with the driver, even if the driver crashes. */
public final class NodeProcess implements AutoCloseable {
    private static final String OK = "ok ";

    private final String name;
    private final Path errors;
    private final Process process;
    private final PrintWriter to;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    NodeProcess(String name, Launch launch, NodeAssignment seat) throws IOException {
        this(name, command(launch, seat), seat.directory().resolve("errors.log"));
    }

    /** Starts any program that prefixes its responses with "ok", and exits at the end of its input. */
    public NodeProcess(String name, List<String> command, Path errors) throws IOException {
        this.name = name;
        this.errors = errors;
        process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        to = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::read);
        reader.setDaemon(true);
        reader.start();
    }

    private static List<String> command(Launch launch, NodeAssignment seat) {
        List<String> command = new ArrayList<>(launch.cores().command(seat.number()));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + launch.heap(),
                "-XX:+UseG1GC",
                "-Xlog:disable",
                "-Xlog:all=error:stderr",
                "-Xlog:gc:file=" + seat.directory().resolve(GcLog.FILE)));
        command.addAll(launch.jvmArguments());
        command.addAll(List.of("-cp", launch.classPath(), MemberMain.class.getName(), launch.subject()));
        command.addAll(seat.toArguments());
        return command;
    }

    /** The JVM configuration of a member. */
    record Launch(String subject, String classPath, List<String> jvmArguments, String heap, CpuAffinity cores) {}

    private void read() {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.add(line);
            }
        } catch (IOException e) {
            // the process has exited
        }
        answers.add("ended");
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the CPU time of all threads, including those that have exited. */
    public long cpuNanos() {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new IllegalStateException(name + " has exited"))
                .toNanos();
    }

    void send(String command) {
        to.println(command);
    }

    /** Waits for the next response and returns it without the "ok" prefix. */
    public String awaitResponse(Duration timeout) throws BenchmarkFailedException, InterruptedException {
        String line = answers.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (line == null) {
            throw new BenchmarkFailedException(name + " did not answer within " + timeout.toSeconds() + " s");
        }
        if (!line.startsWith(OK)) {
            throw new BenchmarkFailedException(
                    name + " " + line + (line.startsWith("ended") ? ": " + lastError() : ""));
        }
        return line.substring(OK.length());
    }

    public String ask(String command, Duration timeout) throws BenchmarkFailedException, InterruptedException {
        send(command);
        return awaitResponse(timeout);
    }

    private String lastError() {
        try {
            List<String> lines = Files.readAllLines(errors);
            return lines.isEmpty() ? "no error output" : lines.get(lines.size() - 1);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Sends {@code SIGTERM}, and waits for the graceful shutdown. */
    public void terminate(Duration timeout) throws BenchmarkFailedException, InterruptedException {
        process.toHandle().destroy(); // Process.destroy would also close the input, at which a member halts
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new BenchmarkFailedException(name + " did not exit within " + timeout.toSeconds() + " s");
        }
    }

    /** Waits briefly for the process to exit, then kills it. */
    @Override
    public void close() {
        to.close();
        awaitEnd();
        kill();
    }

    private void awaitEnd() {
        try {
            process.waitFor(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Kills the process and its descendants. */
    public void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        awaitEnd();
    }
}
