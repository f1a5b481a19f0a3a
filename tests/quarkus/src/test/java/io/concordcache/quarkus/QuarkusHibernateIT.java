package io.concordcache.quarkus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second-level cache of a Quarkus application that has one Concord dependency and two persistence units. */
class QuarkusHibernateIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CREATE = "-Dschema=update";

    private static Server databases;
    private static QuarkusProject packaged;

    @BeforeAll
    static void build() throws Exception {
        databases = Server.createTcpServer("-tcpPort", "0").start();
        packaged = new QuarkusProject();
        packaged.build();
    }

    @AfterAll
    static void stopDatabases() {
        databases.stop();
    }

    /** Creates a database for each unit, and returns the option that names them. */
    private static String database() throws SQLException {
        String name = "mem:" + UUID.randomUUID();
        for (String unit : List.of("main", "archive")) {
            DriverManager.getConnection("jdbc:h2:" + name + "-" + unit + ";DB_CLOSE_DELAY=-1")
                    .close();
        }
        return "-Ddatabase=jdbc:h2:tcp://127.0.0.1:" + databases.getPort() + "/" + name;
    }

    private static String address() throws IOException {
        return FreePorts.address();
    }

    private static CacheStore open(String uri) {
        return NodeRegistry.openPrivateStore(new SettingsLoader(Map.of(), Map.of())
                .load(URI.create(uri), QuarkusHibernateIT.class.getClassLoader(), null)
                .node());
    }

    private static String page(String name) {
        return name + " SMALL, " + name + ", euro";
    }

    /** Reads until both entities and the query are hits. Each read must return the expected page. */
    private static void assertCached(QuarkusProcess application, String unit, String expected) {
        await().atMost(TIMEOUT).until(() -> {
            long before = Long.parseLong(application.call(unit + "/hits"));
            assertThat(application.call(unit + "/read")).isEqualTo(expected);
            return Long.parseLong(application.call(unit + "/hits")) == before + 3;
        });
    }

    @Test
    void embeddedMembersSeeEachOthersCommitsInBothUnits() throws Exception {
        String database = database();
        List<String> addresses = List.of(address(), address(), address());
        String members = "-Dconcord.members=" + String.join(",", addresses);
        try (QuarkusProcess a = packaged.run(database, members, "-Dconcord.member=" + addresses.get(0), CREATE);
                QuarkusProcess b = packaged.run(database, members, "-Dconcord.member=" + addresses.get(1));
                QuarkusProcess c = packaged.run(database, members, "-Dconcord.member=" + addresses.get(2))) {
            List.of(a, b, c).forEach(QuarkusProcess::awaitStart);
            for (String write : List.of("merge/tea", "merge/milk", "native/rice", "jdbc/salt", "auto-commit/oil")) {
                a.call("main/" + write);
                b.call("archive/" + write + "-old");
                String name = write.substring(write.indexOf('/') + 1);
                for (QuarkusProcess each : List.of(a, b, c)) {
                    assertCached(each, "main", page(name));
                    assertCached(each, "archive", page(name + "-old"));
                }
            }
            try (CacheStore store = open("concord://" + addresses.get(0))) {
                assertThat(store.cache(CacheDefinition.nameOfRegion("products"))
                                .definition()
                                .maxEntries())
                        .isEqualTo(500);
            }
        }
    }

    /** The canary of the test above. */
    @Test
    void withoutTheRequestQuarkusKeepsItsLocalCache() throws Exception {
        String database = database();
        try (QuarkusProcess a = packaged.run(database, "-Dconcord.hibernate.enabled=false", CREATE);
                QuarkusProcess b = packaged.run(database, "-Dconcord.hibernate.enabled=false")) {
            List.of(a, b).forEach(QuarkusProcess::awaitStart);
            a.call("main/merge/tea");
            assertCached(b, "main", page("tea"));
            a.call("main/merge/milk");
            assertThat(b.call("main/read")).isEqualTo(page("tea"));
        }
    }

    @Test
    void aSingleNodeStartsWithoutAWarning() throws Exception {
        try (QuarkusProcess application = packaged.run(database(), CREATE)) {
            application.awaitStart();
            application.call("main/merge/tea");
            assertCached(application, "main", page("tea"));
            application.call("main/jdbc/salt");
            assertCached(application, "main", page("salt"));
            assertThat(application.log())
                    .contains("and on the application's data sources")
                    .doesNotContain("WARN", "ERROR");
        }
    }

    @Test
    void automaticCachingNeedsNoAnnotationAndNoHint() throws Exception {
        try (QuarkusProcess application = packaged.run(database(), CREATE, "-Dconcord.hibernate.automatic=true")) {
            application.awaitStart();
            for (String text : List.of("old", "new")) {
                application.call("note/write/" + text);
                await().atMost(TIMEOUT).until(() -> {
                    long before = Long.parseLong(application.call("main/hits"));
                    assertThat(application.call("note/show")).isEqualTo(text + ", " + text);
                    return Long.parseLong(application.call("main/hits")) == before + 2;
                });
            }
            assertThat(application.log()).doesNotContain("WARN", "ERROR");
        }
    }

    @Test
    void theOutboxInvalidatesWhatWasWrittenDuringAnOutage(@TempDir Path directory) throws Exception {
        String address = address();
        String server = "concord:local?durability=disk&members=" + address + "&directory=" + directory;
        String[] options = {
            database(), CREATE, "-Dconcord.servers=" + address, "-Dconcord.hibernate.on-unavailable=outbox"
        };
        CacheStore store = open(server);
        try (QuarkusProcess reader = packaged.run(options)) {
            reader.awaitStart();
            try (QuarkusProcess writer = packaged.run(options)) {
                writer.awaitStart();
                writer.call("main/merge/tea");
                assertCached(reader, "main", page("tea"));
                store.close();
                writer.call("main/merge/milk");
            }
            assertThat(reader.call("main/read")).isEqualTo(page("milk"));
            store = open(server);
            assertCached(reader, "main", page("milk"));
        } finally {
            store.close();
        }
    }

    @Test
    void aLiveReloadRestartsTheMemberAndIgnoresValuesOfTheOldMapping(@TempDir Path directory) throws Exception {
        QuarkusProject project = new QuarkusProject();
        String member =
                "concord.members=" + address() + "\nconcord.durability=disk\nconcord.directory=" + directory + "\n";
        project.edit(QuarkusProject.PROPERTIES, text -> member + text);
        try (QuarkusProcess application = project.dev(database(), CREATE)) {
            application.awaitStart();
            application.call("main/merge/tea");
            assertCached(application, "main", page("tea"));

            project.edit(QuarkusProject.PRODUCT, text -> text.replace("return name", "return \"new \" + name"));
            await().atMost(TIMEOUT).until(() -> application.call("main/read").startsWith("new"));
            assertCached(application, "main", "new " + page("tea"));

            project.edit(
                    QuarkusProject.PRODUCT,
                    text -> text.replace("String name", "String brand, name").replace("\"new \"", "brand + \" \""));
            await().atMost(TIMEOUT).until(() -> !application.call("main/read").startsWith("new"));
            assertCached(application, "main", "null " + page("tea"));
            application.call("main/merge/milk");
            assertCached(application, "main", "null " + page("milk"));
            application.call("main/jdbc/salt");
            assertCached(application, "main", "null " + page("salt"));
            assertThat(application.log()).doesNotContain("ERROR");
        }
    }

    @Test
    void startupFailsForAUnitThatCannotUseTheCacheUnlessItIsExcluded() throws Exception {
        QuarkusProject project = new QuarkusProject();
        String unreachable = address();
        project.edit(QuarkusProject.PROPERTIES, text -> text + """
                quarkus.hibernate-orm.archive.second-level-caching-enabled=false
                quarkus.datasource.reactive=false
                quarkus.datasource.archive.reactive=false
                quarkus.datasource.events.db-kind=postgresql
                quarkus.datasource.events.jdbc=false
                quarkus.datasource.events.reactive.url=postgresql://%s/events
                quarkus.hibernate-orm.events.datasource=events
                quarkus.hibernate-orm.events.database.start-offline=true
                quarkus.hibernate-orm.events.packages=io.concordcache.quarkus.shop
                """.formatted(unreachable));
        project.build("-Preactive");
        for (var cause : Map.of("events", "'archive' has disabled it", "archive", "'events' is reactive")
                .entrySet()) {
            try (QuarkusProcess application =
                    project.run(database(), "-Dconcord.hibernate.excluded-units=" + cause.getKey())) {
                assertThat(application.awaitExit()).isOne();
                assertThat(application.log()).contains(cause.getValue());
            }
        }
        try (QuarkusProcess application =
                project.run(database(), CREATE, "-Dconcord.hibernate.excluded-units=archive,events")) {
            application.awaitStart();
            application.call("main/merge/tea");
            assertCached(application, "main", page("tea"));
        }
    }
}
