package io.concordcache.hibernate.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A million inserts, and then as many updates, commit in a small heap. Prints their CPU time and Ehcache's, which needs
 * a larger heap.
 *
 * <p>The heap has 256 MB.
 */
@Tag("system")
@Tag("long")
class BatchJobIT {
    private static final String ROWS = "1000000";
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void onASingleNodeAndAClient() throws Exception {
        run("concord:local", "-Xmx256m", CLASS_PATH);
        try (LocalCluster cluster = LocalCluster.start(LocalCluster.freeMembers("m1"), settings -> settings)) {
            run("concord://" + LocalCluster.serverList(cluster.members()), "-Xmx256m", CLASS_PATH);
        }
        run(
                BatchJobMain.EHCACHE,
                "-Xmx2g",
                Stream.of("cache-api", "ehcache", "hibernate-jcache")
                        .map(jar -> File.pathSeparator + Path.of("target", "reference", jar + ".jar"))
                        .collect(Collectors.joining("", CLASS_PATH, "")));
    }

    private void run(String cache, String heap, String classPath) throws IOException, InterruptedException {
        String url = SharedServers.takePostgresql().createDatabase();
        Path output = directory.resolve("output");
        Process job = new ProcessBuilder(Jvm.command(
                        heap,
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        classPath,
                        BatchJobMain.class.getName(),
                        url,
                        cache,
                        ROWS))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(job.waitFor(15, TimeUnit.MINUTES) && job.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            job.destroyForcibly();
        }
        assertThat(DatabaseServer.select(url, "select count(*) from Article where stock = 1"))
                .isEqualTo(ROWS);
        System.out.println(cache + " "
                + Files.readAllLines(output).stream()
                        .filter(line -> line.startsWith("CPU"))
                        .toList());
    }
}
