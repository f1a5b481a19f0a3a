package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cache that is created over HTTP takes the server's settings, and its description says where each value came from. */
@Timeout(60)
@Tag("slow")
class HttpCacheSettingsTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static ServerRuntime runtime;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("server.yaml"), """
                caches:
                  "tokens*":
                    time-to-live: 1h
                """);
        ServerSettings settings = ServerSettings.load(
                new SettingsLoader(Map.of("CONCORD_CACHES_DEFAULT_MAX_ENTRIES", "50000"), Map.of()),
                file.toString(),
                Map.of("listen", LocalCluster.freeMembers("one").get(0).address()));
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        runtime = new ServerRuntime(new AdminSettings(anyPort, null, null, 64 << 10));
        assertThat(runtime.start(settings)).isNotNull();
    }

    @AfterAll
    static void stopServer() {
        runtime.close();
    }

    /** Single quotes in the body stand for double quotes. */
    private static JsonObject call(String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(runtime.adminUrl() + "v1/caches" + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static String origin(JsonObject cache, String setting) {
        return cache.getAsJsonObject("attributes").get(setting + "-from").getAsString();
    }

    private static long minutesToLive(String cache) throws Exception {
        call("PUT", "/" + cache + "/entries/k", "'v'");
        long millis =
                call("GET", "/" + cache + "/entries/k", "").get("ttlMillis").getAsLong();
        return Math.round(millis / 60_000.0);
    }

    @Test
    void missingFieldsComeFromTheServersSettings() throws Exception {
        JsonObject created = call("POST", "", "{'name':'tokens-a','maxEntries':null}");

        JsonObject cache = call("GET", "/tokens-a", "");
        assertThat(cache.get("maxEntries").getAsLong()).isEqualTo(50_000);
        assertThat(minutesToLive("tokens-a")).isEqualTo(60);
        assertThat(origin(cache, "max-entries")).isEqualTo("server (environment CONCORD_CACHES_DEFAULT_MAX_ENTRIES)");
        assertThat(origin(cache, "time-to-live")).matches("server \\(.*server.yaml:3\\)");
        assertThat(origin(cache, "max-bytes")).isEqualTo("default");
        assertThat(created.get("attributes")).isEqualTo(cache.get("attributes"));
    }

    @Test
    void givenFieldsOverrideTheServersSettings() throws Exception {
        call("POST", "", "{'name':'tokens-b','maxEntries':7,'ttl':'5m'}");

        JsonObject cache = call("GET", "/tokens-b", "");
        assertThat(cache.get("maxEntries").getAsLong()).isEqualTo(7);
        assertThat(minutesToLive("tokens-b")).isEqualTo(5);
        assertThat(origin(cache, "max-entries")).isEqualTo("cache create");
        assertThat(origin(cache, "time-to-live")).isEqualTo("cache create");
    }
}
