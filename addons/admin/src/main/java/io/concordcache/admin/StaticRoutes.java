package io.concordcache.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Serves the console, the API explorer and the OpenAPI document from a fixed list of resources. */
final class StaticRoutes {
    private static final String HTML = "text/html; charset=utf-8";
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final List<String> MODULES = List.of(
            "actions",
            "caches",
            "charts",
            "cluster",
            "dom",
            "entry-list",
            "entry-panel",
            "format",
            "health",
            "http",
            "regions",
            "session",
            "tables",
            "theme");

    private StaticRoutes() {}

    static List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        add(routes, "/", "console.html", HTML);
        add(routes, "/console.js", "console.js", SCRIPT);
        for (String module : MODULES) {
            add(routes, "/js/" + module + ".js", "js/" + module + ".js", SCRIPT);
        }
        add(routes, "/console.css", "console.css", "text/css; charset=utf-8");
        add(routes, "/icon.svg", "icon.svg", "image/svg+xml");
        add(routes, "/api", "api.html", HTML);
        add(routes, "/api.js", "api.js", SCRIPT);
        add(routes, "/openapi.json", "openapi.json", AdminResponse.JSON);
        return routes;
    }

    private static void add(List<Route> routes, String path, String file, String type) {
        AdminResponse page = new AdminResponse(200, type, read(file), Map.of("Cache-Control", "no-cache"));
        routes.add(Route.open(path, request -> page));
    }

    private static byte[] read(String file) {
        try (InputStream in = StaticRoutes.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("the jar lacks " + file);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
