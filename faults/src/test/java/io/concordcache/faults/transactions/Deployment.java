package io.concordcache.faults.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import io.concordcache.faults.Canary;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two shards of one server each, and two applications, numbered 0 and 1, that are their clients. Closing it kills them. */
final class Deployment implements AutoCloseable {
    /** Caches whose names end with this are partitioned. */
    static final String PARTITIONED = "partitioned";

    private static final Path HOME = Path.of(System.getProperty("faults.server", "../server/target/concord"));
    private static final long START_SECONDS = 180;
    private static final Gson JSON = new Gson();

    enum Framework {
        SPRING(SpringMain.class),
        CDI(CdiMain.class);

        private final Class<?> main;

        Framework(Class<?> main) {
            this.main = main;
        }
    }

    private final Framework framework;
    private final String databaseUrl;
    private final Path output;
    private String agent;
    private final List<Member> shards = LocalCluster.freeMembers("home", "second");
    private final List<Process> processes = new ArrayList<>();
    private final Map<Integer, Child> applications = new HashMap<>();

    /** Starts no process. */
    Deployment(Framework framework, String databaseUrl, Path output) throws IOException {
        this.framework = framework;
        this.databaseUrl = databaseUrl;
        this.output = Files.createDirectories(output);
    }

    void start(Canary canary) throws IOException {
        agent = canary.agentOption(output);
        Path settings = Files.writeString(
                output.resolve("concord.yaml"), "caches: {'*" + PARTITIONED + "': {partitioned: true}}");
        for (Member shard : shards) {
            concord(shard.name(), "server", "--members=" + shard, "--member=" + shard.name(), "--config=" + settings);
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> concord(
                                        "shards",
                                        "shards",
                                        "add",
                                        "second",
                                        shards.get(1).address(),
                                        "--servers=" + shards.get(0).address())
                                .waitFor()
                        == 0);
        startApplications(0, 1);
    }

    private Process concord(String logName, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(HOME.resolve("bin/concord").toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        output.resolve(logName + ".log").toFile()));
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("CONCORD_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("CONCORD_JAVA_OPTS", "-Xmx256m -Djava.io.tmpdir=" + output + " " + String.join(" ", Jvm.tuning()));
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    void startApplications(int... numbers) {
        List<String> command = Jvm.command(
                "-Xmx256m",
                agent,
                "-Dshop.servers=" + shards.get(0).address(),
                "-Dshop.database=" + databaseUrl,
                "-cp",
                System.getProperty("java.class.path"),
                framework.main.getName());
        for (int number : numbers) {
            applications.put(number, Child.start(command, output.resolve("application-" + number + ".log"), Map.of()));
        }
        applications.forEach(
                (number, child) -> assertThat(child.first(START_SECONDS).join())
                        .as("start of application %d, logs in %s", number, output)
                        .isEqualTo("up"));
    }

    /** Starts or resumes a call, and waits until it pauses or ends. Empty if the application does not answer. */
    Optional<Step> step(int application, Call call) {
        String answer = applications.get(application).ask(JSON.toJson(call));
        return answer.startsWith("{") ? Optional.of(JSON.fromJson(answer, Step.class)) : Optional.empty();
    }

    /** Sends SIGKILL. */
    void kill(int application) {
        applications.remove(application).kill();
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        Child.killAll(applications.values());
    }
}
