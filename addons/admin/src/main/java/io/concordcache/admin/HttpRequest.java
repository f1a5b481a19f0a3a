package io.concordcache.admin;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An HTTP request whose body is read on demand. */
final class HttpRequest {
    private final HttpExchange exchange;
    private final int maxBody;
    private final PayloadLimiter.Reservation memory;
    private final CallerPermissions caller;
    private final Map<String, String> path;
    private final Map<String, String> query;
    private String note = "";

    HttpRequest(
            HttpExchange exchange,
            int maxBody,
            PayloadLimiter.Reservation memory,
            CallerPermissions caller,
            Map<String, String> path,
            Map<String, String> query) {
        this.exchange = exchange;
        this.maxBody = maxBody;
        this.memory = memory;
        this.caller = caller;
        this.path = path;
        this.query = query;
    }

    /** Waits until the heap has room for a response with this many bytes of values. */
    void reserveResponseMemory(long bytes) {
        memory.require(bytes);
    }

    CallerPermissions caller() {
        return caller;
    }

    /** Sets the detail from the body that the audit log records. */
    void note(@Nullable String text) {
        note = text == null ? "" : text;
    }

    String note() {
        return note;
    }

    /** Returns a path variable of the route. */
    String path(String name) {
        String value = path.get(name);
        if (value == null) {
            throw new IllegalStateException("the route has no path variable " + name);
        }
        return value;
    }

    @Nullable
    String query(String name) {
        return query.get(name);
    }

    @Nullable
    String header(String name) {
        return exchange.getRequestHeaders().getFirst(name);
    }

    /** Returns all values of this header, joined by commas; empty if there is none. */
    String headers(String name) {
        return String.join(", ", exchange.getRequestHeaders().getOrDefault(name, List.of()));
    }

    /** Returns the content type in lower case and without parameters; empty if there is none. */
    String mediaType() {
        String type = header("Content-Type");
        return type == null ? "" : type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    /** Reads the whole body, whose content type must be JSON. */
    byte[] jsonBody() throws IOException {
        if (!mediaType().equals(AdminResponse.JSON)) {
            throw ProblemException.of(415, "wrong-media-type", "the content type must be " + AdminResponse.JSON);
        }
        return body();
    }

    /** Reads the whole body. Blocks. */
    byte[] body() throws IOException {
        if (contentLength() <= maxBody) {
            memory.require(header("Transfer-Encoding") == null ? contentLength() : maxBody);
        }
        InputStream in = exchange.getRequestBody();
        byte[] body = contentLength() > maxBody ? new byte[0] : in.readNBytes(maxBody);
        if (contentLength() > maxBody || in.read() >= 0) {
            if (contentLength() <= 2L * maxBody) {
                drain(in);
            }
            throw ProblemException.of(413, "body-too-large", "request body is larger than " + maxBody + " bytes");
        }
        return body;
    }

    /** Discards the rest of the body, so that a caller that is still sending receives the response. */
    private void drain(InputStream in) throws IOException {
        byte[] buffer = new byte[1 << 13];
        for (long left = maxBody; left > 0; ) {
            int count = in.read(buffer);
            if (count < 0) {
                return;
            }
            left -= count;
        }
    }

    private long contentLength() {
        String length = header("Content-Length");
        try {
            return length == null ? 0 : Long.parseLong(length.strip());
        } catch (NumberFormatException e) {
            throw ProblemException.badRequest("Content-Length is not a number");
        }
    }

    /** Splits a path into its decoded segments. Unlike in a query, a plus is not a space. */
    static List<String> segments(String rawPath) {
        List<String> segments = new ArrayList<>();
        for (String segment : rawPath.substring(1).split("/", -1)) {
            segments.add(decode(segment.replace("+", "%2B")));
        }
        return segments;
    }

    /** Parses the query parameters; each may be given once. */
    static Map<String, String> parameters(@Nullable String rawQuery) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (rawQuery == null || rawQuery.isEmpty()) {
            return parameters;
        }
        for (String each : rawQuery.split("&", -1)) {
            String[] parts = each.split("=", 2);
            String value = parts.length == 2 ? decode(parts[1]) : "";
            if (parameters.put(decode(parts[0]), value) != null) {
                throw ProblemException.badRequest("the parameter '" + decode(parts[0]) + "' is given twice");
            }
        }
        return parameters;
    }

    /**
     * Decodes a part of a {@link java.net.URI}, whose escapes are well-formed. It goes through bytes, because {@link URLDecoder} would
     * replace invalid UTF-8, and so name another key.
     */
    private static String decode(String text) {
        byte[] bytes = URLDecoder.decode(text, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw ProblemException.badRequest("the URL is not valid UTF-8");
        }
    }
}
