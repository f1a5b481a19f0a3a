package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.SmallStores;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Commands that write report what happened, against a single server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class WriteCommandsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    private SmallStores stores;
    private CacheStore store;

    StoreRole role() {
        return StoreRole.SINGLE_NODE;
    }

    @BeforeAll
    void start() throws IOException {
        stores = new SmallStores(role());
        store = stores.store();
    }

    @AfterAll
    void stop() {
        stores.close();
    }

    private String[] arguments(String line) {
        return (line + " --servers " + stores.servers()).split(" ");
    }

    private int run(String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments(line));
    }

    /** Imports lines in which single quotes stand for double quotes. */
    private int importLines(String cacheAndOptions, String... lines) throws IOException {
        Path file = Files.writeString(
                directory.resolve("entries.jsonl"), String.join("\n", lines).replace('\'', '"'));
        return run("import " + cacheAndOptions + " " + file);
    }

    private void create(String name) {
        store.execute(new ControlCommand.CreateCache(CacheText.definition(name, null, null, null)));
    }

    private void create(String name, String attribute, String value) {
        CacheDefinition plain = CacheText.definition(name, null, null, null);
        TreeMap<String, String> attributes = new TreeMap<>(plain.attributes());
        attributes.put(attribute, value);
        store.execute(new ControlCommand.CreateCache(
                new CacheDefinition(name, plain.expiry(), plain.maxEntries(), plain.maxBytes(), attributes)));
    }

    private Entry entry(String cache, Object key) {
        return store.get(store.cache(cache).id(), EntryText.value(key), ReadLevel.LINEARIZABLE);
    }

    private Duration timeToLive(String cache, String key) {
        return Duration.ofMillis(entry(cache, key).expiresAtMillis() - store.nowMillis());
    }

    private void lock(String cache, String key) {
        store.execute(new Command.LockKey(store.cache(cache).id(), EntryText.value(key), 60_000));
    }

    @Test
    void aLockedKeyIsNeitherWrittenNorReportedAsMissing() {
        create("locked");
        assertThat(run("put locked k old")).isZero();
        lock("locked", "k");

        for (String line : List.of("put locked k new", "remove locked k", "ttl locked k --set 1m")) {
            assertThat(run(line)).as(line).isOne();
            assertThat(err.toString()).contains("holds the lock").hasLineCount(1);
            assertThat(out.toString()).isEmpty();
        }
    }

    @Test
    void importCountsOnlyTheBatchesBeforeALockedKey() throws IOException {
        create("partial");
        lock("partial", "k550");

        String[] lines = IntStream.range(0, 600)
                .mapToObj(i -> "{'key':'k" + i + "','value':'v'}")
                .toArray(String[]::new);
        assertThat(importLines("partial", lines)).isOne();

        assertThat(err.toString()).contains("holds the lock", "(500 entries were imported)");
        assertThat(store.size(store.cache("partial").id())).isEqualTo(500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove gone k", "ttl gone k --set 1m", "cache clear gone", "cache destroy gone"})
    void aCacheThatIsDestroyedDuringACommandIsReported(String line) {
        create("gone");
        CacheInfo cache = store.cache("gone");
        store.execute(new ControlCommand.DestroyCache(cache.id()));
        List<CommandLine> parsed = Main.commandLine().parseArgs(arguments(line)).asCommandLineList();
        CacheCommand command = parsed.get(parsed.size() - 1).getCommand();

        try (RoutingStore client = command.target.connect()) {
            assertThatThrownBy(() -> command.run(client, cache))
                    .isInstanceOfSatisfying(
                            RequestRejectedException.class,
                            e -> assertThat(e.reason()).isEqualTo(RequestRejectedException.Reason.NO_SUCH_CACHE));
        }
    }

    @Test
    void importedEntriesGetTheCurrentTimeToLiveOfTheCache() throws IOException {
        store.execute(new ControlCommand.CreateCache(CacheText.definition("tokens", null, null, Duration.ofHours(1))));
        String[] lines = {
            "{'key':'absent','value':'v'}",
            "{'key':'null','value':'v','ttl-ms':null}",
            "{'key':'own','value':'v','ttl-ms':18000000}"
        };

        assertThat(importLines("tokens", lines)).isZero();
        assertThat(timeToLive("tokens", "absent").toMinutes()).isBetween(58L, 60L);
        assertThat(timeToLive("tokens", "null").toMinutes()).isBetween(58L, 60L);
        assertThat(timeToLive("tokens", "own").toMinutes()).isBetween(298L, 300L);

        assertThat(run("cache alter tokens --ttl 10m")).isZero();
        assertThat(importLines("tokens", lines)).isZero();
        assertThat(timeToLive("tokens", "absent").toMinutes()).isBetween(8L, 10L);

        assertThat(run("cache alter tokens --ttl none")).isZero();
        assertThat(importLines("tokens", lines)).isZero();
        assertThat(entry("tokens", "absent").expiresAtMillis()).isEqualTo(Expiry.NEVER);
    }

    @Test
    void importWarnsOnceThatItCannotRunACustomExpiryPolicy() throws IOException {
        create("custom", "expiry", "by policy com.example.Policy");

        assertThat(importLines("custom", "{'key':'a','value':'v','ttl-ms':60000}"))
                .isZero();
        assertThat(err.toString()).isEmpty();
        assertThat(importLines("custom", "{'key':'a','value':'v'}", "{'key':'b','value':'v'}"))
                .isZero();
        assertThat(err.toString()).contains("ExpiryPolicy", "ttl-ms").hasLineCount(1);
    }

    @Test
    void importReadsKeysByTheKeyTypeOfTheCache() throws IOException {
        for (Object key : List.of(17L, 17, "17")) {
            String cache = key.getClass().getSimpleName();
            create(cache, "key-type", key.getClass().getName());
            assertThat(importLines(cache, "{'key':17,'value':'v'}", "{'key':'17','value':'v'}"))
                    .as(err::toString)
                    .isZero();
            assertThat(entry(cache, key)).isNotNull();
            assertThat(store.size(store.cache(cache).id())).isOne();
        }
        assertThat(importLines("Integer", "{'key':3000000000,'value':'v'}")).isOne();
        assertThat(err.toString()).contains("line 1", "not a valid java.lang.Integer");

        UUID id = new UUID(1, 2);
        create("ids", "key-type", UUID.class.getName());
        assertThat(importLines("ids", "{'key':'" + id + "','value':'v'}")).isZero();
        assertThat(entry("ids", id)).isNotNull();
    }

    @Test
    void entryCommandsReadKeysByTheKeyTypeOfTheCache() {
        for (Object key : List.of(17L, 17, new UUID(1, 2))) {
            String cache = "by" + key.getClass().getSimpleName();
            create(cache, "key-type", key.getClass().getName());
            String target = " " + cache + " " + key;

            assertThat(run("put" + target + " typed")).isZero();
            assertThat(entry(cache, key)).isNotNull();
            assertThat(run("put --key-type string" + target + " plain")).isZero();
            assertThat(entry(cache, key.toString())).isNotNull();
            assertThat(run("ttl --set 1h" + target)).isZero();
            assertThat(entry(cache, key).expiresAtMillis()).isNotEqualTo(Expiry.NEVER);
            assertThat(run("get" + target)).isZero();
            assertThat(out.toString()).contains("typed");
            assertThat(run("remove" + target)).isZero();
            assertThat(entry(cache, key)).isNull();
            assertThat(run("remove --key-type string" + target)).isZero();

            assertThat(run("get " + cache + " abc")).isOne();
            assertThat(err.toString())
                    .contains("'abc'", key.getClass().getName(), "to read or remove", "key type string")
                    .hasLineCount(1);
        }
    }

    @Test
    void putReadsTheValueByTheValueTypeOfTheCache() {
        create("counts", "value-type", Integer.class.getName());

        assertThat(run("put counts k 5")).isZero();
        assertThat(run("put counts k five")).isOne();

        assertThat(err.toString()).contains("java.lang.Integer").hasLineCount(1);
        assertThat(EntryText.read(entry("counts", "k").value())).isEqualTo(5);
    }

    @Test
    void importConvertsValuesToTheValueTypeOfTheCache() throws IOException {
        for (Object value : List.of("7", 7, 7L, (short) 7, 7.0, 7f, new BigDecimal(7))) {
            String cache = "of" + value.getClass().getSimpleName();
            create(cache, "value-type", value.getClass().getName());
            for (String json : List.of("7", "'7'", "{'long':7}", "{'int':7}")) {
                assertThat(importLines(cache, "{'key':'k','value':" + json + "}"))
                        .as(err::toString)
                        .isZero();
                assertThat(EntryText.read(entry(cache, "k").value())).as(json).isEqualTo(value);
            }
        }
    }

    @Test
    void importRejectsAValueThatDoesNotFitTheValueType() throws IOException {
        create("ints", "value-type", Integer.class.getName());

        for (String json : List.of("1.5", "'seven'", "true", "{'long':3000000000}")) {
            assertThat(importLines("ints", "{'key':'k','value':" + json + "}")).isOne();
            assertThat(err.toString()).contains("line 1", "not a valid java.lang.Integer");
        }
        assertThat(entry("ints", "k")).isNull();
    }

    @Test
    void anExportOfATypedCacheIsImportedUnchanged() {
        for (Object value : List.of("7", 7, 7L, Double.NaN, true, new BigDecimal("7.10"), new UUID(1, 2))) {
            String cache = "exported" + value.getClass().getSimpleName();
            create(cache, "value-type", value.getClass().getName());
            Mutation put = new Mutation.Put(EntryText.value(value), Expiry.ETERNAL);
            store.execute(new Command.Write(store.cache(cache).id(), EntryText.value(1L), Condition.ANY, put));
            String target = " " + cache + " " + directory.resolve(cache);

            assertThat(run("export" + target)).isZero();
            assertThat(run("cache clear --yes " + cache)).isZero();
            assertThat(run("import" + target)).as(err::toString).isZero();

            assertThat(entry(cache, 1L).value()).isEqualTo(EntryText.value(value));
        }
    }

    @Test
    void importConvertsATaggedKeyToTheKeyTypeOfTheCache() throws IOException {
        create("intKeys", "key-type", Integer.class.getName());

        assertThat(importLines("intKeys", "{'key':{'long':7},'value':'v'}")).isZero();

        assertThat(entry("intKeys", 7)).isNotNull();
    }

    @Test
    void aMissingCacheNamesTheHibernateRegionOfThatName() {
        create("hibernate:books");

        assertThat(run("cache describe books")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(err.toString()).contains("'hibernate:books'").doesNotContain("cache create");
        assertThat(run("cache describe authors")).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(err.toString()).contains("concord cache create authors");
    }

    @Test
    void importDoesNotGuessTheTypeOfANumericKey() throws IOException {
        create("untyped");

        assertThat(importLines("untyped", "{'key':17,'value':'v'}")).isOne();
        assertThat(err.toString()).contains("line 1", "--key-type");
        assertThat(importLines("untyped --key-type int", "{'key':17,'value':'v'}"))
                .isZero();
        assertThat(entry("untyped", 17)).isNotNull();
    }

    @Test
    void importWarnsOnceOfAnUnknownField() throws IOException {
        create("remarks");

        assertThat(importLines(
                        "remarks",
                        "{'key':'a','value':'v'}",
                        "{'key':'b','remarks':'new','value':'v'}",
                        "{'key':'c','remarks':[{'by':'x'},{'by':['y']}],'value':'v'}"))
                .as(err::toString)
                .isZero();

        assertThat(out.toString()).containsPattern("imported +3");
        assertThat(err.toString()).contains("line 2", "remarks").hasLineCount(1);
    }
}
