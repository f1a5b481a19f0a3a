package io.concordcache.admin;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP method and path with its handler.
 *
 * @param path a template such as {@code /v1/caches/{cache}}
 * @param permission the permission that the caller must have
 * @param audited whether calls are written to the audit log
 * @param parameters the allowed query parameters
 */
record Route(
        String method,
        String path,
        RoutePermission permission,
        boolean audited,
        Set<String> parameters,
        Handler handler) {

    interface Handler {
        AdminResponse handle(HttpRequest request) throws IOException;
    }

    static Route open(String path, Handler handler) {
        return new Route("GET", path, RoutePermission.NONE, false, Set.of(), handler);
    }

    static Route any(String path, Handler handler) {
        return new Route("GET", path, RoutePermission.ANY, false, Set.of(), handler);
    }

    static Route read(String method, String path, Handler handler, String... parameters) {
        return new Route(method, path, RoutePermission.READ, false, Set.of(parameters), handler);
    }

    static Route write(String method, String path, Handler handler, String... parameters) {
        return new Route(method, path, RoutePermission.WRITE, false, Set.of(parameters), handler);
    }

    static Route admin(String method, String path, Handler handler) {
        return new Route(method, path, RoutePermission.ADMIN, true, Set.of(), handler);
    }

    static Route cluster(String method, String path, Handler handler) {
        return new Route(method, path, RoutePermission.CLUSTER, true, Set.of(), handler);
    }

    Route withAudit() {
        return new Route(method, path, permission, true, parameters, handler);
    }

    /** Returns the path variables if the path matches, else null. */
    @Nullable
    Map<String, String> match(List<String> segments) {
        String[] parts = path.substring(1).split("/", -1);
        if (parts.length != segments.size()) {
            return null;
        }
        Map<String, String> named = new LinkedHashMap<>();
        for (int i = 0; i < parts.length; i++) {
            String part = parts[i];
            if (part.startsWith("{")) {
                named.put(part.substring(1, part.length() - 1), segments.get(i));
            } else if (!part.equals(segments.get(i))) {
                return null;
            }
        }
        return named;
    }
}
