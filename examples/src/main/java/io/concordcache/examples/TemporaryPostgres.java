package io.concordcache.examples;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server on loopback. It is stopped and deleted when it is closed or the JVM exits. */
final class TemporaryPostgres implements AutoCloseable {
    /** Where Debian, Red Hat and Homebrew keep versions that are not on the path. */
    private static final List<String> PREFIXES =
            List.of("/usr/lib/postgresql", "/usr", "/opt/homebrew/opt", "/usr/local/opt");

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final String UNPRIVILEGED_USER = "nobody";

    private final Path programs;
    private final Path directory = Files.createTempDirectory("concord-postgres-");

    TemporaryPostgres(Path programs) throws IOException {
        this.programs = programs;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Returns the directory of the server's programs, or null if they are not installed. */
    static @Nullable Path findPrograms() {
        Stream<Path> onPath = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(Path::of);
        Stream<Path> versions = PREFIXES.stream()
                .flatMap(prefix ->
                        Stream.ofNullable(new File(prefix).listFiles()).flatMap(Stream::of))
                .map(version -> version.toPath().resolve("bin"))
                .sorted(Comparator.reverseOrder());
        return Stream.concat(onPath, versions)
                .filter(bin -> Stream.of("initdb", "pg_ctl", "postgres")
                        .map(bin::resolve)
                        .allMatch(Files::isExecutable))
                .map(Path::toAbsolutePath)
                .findFirst()
                .orElse(null);
    }

    /** Starts the server, and returns its JDBC URL. */
    synchronized String start() throws IOException, InterruptedException {
        String password = UUID.randomUUID().toString();
        Path passwordFile = Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            var user =
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(UNPRIVILEGED_USER);
            Files.setOwner(passwordFile, user);
            Files.setOwner(directory, user);
        }
        run(
                "initdb",
                "--username=example",
                "--pwfile=password",
                "--auth=scram-sha-256",
                "--no-locale",
                "--encoding=UTF8",
                "--no-sync");
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        run("pg_ctl", "start", "--options=-h 127.0.0.1 -p " + port + " -c unix_socket_directories= -c fsync=off");
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=example&password=" + password;
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", UNPRIVILEGED_USER, "--") : List.of());
        command.addAll(List.of(programs.resolve(program).toString(), "--pgdata=data"));
        command.addAll(List.of(arguments));
        Path log = Files.createTempFile(directory, program, ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroy();
            throw new IOException(
                    program + " failed: " + new String(Files.readAllBytes(log), Charset.defaultCharset()).strip());
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (Files.exists(directory.resolve("data/postmaster.pid"))) {
                run("pg_ctl", "stop", "--mode=immediate");
            }
            if (Files.exists(directory)) {
                Cluster.deleteTree(directory);
            }
        } catch (IOException e) {
            System.err.println("cannot remove the PostgreSQL server in " + directory + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
