package io.concordcache.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asynchronous cached methods and {@code retrieve} block no event loop, in any role and in an outage. */
@Tag("slow")
class EventLoopTest {
    /** Enough for the stack trace of the first finding. */
    private static final int REPORTED_LINES = 40;

    @Test
    void blockHoundFindsOnlyTheCanary(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process check = new ProcessBuilder(Jvm.command(
                        "-XX:+AllowRedefinitionToAddDeleteMethods",
                        "-Djdk.attach.allowAttachSelf=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        EventLoopCheck.class.getName()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean hasEnded = check.waitFor(3, TimeUnit.MINUTES);
            String output = Files.readString(log);
            System.out.println(output);

            assertThat(hasEnded).as("the check has ended").isTrue();
            assertThat(output.lines()
                            .dropWhile(line -> !line.startsWith("FINDING"))
                            .limit(REPORTED_LINES))
                    .isEmpty();
            assertThat(check.exitValue()).as(output).isZero();
        } finally {
            check.destroyForcibly();
        }
    }
}
