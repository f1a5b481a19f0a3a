package io.concordcache.examples.sessions;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a user who logs in once and then keeps opening pages. Each page consists of concurrent requests to random
 * instances, and each request changes a different session attribute.
 */
final class Browser implements Runnable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\"[^>]*value=\"([^\"]+)\"");
    private static final int PARTS = 4;
    private static final long READING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int REDIRECT = 302;
    private static final int UNAVAILABLE = 503;

    private final List<Instance> instances;
    private final BooleanSupplier keepRunning;
    private final Queue<Long> nanos;
    private final AtomicInteger logouts;
    private final AtomicInteger lost;
    private volatile String cookie = "none=";

    /**
     * Creates a user without a session.
     *
     * @param nanos collects the latency of each request
     * @param logouts counts redirects to the login page
     * @param lost counts lost session attributes
     */
    Browser(
            List<Instance> instances,
            BooleanSupplier keepRunning,
            Queue<Long> nanos,
            AtomicInteger logouts,
            AtomicInteger lost) {
        this.instances = instances;
        this.keepRunning = keepRunning;
        this.nanos = nanos;
        this.logouts = logouts;
        this.lost = lost;
    }

    @Override
    public void run() {
        login();
        for (int page = 0; keepRunning.getAsBoolean(); page++) {
            String now = String.valueOf(page);
            List<CompletableFuture<HttpResponse<String>>> parts = IntStream.range(0, PARTS)
                    .mapToObj(part ->
                            CompletableFuture.supplyAsync(() -> open("/remember/part" + part + "/" + now, null)))
                    .toList();
            parts.forEach(CompletableFuture::join);
            String remembered = open("/remembered", null).body();
            for (int part = 0; part < PARTS; part++) {
                if (!remembered.contains("\"part" + part + "\":\"" + now + "\"")) {
                    lost.incrementAndGet();
                }
            }
            LockSupport.parkNanos(READING_NANOS);
        }
    }

    private void login() {
        Matcher token = TOKEN.matcher(open("/login", null).body());
        if (!token.find()) {
            throw new IllegalStateException("the login page has no CSRF token");
        }
        open("/login", "username=ann&password=secret&_csrf=" + token.group(1));
    }

    /** Tries the instances in random order until one responds, as a load balancer does. */
    private HttpResponse<String> open(String path, @Nullable String form) {
        List<Instance> order = new ArrayList<>(instances);
        Collections.shuffle(order);
        long began = System.nanoTime();
        for (int i = 0; ; i++) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                            "http://127.0.0.1:" + order.get(i % order.size()).port() + path))
                    .timeout(Duration.ofSeconds(30))
                    .header("Cookie", cookie);
            if (form != null) {
                request.header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form));
            }
            try {
                HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != UNAVAILABLE) {
                    nanos.add(System.nanoTime() - began);
                    took(response, form != null);
                    return response;
                }
            } catch (IOException e) {
                if (i > 1_000) {
                    throw new IllegalStateException("no instance responds", e);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private void took(HttpResponse<String> response, boolean isLogin) {
        response.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.split(";", 2)[0]);
        if (!isLogin && response.statusCode() == REDIRECT) {
            logouts.incrementAndGet(); // redirected to the login page
        }
    }
}
