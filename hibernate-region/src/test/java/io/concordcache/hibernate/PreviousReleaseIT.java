package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.LocalCluster;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.tools.Server;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node of the previous release runs beside a node of this release. */
@Tag("system")
@Timeout(900)
@WithoutReadTimeout
class PreviousReleaseIT {
    /** Runs on either release. Answers each input line with the item's names and the number of statements that reading them took. */
    static final class Application {
        public static void main(String[] arguments) {
            try (SessionFactory factory = open(arguments[0], arguments[1])) {
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .lines()
                        .forEach(line -> System.out.println(apply(factory, line)));
            }
        }

        static SessionFactory open(String url, String uri) {
            return new Databases()
                    .open(Map.of("hibernate.connection.url", url, "hibernate.cache.concord.uri", uri), Item.class);
        }

        /** Stores the name first, unless it is empty. */
        static String apply(SessionFactory factory, String newName) {
            if (!newName.isEmpty()) {
                factory.inTransaction(session -> session.merge(new Item(1, newName)));
            }
            StringBuilder answer = new StringBuilder();
            long statements = Databases.selects(
                    factory,
                    () -> factory.inSession(session -> answer.append(session.find(Item.class, 1L).name)
                            .append(session.createSelectionQuery("select name from Item", String.class)
                                    .setCacheable(true)
                                    .list())));
            return answer + " " + statements;
        }
    }

    private static String previousClassPath() throws Exception {
        return Stream.concat(
                        PreviousRelease.jars().stream().map(Path::toString),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .filter(entry -> !entry.matches(".*/(classes|concord-[^/]*\\.jar)")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Test
    void eachHitsTheOthersValuesAndSeesItsCommits() throws Exception {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server database =
                Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        try (LocalCluster cluster = LocalCluster.startUnfinalized(1)) {
            String url = "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:shop";
            String uri = "concord://" + cluster.members().get(0).address();
            try (SessionFactory factory = Application.open(url, uri)) {
                Process process = new ProcessBuilder(
                                Jvm.command("-cp", previousClassPath(), Application.class.getName(), url, uri))
                        .redirectError(new File("target/previous-release.log"))
                        .start();
                try {
                    UnaryOperator<String> previous = line -> ask(process, line);
                    UnaryOperator<String> current = line -> Application.apply(factory, line);
                    assertSeen(previous, current, "a");
                    assertSeen(previous, current, "b");
                    assertSeen(current, previous, "c");
                    assertSeen(current, previous, "d");
                } finally {
                    process.destroyForcibly().waitFor();
                }
            }
        } finally {
            database.stop();
        }
    }

    private static String ask(Process process, String line) {
        new PrintWriter(process.outputWriter(), true).println(line);
        return process.inputReader().lines().findFirst().orElseThrow();
    }

    private static void assertSeen(UnaryOperator<String> writer, UnaryOperator<String> reader, String name) {
        String names = name + "[" + name + "] ";
        assertThat(writer.apply(name)).startsWith(names);
        await().until(() -> writer.apply("").equals(names + 0));
        assertThat(reader.apply(""))
                .as("only the query runs, because its key has changed")
                .isEqualTo(names + 1);
        await().until(() -> reader.apply("").equals(names + 0));
    }
}
