package io.concordcache.jcache.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.fuzz.SampleSize;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks an application's log output in real processes, each with a different logging library. */
@Tag("slow")
class LogLinesIT {
    private static final int MOST = 5;
    private static final String LEADERLESS = "No leader for";
    private static final Pattern LEVEL = Pattern.compile("\\b(INFO|WARN|WARNING|ERROR|SEVERE)\\b");
    /** The first of the two lines that the JDK writes per record. */
    private static final Pattern HEAD =
            Pattern.compile("[A-Z][a-z]{2} \\d.* (AM|PM) (io\\.concordcache|concord\\.audit).*");

    @TempDir
    Path directory;

    /** A logging library; its jars are in a folder of the same name. */
    enum Library {
        JDK("java.util.logging.config.file", "org.apache.ratis.level=INFO", """
                handlers=java.util.logging.ConsoleHandler
                """),
        SIMPLE("org.slf4j.simpleLogger.log.org.apache.ratis", "info", null),
        LOGBACK("logback.configurationFile", "<logger name='org.apache' level='INFO'/>", """
                <configuration>
                  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%level %logger %msg%n</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="console"/></root>
                  <!-- more -->
                </configuration>
                """),
        LOG4J("log4j2.configurationFile", "<Logger name='org.apache.ratis.server' level='INFO'/>", """
                <Configuration>
                  <Appenders><Console name="console"><PatternLayout pattern="%level %logger %msg%n"/></Console></Appenders>
                  <Loggers>
                    <Root level="INFO"><AppenderRef ref="console"/></Root>
                    <!-- more -->
                  </Loggers>
                </Configuration>
                """);

        private final String property;
        private final String engineAtInfo;
        /** Null if the property is the setting itself. */
        private final String file;

        Library(String property, String engineAtInfo, String file) {
            this.property = property;
            this.engineAtInfo = engineAtInfo;
            this.file = file;
        }

        /** Returns the JVM options for logging at INFO, optionally with a separate level for Ratis. */
        List<String> options(Path directory, boolean engineToo) throws IOException {
            if (file == null) {
                return engineToo ? List.of("-D" + property + "=" + engineAtInfo) : List.of();
            }
            String written = !engineToo
                    ? file
                    : file.contains("<!-- more -->")
                            ? file.replace("<!-- more -->", engineAtInfo)
                            : file + engineAtInfo + "\n";
            Path to = directory.resolve("logging" + (written.startsWith("<") ? ".xml" : ".properties"));
            return List.of("-D" + property + "=" + Files.writeString(to, written));
        }

        /** Returns the test class path with its logging library replaced by this one. */
        String classPath() throws IOException {
            Path folder = Path.of("target", "logging", name().toLowerCase(Locale.ROOT));
            Stream<String> own = Arrays.stream(
                            System.getProperty("java.class.path").split(File.pathSeparator))
                    .filter(entry -> !entry.contains("slf4j-jdk14"));
            try (Stream<Path> jars = Files.list(folder)) {
                return Stream.concat(jars.map(Path::toString), own).collect(Collectors.joining(File.pathSeparator));
            }
        }
    }

    private Process start(Library library, boolean engineToo, String... arguments) throws IOException {
        List<String> command = Jvm.command("-Xmx256m");
        command.addAll(library.options(directory, engineToo));
        command.addAll(List.of("-cp", library.classPath(), LoggedApplication.class.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Returns the output of each phase. */
    private Map<String, List<String>> run(Library library, String... arguments) throws Exception {
        Map<String, List<String>> parts = new HashMap<>();
        Process application = start(library, false, arguments);
        try (BufferedReader output = application.inputReader(StandardCharsets.UTF_8)) {
            List<String> part = new ArrayList<>();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(LoggedApplication.PART)) {
                    part = new ArrayList<>();
                    parts.put(line.substring(LoggedApplication.PART.length()), part);
                } else {
                    part.add(line);
                }
                if (line.contains(LEADERLESS)) {
                    application
                            .outputWriter(StandardCharsets.UTF_8)
                            .append('\n')
                            .flush();
                }
            }
        }
        assertThat(application.waitFor(10, TimeUnit.SECONDS)).isTrue();
        assertThat(application.exitValue()).as("%s", parts).isZero();
        return parts;
    }

    @ParameterizedTest
    @EnumSource
    void singleNodesLogOnlyTheirIdentity(Library library) throws Exception {
        Map<String, List<String>> parts = run(library);
        check(parts.get("alone"), 1);
        check(parts.get("two"), 2);
        assertThat(parts.get("alone"))
                .anyMatch(line ->
                        line.matches(".*Concord started in [0-9.]+ s: cluster 'concord', single node; .* are lost .*"));
    }

    static List<Library> librariesForClusters() {
        return SampleSize.select(new Library[] {Library.JDK, Library.LOGBACK});
    }

    @ParameterizedTest
    @MethodSource("librariesForClusters")
    @Tag("sampled")
    void membersAndClientsLogTheirIdentityAndLeaderLoss(Library library) throws Exception {
        Map<String, List<String>> parts = run(library, directory.toString());
        check(parts.get("first start of a cluster"), 4);
        check(parts.get("second start of a cluster"), 4);
        assertThat(parts.get("second start of a cluster"))
                .anyMatch(line -> line.matches(".*Concord started in .*: member .*; members .* leads; data in .*"))
                .anyMatch(line -> line.contains("a client of cluster 'concord'"));
        assertThat(parts.get("the others are gone")).anyMatch(line -> line.contains(LEADERLESS));
    }

    private static void check(List<String> lines, int stores) {
        List<String> written =
                lines.stream().filter(line -> !HEAD.matcher(line).matches()).toList();
        assertThat(written)
                .as("all that was written")
                .allSatisfy(line -> assertThat(LEVEL.matcher(line).results().map(level -> level.group()))
                        .containsExactly("INFO"))
                .hasSizeBetween(stores, MOST * stores);
    }

    static List<Library> librariesForLevels() {
        return SampleSize.select(Library.values());
    }

    @ParameterizedTest
    @MethodSource("librariesForLevels")
    @Tag("sampled")
    void aLevelThatTheApplicationSetsForRatisWins(Library library) throws Exception {
        Process application = start(library, true);
        List<String> lines;
        try (BufferedReader output = application.inputReader(StandardCharsets.UTF_8)) {
            lines = output.lines().toList();
        }
        assertThat(application.waitFor(10, TimeUnit.SECONDS)).isTrue();
        assertThat(lines).anyMatch(line -> line.contains("Starting Apache Ratis Server"));
    }
}
