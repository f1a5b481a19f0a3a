package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds the tests for Jakarta EE servers, which deploy the WAR. */
abstract class WarContract extends ServerContract {
    private final String heading;

    /** Takes the heading of the server's section in the manual. */
    WarContract(String heading) {
        this.heading = heading;
    }

    /** Starts a server with its files in the directory, the WAR deployed, and the URL as its default data source. */
    abstract Server deploy(Path directory, Path war, String jdbcUrl) throws IOException;

    @Override
    Server start(Path directory, String properties) throws IOException {
        return deploy(directory, war(directory, properties), database.url());
    }

    /** Copies the WAR, replaces its configuration with the manual's, and adds classes. */
    private Path war(Path directory, String properties, Class<?>... additions) throws IOException {
        String persistence = Manual.persistenceUnit()
                .replace("</properties>", Manual.snippet(heading, "<property ") + "</properties>");
        Path war = Files.copy(Path.of("target", "example.war"), directory.resolve("example.war"));
        try (FileSystem archive = FileSystems.newFileSystem(war)) {
            Path classes = archive.getPath("WEB-INF/classes");
            Files.writeString(classes.resolve("META-INF/persistence.xml"), persistence);
            Files.writeString(classes.resolve("META-INF/microprofile-config.properties"), properties);
            for (Class<?> addition : additions) {
                String file = addition.getName().replace('.', '/') + ".class";
                Files.copy(Path.of("target", "test-classes", file), classes.resolve(file));
            }
        }
        return war;
    }

    @Test
    void anAsynchronousEjbCachesAndRemovesItsAsyncResult() throws Exception {
        String product = database.newProduct();
        String path = "jobs/" + product;
        assertCached(path, "1");
        first.put(path, "2");
        assertCached(path, "2");
        assertPrice(product, 2);
        assertThat(second.status("PUT", path, "-1")).isGreaterThanOrEqualTo(400);
        assertCached(path, "2");
        assertPrice(product, 2);
    }

    @Test
    void theOptionalProducerAndHealthCheckAreDiscovered(@TempDir Path temporary) throws Exception {
        Path directory = Files.createDirectory(temporary.resolve("optional"));
        CacheServer empty = new CacheServer(temporary.resolve("concord"));
        try (Server server = deploy(
                directory,
                war(directory, Manual.properties(empty.address()), Caches.class, StoreHealth.class),
                database.url())) {
            server.awaitStart();
            assertThat(server.get("quotes/background/tea")).isEqualTo(server.get("quotes/items/tea"));
            assertThat(server.get("prices/" + database.newProduct())).isEqualTo("1");
            assertThat(empty.cache("prices").definition().maxEntries()).isEqualTo(50_000);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(server.readiness().replaceAll("\\s", ""))
                            .contains("\"name\":\"concord\"")
                            .containsPattern("\"lag\":\"?0")
                            .doesNotContain("DOWN"));
        } finally {
            empty.stop();
        }
    }
}
