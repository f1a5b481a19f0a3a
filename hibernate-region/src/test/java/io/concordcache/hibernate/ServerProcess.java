package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The process of a server that accepts JDBC connections, and exits when its standard input closes. */
final class ServerProcess implements AutoCloseable {
    private static final long PID = ProcessHandle.current().pid();
    private static final AtomicInteger ADDRESSES = new AtomicInteger();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Process process;

    /** Returns when the server answers at the URL. */
    ServerProcess(List<String> command, Path directory, String url) throws IOException {
        Path log = directory.resolve("server.log");
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        try {
            await().atMost(TIMEOUT)
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .untilAsserted(() -> DatabaseServer.execute(url, "select 1"));
        } catch (RuntimeException e) {
            process.getOutputStream().close();
            throw new IOException("the server did not start: " + Files.readString(log), e);
        }
    }

    /** Returns a loopback address that no other server uses, so that each can listen on its default port. */
    static String newAddress() {
        return "127." + (200 + ADDRESSES.getAndIncrement() % 50) + "." + PID / 250 % 250 + "." + (1 + PID % 250);
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        assertThat(process.onExit()).succeedsWithin(TIMEOUT);
    }
}
