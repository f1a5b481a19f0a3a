package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.openfeature.ConcordFeatureProvider;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The manual's commands for feature flags, against a server that an application uses as a client. */
@Timeout(120)
@Tag("slow")
class FlagsTest {
    private static final String MANUAL = "docs/uses.md";

    @Test
    void theCommandsOfTheManualSwitchAnApplication(@TempDir Path directory) throws Exception {
        String address = FreePorts.address();
        Process server = new ProcessBuilder(Jvm.command(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--members",
                        address,
                        "--directory",
                        directory.resolve("data").toString()))
                .redirectError(directory.resolve("log").toFile())
                .start();
        OpenFeatureAPI api = OpenFeatureAPI.createIsolated();
        try (ConcordCachingProvider caches = new ConcordCachingProvider()) {
            assertThat(server.inputReader().readLine()).startsWith("serving cluster");
            Iterator<String> commands =
                    ManualTest.block(MANUAL, "sh", "concord put flags").lines().iterator();
            String put = commands.next();
            assertThat(run(address, put)).contains("concord cache create flags"); // no application has started yet
            run(address, "concord cache create flags");
            assertThat(run(address, put)).contains("version");

            api.setProviderAndWait(new ConcordFeatureProvider(caches.getCacheManager(
                    URI.create("concord://" + address), getClass().getClassLoader())));
            Client flags = api.getClient();
            assertThat(flags.getBooleanValue("new-checkout", false)).isTrue();
            assertThat(run(address, commands.next())).containsPattern("value +true");
            run(address, commands.next());
            assertThat(flags.getBooleanDetails("new-checkout", false).getErrorCode())
                    .hasToString("FLAG_NOT_FOUND");
        } finally {
            api.shutdown();
            server.destroy();
            server.waitFor();
        }
    }

    /** Runs a command and returns its standard output and error. */
    private static String run(String address, String command) {
        StringWriter printed = new StringWriter();
        PrintWriter writer = new PrintWriter(printed, true);
        String arguments = command.replaceFirst("^concord ", "") + " --servers " + address;
        int unused = Main.commandLine().setOut(writer).setErr(writer).execute(arguments.split(" "));
        return printed.toString();
    }
}
