package io.concordcache.admin;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** An HTTP response. The body must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record AdminResponse(int status, String type, byte[] body, Map<String, String> headers) {
    private static final byte[] NOTHING = new byte[0];

    static final String JSON = "application/json";
    static final String BINARY = "application/octet-stream";
    static final String TEXT = "text/plain; charset=utf-8";

    static AdminResponse json(int status, Object value) {
        return new AdminResponse(status, JSON, Json.text(value).getBytes(StandardCharsets.UTF_8), Map.of());
    }

    static AdminResponse json(Object value) {
        return json(200, value);
    }

    static AdminResponse text(String type, String text) {
        return new AdminResponse(200, type, text.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    static AdminResponse noContent() {
        return new AdminResponse(204, "", NOTHING, Map.of());
    }

    AdminResponse withHeader(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new AdminResponse(status, type, body, more);
    }
}
