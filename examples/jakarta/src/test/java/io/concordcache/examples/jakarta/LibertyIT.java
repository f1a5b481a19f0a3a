package io.concordcache.examples.jakarta;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the application in Open Liberty, with Hibernate added as a library. */
class LibertyIT extends WarContract {
    LibertyIT() {
        super("Open Liberty");
    }

    @Override
    Server deploy(Path directory, Path war, String jdbcUrl) throws IOException {
        Path home = Path.of(System.getProperty("liberty.home"));
        Path configuration = directory.resolve("servers/defaultServer");
        Files.createDirectories(configuration.resolve("apps"));
        Files.writeString(configuration.resolve("server.xml"), Manual.snippet("Open Liberty", "<server>"));
        Path overrides = Files.createDirectories(configuration.resolve("configDropins/overrides"));
        Files.copy(Path.of("src", "test", "liberty", "environment.xml"), overrides.resolve("environment.xml"));
        Files.copy(war, configuration.resolve("apps/example.war"));
        int port = FreePorts.port();
        ProcessBuilder command = new ProcessBuilder(
                home.resolve("bin/server").toString(),
                "run",
                "defaultServer",
                "--",
                "--http.port=" + port,
                "--jdbc.url=" + jdbcUrl,
                "--libraries=" + System.getProperty("server.libraries"));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("WLP_USER_DIR", directory.toString());
        command.environment().put("JVM_ARGS", Server.JVM_OPTIONS);
        return new Server(port, port, Path.of("target", "liberty-" + directory.getFileName() + ".log"), command);
    }
}
