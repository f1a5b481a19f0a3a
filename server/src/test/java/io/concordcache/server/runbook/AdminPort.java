package io.concordcache.server.runbook;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The HTTP API of one server. */
final class AdminPort {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** @param code 0 if the port does not answer */
    record Response(int code, String body) {
        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }

        /** A field of the body as text; empty if it is null or there was no response. */
        String field(String name) {
            return code == 0 || !json().has(name) || json().get(name).isJsonNull()
                    ? ""
                    : json().get(name).getAsString();
        }
    }

    private final String address;

    AdminPort(String address) {
        this.address = address;
    }

    String address() {
        return address;
    }

    Response get(String path) {
        return call("GET", path, null);
    }

    Response call(String method, String path, @Nullable String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .timeout(Duration.ofSeconds(90))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        json == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(json))
                .build();
        try {
            HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    Response ready() {
        return get("/health/ready");
    }

    Response status() {
        return get("/v1/status");
    }

    /** One field of each member in the status, by member name. */
    Map<String, String> members(String field) {
        Response status = status();
        Map<String, String> values = new TreeMap<>();
        if (status.code() == 200) {
            status.json().getAsJsonArray("members").forEach(each -> {
                JsonObject member = each.getAsJsonObject();
                values.put(
                        member.get("id").getAsString(),
                        member.get(field).isJsonNull() ? "" : member.get(field).getAsString());
            });
        }
        return values;
    }

    /** The sum of all series of a metric whose line contains the filter. */
    double metric(String name, String filter) {
        return get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains(filter))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
