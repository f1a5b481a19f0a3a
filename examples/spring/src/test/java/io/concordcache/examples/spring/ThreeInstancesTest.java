package io.concordcache.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example as three executable jars on one database: each is a member, and no other server is needed. */
@Tag("slow")
class ThreeInstancesTest {
    private static final Pattern SERVING = Pattern.compile("serving (http://127.0.0.1:\\d+)/.*");
    private static final Pattern HITS =
            Pattern.compile("concord_cache_gets_total\\{cache=\"quotes\".*result=\"hit\".*} ([0-9.]+)");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

    /** One process. */
    private record Instance(Process process, Path errors, CompletableFuture<String> address) {
        static Instance start(Path jar, Path errors, String... properties) throws IOException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "-jar",
                    jar.toString(),
                    "--serve"));
            command.addAll(Arrays.asList(properties));
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
            // As arguments: the launcher reports the variable on standard error, which must stay empty.
            String tuning = builder.environment().remove("JDK_JAVA_OPTIONS");
            if (tuning != null && !tuning.isBlank()) {
                builder.command().addAll(1, List.of(tuning.split(" ")));
            }
            Process process = builder.start();
            CompletableFuture<String> address = new CompletableFuture<>();
            Thread reader = new Thread(() -> read(process, address));
            reader.setDaemon(true);
            reader.start();
            return new Instance(process, errors, address);
        }

        /** Keeps draining the output, so that the process does not block on a full pipe. */
        private static void read(Process process, CompletableFuture<String> address) {
            StringBuilder all = new StringBuilder();
            try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = out.readLine(); line != null; line = out.readLine()) {
                    all.append(line).append('\n');
                    Matcher serving = SERVING.matcher(line);
                    if (serving.matches()) {
                        address.complete(serving.group(1));
                    }
                }
            } catch (IOException e) {
                all.append(e);
            }
            address.completeExceptionally(new AssertionError("ended before it served: " + all));
        }

        String get(String path) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(address.join() + path))
                    .timeout(Duration.ofSeconds(60))
                    .build();
            return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }

        double hits() {
            Matcher hits = HITS.matcher(get("/actuator/prometheus"));
            return hits.find() ? Double.parseDouble(hits.group(1)) : 0;
        }
    }

    @Test
    @Timeout(300)
    void cachedEntriesAreSharedAndSurviveLosingAnInstance(@TempDir Path directory) throws Exception {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:example";
        List<Instance> instances = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url)) {
            // Created before the instances start, or they would all try to create it concurrently.
            execute(database, "create table country (code varchar(255) primary key, name varchar(255))");
            execute(database, "insert into country values ('fr', 'France'), ('de', 'Germany')");
            Path jar = ExecutableJar.of(Application.class, directory);
            List<Integer> ports = FreePorts.ports(3);
            for (int port : ports) {
                instances.add(Instance.start(
                        jar,
                        directory.resolve("errors-" + port),
                        "--spring.datasource.url=" + url,
                        "--spring.datasource.username=",
                        "--concord.members=" + Members.list(ports),
                        "--concord.member=127.0.0.1:" + port,
                        "--concord.durability=disk",
                        "--concord.directory=" + directory.resolve("store-" + port)));
            }
            Instance first = instances.get(0);
            Instance second = instances.get(1);
            Instance third = instances.get(2);
            assertThat(first.get("/quotes/coffee")).isEqualTo("{\"item\":\"coffee\",\"price\":6}");
            double hits = second.hits();
            assertThat(second.get("/quotes/coffee")).isEqualTo("{\"item\":\"coffee\",\"price\":6}");
            assertThat(second.hits()).isEqualTo(hits + 1);

            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            String country;
            do { // a request does not wait until its load is cached
                execute(database, "merge into country values ('de', 'Germany')");
                assertThat(first.get("/countries/de")).isEqualTo("Germany");
                execute(database, "delete from country where code = 'de'"); // bypasses the cache
                country = second.get("/countries/de");
            } while (!country.equals("Germany") && System.nanoTime() - deadline < 0);
            assertThat(country).isEqualTo("Germany");

            assertThat(first.get("/visits")).isEqualTo("1");
            assertThat(second.get("/visits")).isEqualTo("2");

            first.process.destroyForcibly().waitFor();
            assertThat(third.get("/visits")).isEqualTo("3");
            assertThat(third.get("/countries/de")).isEqualTo("Germany");
            assertThat(third.get("/quotes/juice")).isEqualTo("{\"item\":\"juice\",\"price\":5}");
            assertThat(second.get("/actuator/health")).contains("\"concord\":{").contains("\"status\":\"UP\"}");

            third.process.destroy();
            assertThat(third.process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(third.errors)).isEmpty();
        } finally {
            for (Instance instance : instances) {
                instance.process.destroyForcibly().waitFor();
            }
            server.stop();
        }
    }

    private static void execute(Connection database, String sql) throws SQLException {
        try (var statement = database.createStatement()) {
            statement.execute(sql);
        }
    }
}
