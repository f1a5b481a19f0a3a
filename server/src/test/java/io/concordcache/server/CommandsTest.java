package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The commands, against a single server. */
@Tag("slow")
class CommandsTest {
    private static Member member;
    private static MemberStore server;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void startServer() throws IOException {
        member = new Member("one", "127.0.0.1", FreePorts.port());
        server = MemberStore.start(MemberSettings.memory().with(new ClusterSettings(member, List.of(member), false)));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private int run(String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        if (!line.contains("--servers")
                && !line.startsWith("server")
                && !line.contains("--help")
                && !line.startsWith("generate")
                && !line.equals("cache")) {
            words.add("--servers");
            words.add(member.address());
        }
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(new String[0]));
    }

    private String out() {
        return out.toString();
    }

    @Test
    void showsTheCluster() {
        assertThat(run("status")).isZero();
        assertThat(out()).containsPattern("MEMBER +ADDRESS +ROLE").containsPattern("one +127.0.0.1:\\d+ +leader");
        assertThat(out())
                .containsPattern("ENTRIES +MEMORY +DATA +PROBLEM\n.* 0( +[\\d.]+/[\\d.]+MB){2} +-\n")
                .containsPattern("CONNECTED-CLIENTS +LOCAL-HITS +REMOTE-READS +LAPSED-LEASES .*\none( +\\d+){8}\n")
                .containsPattern("memory-warning +-\n");
        assertThat(run("status --output json")).isZero();
        assertThat(out())
                .contains("\"clients\": 0, \"copies\": 0, \"drops\": 0, \"awaited\": 0")
                .containsPattern("\"memory-max-bytes\": \\d+")
                .contains("\"local-hits\": 0", "\"warning\": null")
                .contains("\"memory-warning\": null");
        assertThat(run("members list --output json")).isZero();
        assertThat(out()).contains("{\"member\": \"one\", \"address\": \"" + member.address() + "\", \"leads\": true}");
        assertThat(run("snapshot")).isZero();
        assertThat(run("leader transfer two")).isEqualTo(3);
        assertThat(run("leader transfer")).isEqualTo(1);
        assertThat(err.toString()).contains("no other voter responds");
        assertThat(run("members remove two --yes")).isEqualTo(3);
        assertThat(run("members remove one --yes")).isEqualTo(1);
        assertThat(run("members add two=127.0.0.1:1")).isEqualTo(1);
        assertThat(err.toString()).contains("start it with join first");
    }

    @Test
    void showsEachClientAndEachTtl() {
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(member)))) {
            await().untilAsserted(() -> {
                assertThat(run("status")).isZero();
                assertThat(out())
                        .containsPattern("elections-last-hour +\\d+\n")
                        .containsPattern("CLIENT +RELEASE +CONNECTED-TO +DELAYS-WRITES .*\n(.*\n)*127.0.0.1:\\d+ +"
                                + ConcordRelease.VERSION + " +one +false");
            });
            assertThat(run("status --output json")).isZero();
            assertThat(out()).contains("\"client-list\": [{\"client\": \"127.0.0.1:");
        }
        assertThat(run("cache create timed --ttl 10m")).isZero();
        assertThat(run("cache list")).isZero();
        assertThat(out()).containsPattern("TTL\n(.*\n)*timed .* 10m\n");
        assertThat(run("cache destroy timed --yes")).isZero();
    }

    @Test
    void finalizesAClusterAndAltersItsRegions(@TempDir Path directory) throws IOException {
        String address = FreePorts.address();
        Member sole = Member.parse("sole=" + address);
        try (MemberStore store = MemberStore.start(
                MemberSettings.member(Durability.DISK, directory, new ClusterSettings(sole, List.of(sole), false)))) {
            assertThat(run("cache create hibernate:items --servers " + address)).isZero();
            String alter = "cache alter hibernate:items --ttl 5m --servers " + address;

            assertThat(run("upgrade finalize --yes --servers " + address)).isZero();
            assertThat(run("status --servers " + address)).isZero();
            assertThat(out())
                    .containsPattern("feature-level +" + FeatureLevel.LATEST)
                    .doesNotContain("guarded loads");
            assertThat(run(alter)).isZero();
            assertThat(run(alter.replace("items", "default-update-timestamps-region")))
                    .isNotZero();
            assertThat(err.toString()).contains("timestamps never expire");
            assertThat(run("cache alter hibernate:default-update-timestamps-region --max-entries 1 --servers "
                            + address))
                    .isNotZero();
            assertThat(err.toString()).contains("never evicted");
        }
    }

    @Test
    void handlesCachesAndEntries() {
        assertThat(run("cache create orders --max-entries 100 --ttl 30m")).isZero();
        assertThat(run("cache create orders")).isEqualTo(1);
        assertThat(err.toString()).contains("already");
        assertThat(run("cache list")).isZero();
        assertThat(out()).containsPattern("orders +0 +100 +unlimited");
        assertThat(run("cache describe orders")).isZero();
        assertThat(out()).contains("PT30M").contains("key-type");

        assertThat(run("put orders a shipped")).isZero();
        assertThat(run("put orders b open --ttl 10m")).isZero();
        assertThat(run("put orders 7 seven --key-type long")).isZero();
        assertThat(run("get orders a")).isZero();
        assertThat(out()).containsPattern("value +shipped");
        assertThat(run("get orders 7 --key-type long --output json")).isZero();
        assertThat(out()).startsWith("{\"key\": \"7\", \"value\": \"seven\", \"version\": ");
        assertThat(run("ttl orders b --set 1h")).isZero();
        assertThat(out()).containsPattern("ttl-ms +3[56]\\d{5}");
        assertThat(run("scan orders")).isZero();
        assertThat(out()).contains("shipped", "open", "seven");
        assertThat(run("cache stats orders")).isZero();
        assertThat(out()).containsPattern("entries +3");
        assertThat(run("remove orders a")).isZero();
        assertThat(run("remove orders a")).isEqualTo(3);
        assertThat(run("get orders a")).isEqualTo(3);

        assertThat(run("cache clear orders")).isEqualTo(1);
        assertThat(err.toString()).contains("--yes");
        assertThat(run("cache clear orders --yes")).isZero();
        assertThat(run("scan orders --output json")).isZero();
        assertThat(out()).isEqualTo("[]" + System.lineSeparator());
        assertThat(run("cache destroy orders --yes")).isZero();
        assertThat(run("cache describe orders")).isEqualTo(3);
    }

    @Test
    void altersCaches() {
        assertThat(run("cache create bounded --max-entries 100 --ttl 30m")).isZero();
        assertThat(run("cache alter bounded --max-entries 500 --ttl 20m")).isZero();
        assertThat(out()).contains("max-entries 100 -> 500, time-to-live 30m -> 20m");
        assertThat(run("cache describe bounded")).isZero();
        assertThat(out())
                .containsPattern("max-entries +500")
                .contains("PT20M", "changed-by")
                .doesNotContain("amendment");
        assertThat(run("put bounded a 1")).isZero();
        assertThat(run("ttl bounded a")).isZero();
        assertThat(out()).containsPattern("ttl-ms +1[12]\\d{5}");
        assertThat(run("cache alter bounded --max-entries unlimited --ttl none"))
                .isZero();
        assertThat(out()).contains("max-entries 500 -> unlimited, time-to-live 20m -> none");
        assertThat(run("cache alter bounded --ttl none")).isZero();
        assertThat(run("cache list")).isZero();
        assertThat(out()).containsOnlyOnce("bounded").containsPattern("bounded +1 +unlimited +unlimited");
        assertThat(run("cache alter bounded")).isEqualTo(1);
        assertThat(err.toString()).contains("nothing to change");
        assertThat(run("cache alter bounded --max-bytes lots")).isEqualTo(1);
        assertThat(err.toString()).contains("takes a number or unlimited");
        assertThat(run("cache alter none --ttl 1m")).isEqualTo(3);
        assertThat(run("cache destroy bounded --yes")).isZero();
        assertThat(run("cache list --output json")).isZero();
        assertThat(out()).doesNotContain("bounded");
    }

    record Key(String text) {}

    @Test
    void showsRecordsWithoutTheirClasses() {
        byte[] key = new StandardMarshaller(ClassFilter.forTypes(Key.class), Key.class.getClassLoader())
                .marshal(new Key("\"tea\",1"));
        assertThat(run("cache create prices")).isZero();
        assertThat(run("put prices " + HexFormat.of().formatHex(key) + " cheap --key-type hex"))
                .isZero();
        assertThat(run("scan prices")).isZero();
        assertThat(out()).contains("Key(text=\"tea\",1)");
        assertThat(run("cache destroy prices --yes")).isZero();
    }

    @Test
    void backsUpAndRestores(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("all.concord.gz");
        assertThat(run("cache create kept")).isZero();
        assertThat(run("cache alter kept --max-entries 7")).isZero();
        assertThat(run("put kept k v")).isZero();
        assertThat(run("backup " + file + " --output json")).isZero();
        assertThat(out()).contains("\"cluster\": \"concord\"", "\"cache\": \"kept\", \"entries\": 1}");
        assertThat(run("backup " + file)).isEqualTo(1);
        assertThat(err.toString()).contains("already exists").hasLineCount(1);
        assertThat(run("restore " + file)).isEqualTo(1);
        assertThat(err.toString())
                .contains("the cluster already has a cache 'kept'", "concord restore --replace")
                .hasLineCount(1);
        assertThat(run("put kept k newer")).isZero();
        assertThat(run("restore " + file + " --check --replace")).isZero();
        assertThat(run("get kept k")).isZero();
        assertThat(out()).containsPattern("value +newer");
        assertThat(run("restore " + file + " --replace")).isZero();
        assertThat(run("get kept k")).isZero();
        assertThat(out()).containsPattern("value +v");
        assertThat(run("restore " + file + " --check")).isZero();
        assertThat(run("cache destroy kept --yes")).isZero();
        assertThat(run("restore " + file)).isZero();
        assertThat(out()).containsPattern("entries +1");
        assertThat(run("cache describe kept")).isZero();
        assertThat(out()).containsPattern("max-entries +7");
        assertThat(run("get kept k")).isZero();
        assertThat(out()).containsPattern("value +v");
        assertThat(run("cache destroy kept --yes")).isZero();
        assertThat(run("backup " + directory.resolve("none/x"))).isEqualTo(1);
        assertThat(err.toString()).contains("cannot be written").hasLineCount(1);
        assertThat(run("restore " + directory.resolve("none"))).isEqualTo(1);
        assertThat(err.toString()).contains("NoSuchFileException").hasLineCount(1);
    }

    @Test
    void exportsAndImports(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("entries.jsonl");
        assertThat(run("cache create from")).isZero();
        assertThat(run("cache create to")).isZero();
        assertThat(run("put from a 1")).isZero();
        assertThat(run("put from 7 x --key-type long --ttl 1h")).isZero();
        assertThat(run("export from " + file)).isZero();
        if (DurableFiles.isPosix(file)) {
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(Files.readAllLines(file))
                .anyMatch("{\"key\":\"a\",\"value\":\"1\"}"::equals)
                .anyMatch(line -> line.startsWith("{\"key\":{\"long\":7},\"value\":\"x\",\"ttl-ms\":3"))
                .hasSize(2);
        assertThat(run("import to " + file)).isZero();
        assertThat(run("ttl to 7 --key-type long")).isZero();
        assertThat(out()).containsPattern("ttl-ms +3[56]\\d{5}");
        assertThat(run("export from " + file)).isEqualTo(1);
        assertThat(err.toString()).contains("already exists").hasLineCount(1);
        Files.writeString(file, "{\"key\":\"a\",\"value\":\"2\"}\n\nnonsense\n");
        assertThat(run("import to " + file)).isEqualTo(1);
        assertThat(err.toString()).contains("line 3: invalid JSON object").hasLineCount(1);
        String array =
                "[\n  {\"key\": \"ä\", \"value\": \"3\", \"ttl-ms\": null},\n  {\"key\": \"b\", \"value\": \"4\"}\n]\n";
        Files.write(file, ("\uFEFF" + array).getBytes(StandardCharsets.UTF_16LE));
        assertThat(run("import to " + file)).as(err.toString()).isZero();
        assertThat(out()).containsPattern("imported +2");
        assertThat(run("get to ä")).isZero();
        assertThat(out()).containsPattern("value +3");
        Files.write(file, array.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(run("import to " + file)).isEqualTo(1);
        assertThat(err.toString())
                .contains("is not UTF-8; save the file as UTF-8")
                .hasLineCount(1);
        assertThat(run("import to " + directory.resolve("none"))).isEqualTo(1);
        assertThat(err.toString()).contains("there is no file").hasLineCount(1);
        assertThat(run("cache destroy from --yes")).isZero();
        assertThat(run("cache destroy to --yes")).isZero();
    }

    @Test
    void runsABenchmark() {
        assertThat(run("bench --seconds 1 --threads 2 --output json")).isZero();
        assertThat(out()).containsPattern("\"per-second\": [1-9]");
        assertThat(run("cache describe concord-bench")).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nonsense | 2 | Unmatched",
                "cache | 2 | a command is required",
                "members add x | 2 | is not a valid member address",
                "cache create x --ttl 5 | 2 | is not a valid duration",
                "cache create x --ttl PT-5M | 2 | is not a valid duration",
                "get | 2 | Missing required parameter",
                "get nowhere k | 3 | there is no cache 'nowhere'",
                "status --output xml | 2 | xml",
                "status --servers 127.0.0.1:1 --timeout 300ms | 1 | no server of [127.0.0.1:1]",
                "status --servers x | 2 | servers = 'x' (option --servers) contains 'x', which is not a valid member",
                "status --tls-trust /t | 1 | tls.trust is set, but tls.enabled is false; set both (tls.trust: option",
                "status --config /no/such.yaml | 1 | the configuration file '/no/such.yaml'",
                "server --durability fsnc | 2 | durability = 'fsnc' (option --durability)",
                "server --members a:1,b:1 --member a:1 --durability disk --directory /d | 1 | an odd number of members",
                "server --admin 192.0.2.1:7900 | 1 | needs TLS (--tls) and an access file (--access-file)",
                "bench --threads 0 | 1 | must be positive",
            })
    void reportsErrors(String line, int code, String message) {
        assertThat(run(line)).isEqualTo(code);
        assertThat(err.toString()).contains(message).doesNotContain("\tat ");
    }

    @Test
    void refusesAnotherCluster() {
        assertThat(run("status --cluster-name other")).isEqualTo(1);
        assertThat(err.toString()).contains("this is a member of cluster 'concord', not of 'other'");
    }

    @Test
    void everyCommandHasHelpWithExamples() {
        assertHelp(Main.commandLine(), "");
    }

    private void assertHelp(CommandLine command, String path) {
        if (path.startsWith("generate")) {
            return; // picocli's own
        }
        assertThat(run((path + " --help").strip())).isZero();
        assertThat(out()).as(path).contains("Usage: concord", "Examples:", "concord " + path, "Exit codes:");
        command.getSubcommands().forEach((name, sub) -> assertHelp(sub, (path + " " + name).strip()));
    }

    @Test
    void generatesShellCompletion() {
        assertThat(run("generate-completion")).isZero();
        assertThat(out()).contains("complete -F", "leader", "scan");
    }

    @Test
    void escapesJson() {
        assertThat(RecordPrinter.quote("a\"b\\c\nd")).isEqualTo("\"a\\\"b\\\\c\\nd\"");
        assertThat(RecordPrinter.quote("<\ud83d\ude00\ud83d>")).isEqualTo("\"<\\ud83d\\ude00\\ud83d>\"");
    }
}
