package io.concordcache.server;

import io.concordcache.raft.cluster.Jvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A CDS archive of the distribution, for tests that start many servers. It saves a third of the CPU time of each start.
 * {@code bin/concord} does not use its own archive with the JVM options of tests.
 */
public final class CdsArchive {
    /** The JVM options that use the archive. A JVM for which it is missing or unsuitable starts without it. */
    public static final String OPTIONS = "-XX:SharedArchiveFile=" + build() + " -Xlog:cds=off";

    private CdsArchive() {}

    private static Path build() {
        Path lib = Path.of("target", "concord", "lib");
        try (Stream<Path> files = Files.list(lib.toRealPath())) {
            String classPath = files.map(Path::toString)
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
            Path archive = Files.createTempFile("concord-", ".jsa");
            archive.toFile().deleteOnExit();
            Process dump = new ProcessBuilder(Jvm.command(
                            "-Xmx200m",
                            "-Xshare:dump",
                            "-XX:SharedClassListFile=" + lib.resolve("classes.list"),
                            "-XX:SharedArchiveFile=" + archive,
                            "-cp",
                            classPath))
                    .redirectErrorStream(true)
                    .redirectOutput(new File("target", "cds-archive.log"))
                    .start();
            try {
                dump.onExit().orTimeout(3, TimeUnit.MINUTES).join();
            } finally {
                dump.destroyForcibly();
            }
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
