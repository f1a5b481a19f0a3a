package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the application in Payara Micro, which has its own JCache provider and interceptors. Hibernate is added to the WAR. */
class PayaraIT extends WarContract {
    PayaraIT() {
        super("Payara");
    }

    @Override
    Server deploy(Path directory, Path war, String jdbcUrl) throws IOException {
        addHibernate(war);
        int port = FreePorts.port();
        String pool = "set resources.jdbc-connection-pool.H2Pool.property.";
        Path commands = Files.write(
                directory.resolve("commands.txt"),
                List.of(
                        "set configs.config.server-config.network-config.network-listeners.network-listener.http-listener.address=127.0.0.1",
                        pool + "URL=" + jdbcUrl,
                        pool + "User=sa",
                        pool + "Password=sa"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(Server.JVM_OPTIONS.split(" ")));
        command.addAll(List.of("-Djava.io.tmpdir=" + directory, "-jar", System.getProperty("payara.jar")));
        command.addAll(List.of("--hzconfigfile", "src/test/payara/hazelcast.xml", "--disablephonehome"));
        command.addAll(List.of("--port", String.valueOf(port), "--prebootcommandfile", commands.toString()));
        command.addAll(List.of("--deploy", war.toString()));
        return new Server(
                port,
                port,
                Path.of("target", "payara-" + directory.getFileName() + ".log"),
                new ProcessBuilder(command));
    }

    private static void addHibernate(Path war) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(war);
                Stream<Path> jars = Files.list(Path.of(System.getProperty("server.libraries"), "hibernate"))) {
            for (Path jar : jars.toList()) {
                Files.copy(jar, archive.getPath("WEB-INF/lib", jar.getFileName().toString()));
            }
        }
    }

    @Test
    void concordLogsNoWarningAboutPayarasInterceptors() throws Exception {
        assertThat(first.log()).doesNotContain("fish.payara.cdi.jsr107");
    }
}
