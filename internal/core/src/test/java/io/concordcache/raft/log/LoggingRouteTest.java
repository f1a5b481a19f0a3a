package io.concordcache.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A message that bypasses SLF4J would be missing from the application's log. */
class LoggingRouteTest {
    private static final Pattern JDK_LOGGER = Pattern.compile("\\b(System|Logger)\\s*\\.getLogger\\(");

    /** Programs that configure their own logging. */
    private static final Set<String> PROGRAMS = Set.of("benchmarks", "examples", "faults", "server");

    /** Classes that only configure the JDK loggers of Ratis and gRPC. */
    private static final Set<String> CONFIGURERS = Set.of("GrpcService.java", "LogLevelAdapter.java");

    @Test
    void everyLibraryModuleLogsThroughSlf4j() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(Path.of("..", ".."), 2)) {
            for (Path module : modules.toList()) {
                Path main = module.resolve("src/main/java");
                if (Files.isDirectory(main)
                        && !PROGRAMS.contains(module.getName(2).toString())) {
                    try (Stream<Path> files = Files.walk(main)) {
                        files.filter(Files::isRegularFile).forEach(sources::add);
                    }
                }
            }
        }
        assertThat(sources).anyMatch(file -> file.endsWith("CacheTransaction.java"));
        List<Path> offenders = new ArrayList<>();
        for (Path source : sources) {
            if (JDK_LOGGER.matcher(Files.readString(source)).find()
                    && !CONFIGURERS.contains(source.getFileName().toString())) {
                offenders.add(source);
            }
        }
        assertThat(offenders).as("use LoggerFactory.getLogger").isEmpty();
    }
}
