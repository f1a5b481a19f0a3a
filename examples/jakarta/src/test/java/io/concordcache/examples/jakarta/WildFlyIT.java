package io.concordcache.examples.jakarta;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the application in WildFly, with the server's own Hibernate. */
class WildFlyIT extends WarContract {
    private static final String PROFILE = "standalone.xml";
    private static final String HEALTH_EXTENSION =
            "<extension module='org.wildfly.extension.microprofile.health-smallrye'/>";
    private static final String HEALTH_SUBSYSTEM =
            "<subsystem xmlns='urn:wildfly:microprofile-health-smallrye:3.0' security-enabled='false'/>";

    WildFlyIT() {
        super("WildFly");
    }

    @Override
    Server deploy(Path directory, Path war, String jdbcUrl) throws IOException {
        Path home = Path.of(System.getProperty("wildfly.home"));
        configure(home.resolve("standalone/configuration"), directory.resolve("configuration"), jdbcUrl);
        Files.copy(
                war, Files.createDirectories(directory.resolve("deployments")).resolve("example.war"));
        int port = FreePorts.port();
        int management = FreePorts.port();
        ProcessBuilder command = new ProcessBuilder(
                home.resolve("bin/standalone.sh").toString(),
                "-c",
                PROFILE,
                "-Djboss.server.base.dir=" + directory,
                "-Djboss.bind.address=127.0.0.1",
                "-Djboss.bind.address.management=127.0.0.1",
                "-Djboss.http.port=" + port,
                "-Djboss.https.port=" + FreePorts.port(),
                "-Djboss.management.http.port=" + management,
                "-Djboss.management.https.port=" + FreePorts.port());
        command.environment().put("LAUNCH_JBOSS_IN_BACKGROUND", "true");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("JAVA_OPTS", Server.JVM_OPTIONS + " -Djava.net.preferIPv4Stack=true");
        return new Server(port, management, Path.of("target", "wildfly-" + directory.getFileName() + ".log"), command);
    }

    private static void configure(Path defaults, Path configuration, String jdbcUrl) throws IOException {
        Files.createDirectories(configuration);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(defaults, "*.properties")) {
            for (Path file : files) {
                Files.copy(file, configuration.resolve(file.getFileName()));
            }
        }
        String profile = Files.readString(defaults.resolve(PROFILE))
                .replaceFirst("jdbc:h2:mem:[^<]*", jdbcUrl)
                .replace("</extensions>", HEALTH_EXTENSION + "</extensions>")
                .replace("</profile>", HEALTH_SUBSYSTEM + "</profile>");
        Files.writeString(configuration.resolve(PROFILE), profile);
    }
}
