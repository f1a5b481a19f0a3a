package io.concordcache.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each recipe of the manual for the hosts a, b and c, in network namespaces with addresses that are not loopback. Only paths and
 * the member's own name are replaced.
 */
@Timeout(180)
@Tag("system")
@Tag("long")
class ClusterRecipesIT {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final String CONCORD =
            Path.of("target/concord/bin/concord").toAbsolutePath().toString();
    private static final PodSpec HOST =
            new PodSpecBuilder().addNewContainer().endContainer().build();

    private final TestCa authority = new TestCa("ca");
    private KubernetesSimulator platform;

    @TempDir
    Path directory;

    @BeforeEach
    void createHosts() throws IOException {
        platform = new KubernetesSimulator(directory, 5);
    }

    @AfterEach
    void removeHosts() throws IOException {
        platform.close();
    }

    /** The first group of each match in the manual. */
    private static List<String> inManual(String regex) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Stream.concat(Files.list(ROOT), Files.list(ROOT.resolve("docs")))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                Pattern.compile(regex)
                        .matcher(Files.readString(page).replace("\\\n", ""))
                        .results()
                        .forEach(match -> found.add(match.group(1)));
            }
        }
        assertThat(found).as(regex).isNotEmpty();
        return found.stream().distinct().toList();
    }

    static List<String> memberUris() throws IOException {
        return inManual("(concord:local\\?[^`\\s]*members=a:7800[^`\\s]*)");
    }

    static List<String> springProperties() throws IOException {
        return inManual("```yaml\nconcord:\n([^`]*  members: \\[[^`]*)```");
    }

    static List<String> serverFiles() throws IOException {
        return inManual("```yaml\n(members: \\[[^`]*)```");
    }

    static List<String> serverCommands() throws IOException {
        return inManual("concord (server --members a:7800,[^\n`]*)");
    }

    static List<String> singleServerCommands() throws IOException {
        return inManual("concord (server --members a:7800 [^\n`]*)");
    }

    private String onHost(String host, String recipe) throws IOException {
        Path files = directory.resolve(host);
        TlsSettings tls = authority.write(files, authority.issue(host, host));
        return recipe.replace("/var/lib/concord", files.resolve("data").toString())
                .replaceAll("(member[=:]? ?)a:7800", "$1" + host + ":7800")
                .replaceAll("(certificate:?) \\S+", "$1 " + tls.certificate())
                .replaceAll("(key:?) \\S+", "$1 " + tls.key())
                .replaceAll("(trust:?) \\S+", "$1 " + tls.trust());
    }

    private Path fileOnHost(String host, String recipe) throws IOException {
        return Files.writeString(directory.resolve(host + ".yaml"), onHost(host, recipe));
    }

    private Process application(String host, String uri, String... keys) throws IOException {
        List<String> command = new ArrayList<>(Shop.COMMAND.subList(0, Shop.COMMAND.size() - 1));
        command.addAll(List.of(RecipeApplication.class.getName(), uri));
        command.addAll(List.of(keys));
        return platform.start(host, "", HOST, command);
    }

    private Process concord(String host, String arguments) throws IOException {
        return platform.start(host, "", HOST, List.of((CONCORD + " " + arguments).split(" +")));
    }

    private void awaitLine(List<Process> processes, String text) {
        for (Process process : processes) {
            assertThat(process.inputReader().lines().anyMatch(line -> line.contains(text)))
                    .withFailMessage(platform::logs)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("memberUris")
    void embeddedMembersServeEachOtherAndAClient(String uri) throws IOException {
        List<Process> nodes = new ArrayList<>();
        for (String host : RecipeApplication.HOSTS) {
            nodes.add(application(host, onHost(host, uri), host));
        }
        awaitLine(nodes, RecipeApplication.READY);
        String client = inManual("(concord://a:7800,b:7800,c:7800)").get(0);
        awaitLine(List.of(application("client", client)), RecipeApplication.READY);
    }

    /** The starter's properties have the keys of a settings file. */
    @ParameterizedTest
    @MethodSource("springProperties")
    void membersFindTheirOwnEntryInTheList(String yaml) throws IOException {
        List<Process> nodes = new ArrayList<>();
        for (String host : RecipeApplication.HOSTS) {
            nodes.add(application(host, "concord:file:" + fileOnHost(host, yaml), host));
        }
        awaitLine(nodes, RecipeApplication.READY);
    }

    @ParameterizedTest
    @MethodSource("serverCommands")
    void serversStartFromOptions(String command) throws IOException {
        List<Process> servers = new ArrayList<>();
        for (String host : RecipeApplication.HOSTS) {
            servers.add(concord(host, onHost(host, command)));
        }
        assertServing(servers);
    }

    @ParameterizedTest
    @MethodSource("singleServerCommands")
    void aSingleServerServesAnotherHost(String command) throws IOException {
        awaitLine(List.of(concord("a", onHost("a", command))), "serving");
        awaitLine(List.of(concord("operator", "status --servers a:7800")), "leader");
    }

    @ParameterizedTest
    @MethodSource("serverFiles")
    void serversStartFromAFile(String yaml) throws IOException {
        List<Process> servers = new ArrayList<>();
        for (String host : RecipeApplication.HOSTS) {
            servers.add(concord(host, "server --config " + fileOnHost(host, yaml)));
        }
        assertServing(servers);
    }

    private void assertServing(List<Process> servers) throws IOException {
        awaitLine(servers, "serving");
        String status =
                inManual("concord (status --servers a:7800 +--tls[^\n`]*)").get(0);
        Process operator = concord("operator", onHost("operator", status));
        assertThat(String.join("\n", operator.inputReader().lines().toList()))
                .contains("leader", "follower", "a:7800", "b:7800", "c:7800");
    }

    /** Shows that the hosts are real enough to refuse a recipe that only works on loopback. */
    @Test
    void aMemberWithNeitherTlsNorPlaintextIsRefused() throws IOException {
        String uri = memberUris().get(0).replace("&plaintext=allowed", "");
        List<Process> nodes = new ArrayList<>();
        for (String host : RecipeApplication.HOSTS) {
            nodes.add(application(host, onHost(host, uri), host));
        }
        assertThat(nodes).allMatch(node -> node.onExit().join().exitValue() != 0);
        assertThat(platform.logs()).contains("plaintext");
    }
}
