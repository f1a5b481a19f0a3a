package io.concordcache.faults.operator;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** The HTTP API of one member. */
final class AdminClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Unlike {@code HttpURLConnection}, it never sends a PUT twice. */
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A response, or the lack of one. */
    record Reply(int status, JsonObject body) {
        static final int NOT_SENT = -1;
        static final int NO_RESPONSE = 0;

        boolean isOk() {
            return status / 100 == 2;
        }

        /** A field of the body; empty if it is missing or null. */
        String text(String field) {
            JsonElement value = body.get(field);
            return value == null || value.isJsonNull() ? "" : value.getAsString();
        }

        boolean isProblem(String code) {
            return text("type").equals("urn:concord:problem:" + code);
        }
    }

    private final String address;

    AdminClient(Member member) {
        this.address = addressOf(member);
    }

    static String addressOf(Member member) {
        return member.host() + ":" + (member.port() + 1);
    }

    Reply get(String path) {
        return send(request(path).GET());
    }

    Reply send(String method, String path, String json) {
        return send(request(path)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(TIMEOUT);
    }

    private static Reply send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            JsonElement body = JsonParser.parseString(response.body());
            return new Reply(response.statusCode(), body.isJsonObject() ? body.getAsJsonObject() : new JsonObject());
        } catch (ConnectException e) {
            return new Reply(Reply.NOT_SENT, new JsonObject());
        } catch (IOException e) {
            return new Reply(Reply.NO_RESPONSE, new JsonObject());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Reply(Reply.NO_RESPONSE, new JsonObject());
        }
    }
}
