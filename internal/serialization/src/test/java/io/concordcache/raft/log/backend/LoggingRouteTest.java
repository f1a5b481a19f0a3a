package io.concordcache.raft.log.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All modules log through SLF4J if it has a provider, and otherwise through the JDK. */
class LoggingRouteTest {
    private static final Pattern OWN_LOGGER = Pattern.compile("\\b(System|LoggerFactory|Logger)\\s*\\.getLogger\\(");

    /** Programs that configure their own logging. */
    private static final Set<String> PROGRAMS = Set.of("benchmarks", "examples", "faults", "server");

    @Test
    void onlyThePackageLogCreatesLoggers() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(Path.of("..", ".."), 2)) {
            for (Path module : modules.toList()) {
                Path main = module.resolve("src/main/java");
                if (Files.isDirectory(main)
                        && !PROGRAMS.contains(module.getName(2).toString())) {
                    try (Stream<Path> files = Files.walk(main)) {
                        files.filter(Files::isRegularFile)
                                .filter(file -> !file.startsWith(main.resolve("io/concordcache/raft/log")))
                                .forEach(sources::add);
                    }
                }
            }
        }
        assertThat(sources).anyMatch(file -> file.endsWith("CacheTransaction.java"));
        List<Path> offenders = new ArrayList<>();
        for (Path source : sources) {
            // GrpcService only limits the rate of one of gRPC's loggers.
            if (OWN_LOGGER.matcher(Files.readString(source)).find() && !source.endsWith("GrpcService.java")) {
                offenders.add(source);
            }
        }
        assertThat(offenders)
                .as("use Log, or SystemLoggers where SLF4J is optional")
                .isEmpty();
    }

    @Test
    void aProviderOfSlf4jGetsTheFormattedMessage() {
        System.Logger logger = SystemLoggers.of(LoggingRouteTest.class);
        assertThat(logger).isInstanceOf(Slf4jSystemLogger.class);
        try (LogLines log = new LogLines(logger.getName())) {
            logger.log(System.Logger.Level.INFO, "cache ''{0}''", "{}");
            logger.log(System.Logger.Level.WARNING, "it's {0}");
            logger.log(System.Logger.Level.ERROR, "key {}", new IllegalStateException());
            logger.log(System.Logger.Level.DEBUG, "hidden");
            assertThat(log.all()).containsExactly("cache '{}'", "it's {0}", "key {}");
        }
    }

    @Test
    void withoutSlf4jTheJdkLogs() throws Exception {
        URL classes = SystemLoggers.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader alone = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader());
                LogLines log = new LogLines(LoggingRouteTest.class.getName())) {
            System.Logger logger = (System.Logger) alone.loadClass(SystemLoggers.class.getName())
                    .getMethod("of", Class.class)
                    .invoke(null, LoggingRouteTest.class);
            logger.log(System.Logger.Level.WARNING, "visible");
            assertThat(log.all()).containsExactly("visible");
        }
    }
}
