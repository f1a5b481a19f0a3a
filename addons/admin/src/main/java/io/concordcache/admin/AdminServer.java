package io.concordcache.admin;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.concordcache.admin.write.KeyLockedException;
import io.concordcache.metrics.ConcordMetrics;
import io.concordcache.raft.access.AccessFileWatcher;
import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.access.CallerIdentity;
import io.concordcache.raft.access.LogEscaper;
import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.tls.FileChangeDetector;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a member's admin port: the HTTP API, health, metrics and the console; see {@code docs/admin.md}. Thread-safe.
 * Uses up to {@value #THREADS} threads of its own. Closes a connection whose request is not received within
 * {@value #REQUEST_SECONDS} s, or whose response is not consumed within {@value #ANSWER_SECONDS} s.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final int THREADS = 32;
    private static final int CONNECTIONS = 200;
    private static final int SLICE_BYTES = 16 << 10;
    private static final int REQUEST_SECONDS = 30;
    /** Longer than it takes to add a member. */
    private static final int ANSWER_SECONDS = 120;

    private static final int IDLE_SECONDS = 30;
    /** The most refusals per second that are logged individually. */
    private static final int REFUSALS = 20;

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    static {
        // The JDK's HTTP server reads its limits only from system properties, for the whole JVM.
        limit("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
        limit("sun.net.httpserver.maxRspTime", ANSWER_SECONDS);
        limit("sun.net.httpserver.idleInterval", IDLE_SECONDS);
        limit("jdk.httpserver.maxConnections", CONNECTIONS);
        if (System.getProperty("sun.net.httpserver.nodelay") == null) {
            System.setProperty("sun.net.httpserver.nodelay", "true");
        }
    }

    private static void limit(String property, int value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, String.valueOf(value));
        }
    }

    private final HttpServer server;
    private final ThreadPoolExecutor executor;
    private final @Nullable Tls tls;
    private final @Nullable AccessFileWatcher access;
    /** Whether a certificate is the only credential that there is, and the member's own port requires one. */
    private final boolean needsCertificate;

    private final @Nullable ScheduledExecutorService accessTimer;
    private final RateLimitedLogger refusals =
            new RateLimitedLogger(LoggerFactory.getLogger(AuditLog.NAME), REFUSALS, Duration.ofSeconds(1));
    private final int maxBody;
    private final PayloadLimiter payloads;
    private final MetricsRoutes metrics;
    private final List<Route> routes = new ArrayList<>();

    /**
     * Opens the port. If the member's own port needs credentials, so does this one: see {@link AdminSettings}.
     *
     * @param store the member's store; closing the port does not close it
     * @throws StartException if the port is in use, or a TLS or access file is invalid
     */
    public static AdminServer start(CacheStore store, AdminSettings settings) {
        Path accessFile = settings.accessFile() == null ? securityOf(store).accessFile() : settings.accessFile();
        AccessFileWatcher access = accessFile == null ? null : AccessFileWatcher.open(accessFile);
        Tls tls = settings.tls() == null ? null : Tls.openForAdminPort(settings.tls());
        try {
            return new AdminServer(store, settings, access, tls);
        } catch (IOException e) {
            if (tls != null) {
                tls.close();
            }
            InetSocketAddress at = settings.address();
            throw new StartException(
                    "the admin port cannot listen on " + at.getHostString() + ":" + at.getPort() + " (" + e.getMessage()
                            + "); choose another port, or stop the process that uses it",
                    e);
        }
    }

    private static SecuritySettings securityOf(CacheStore store) {
        try {
            return store.admin() instanceof SecuritySettings.Source member
                    ? member.security()
                    : SecuritySettings.LOOPBACK;
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.NO_CLUSTER) {
                throw e;
            }
            return SecuritySettings.LOOPBACK;
        }
    }

    private AdminServer(CacheStore store, AdminSettings settings, @Nullable AccessFileWatcher access, @Nullable Tls tls)
            throws IOException {
        this.tls = tls;
        this.access = access;
        TlsSettings memberTls = securityOf(store).tls();
        this.needsCertificate = access == null && memberTls != null && memberTls.demandClientCertificate();
        this.maxBody = settings.maxBody();
        this.payloads = new PayloadLimiter(store.memory().bufferLimit(), store.operationTimeout());
        server = tls == null ? HttpServer.create(settings.address(), 0) : createHttpsServer(settings.address(), tls);
        AtomicInteger number = new AtomicInteger();
        executor = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                task -> DaemonThreads.newThread("concord-admin-" + number.incrementAndGet(), task));
        executor.allowCoreThreadTimeOut(true);
        server.setExecutor(executor);
        metrics = new MetricsRoutes(new ConcordMetrics(store));
        routes.addAll(StaticRoutes.routes());
        routes.addAll(new ClusterRoutes(store).routes());
        routes.addAll(new UsageRoutes(store).routes());
        routes.addAll(new CacheRoutes(store).routes());
        routes.addAll(new EntryRoutes(store).routes());
        routes.addAll(new BulkRoutes(store).routes());
        routes.addAll(metrics.routes());
        server.createContext("/", this::handle);
        server.start();
        accessTimer = access == null
                ? null
                : FileChangeDetector.startPolling("concord-admin-access", access::reloadIfChanged);
    }

    private static HttpsServer createHttpsServer(InetSocketAddress address, Tls tls) throws IOException {
        HttpsServer server = HttpsServer.create(address, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(new ReloadingSslContext(tls)) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters all = tls.context().getDefaultSSLParameters();
                all.setProtocols(Tls.PROTOCOLS.toArray(new String[0]));
                if (tls.demandsClientCertificate()) {
                    all.setNeedClientAuth(true);
                } else {
                    all.setWantClientAuth(true);
                }
                parameters.setSSLParameters(all);
            }
        });
        return server;
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Returns the URL of the console. */
    public String url() {
        return (tls == null ? "http://" : "https://") + numericAddress(address()) + "/";
    }

    private static String numericAddress(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    List<Route> routes() {
        return routes;
    }

    private void handle(HttpExchange exchange) {
        try (exchange;
                PayloadLimiter.Reservation memory = payloads.open()) {
            send(exchange, respond(exchange, memory));
        } catch (IOException e) {
            LOG.debug("a caller disconnected", e);
        }
    }

    private AdminResponse respond(HttpExchange exchange, PayloadLimiter.Reservation memory) {
        String path = exchange.getRequestURI().getRawPath();
        try {
            return dispatch(exchange, path, memory);
        } catch (ProblemException e) {
            return e.toResponse(path);
        } catch (StoreException e) {
            return ProblemException.of(e).toResponse(path);
        } catch (KeyLockedException e) {
            return ProblemException.of(423, "locked", String.valueOf(e.getMessage()))
                    .toResponse(path);
        } catch (IllegalArgumentException e) {
            return ProblemException.badRequest(String.valueOf(e.getMessage())).toResponse(path);
        } catch (IOException e) {
            return ProblemException.badRequest("request body is incomplete").toResponse(path);
        } catch (RuntimeException | Error e) {
            LOG.error("{} {} failed", exchange.getRequestMethod(), LogEscaper.escape(path), e);
            return ProblemException.of(500, "failed", "internal error; see the server log")
                    .toResponse(path);
        }
    }

    private AdminResponse dispatch(HttpExchange exchange, String path, PayloadLimiter.Reservation memory)
            throws IOException {
        checkOrigin(exchange);
        List<String> segments = HttpRequest.segments(path);
        String method = exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
        Set<String> allowed = new LinkedHashSet<>();
        for (Route route : routes) {
            Map<String, String> parts = route.match(segments);
            if (parts != null && route.method().equals(method)) {
                return invoke(exchange, route, parts, memory);
            }
            if (parts != null) {
                allowed.add(route.method());
            }
        }
        CallerPermissions caller = caller(exchange); // only authorized callers may learn which routes exist
        requireCertificate(exchange, caller);
        require(exchange, caller, Needs::anyRole);
        throw allowed.isEmpty()
                ? ProblemException.notFound("no such route; see /openapi.json")
                : ProblemException.methodNotAllowed(String.join(", ", allowed));
    }

    private AdminResponse invoke(
            HttpExchange exchange, Route route, Map<String, String> parts, PayloadLimiter.Reservation memory)
            throws IOException {
        CallerPermissions caller = caller(exchange);
        if (route.permission() != RoutePermission.NONE && !route.path().equals(MetricsRoutes.PATH)) {
            requireCertificate(exchange, caller);
        }
        require(exchange, caller, needs -> route.permission().addTo(needs, parts.get("cache")));
        HttpRequest request = null;
        String result = "failed";
        try {
            request = new HttpRequest(exchange, maxBody, memory, caller, parts, query(exchange, route));
            AdminResponse answer = route.handler().handle(request);
            result = "done";
            return answer;
        } catch (IOException | RuntimeException e) {
            result = "failed: " + e.getMessage();
            throw e;
        } finally {
            if (route.audited()) {
                String note = request == null ? "" : " " + request.note();
                AuditLog.log(caller.name(), remoteAddress(exchange), (requestLine(exchange) + note).strip(), result);
            }
        }
    }

    /** Responds with 403, because 401 would ask for a token, which cannot help. */
    private void requireCertificate(HttpExchange exchange, CallerPermissions caller) {
        if (needsCertificate && !caller.hasCertificate()) {
            throw refused(
                    exchange,
                    ProblemException.of(
                            403,
                            "certificate-required",
                            "this member requires a client certificate; present one over HTTPS, or set access.file and use a token"));
        }
    }

    private void require(HttpExchange exchange, CallerPermissions caller, Consumer<Needs> asked) {
        try {
            caller.require(asked);
        } catch (RequestRejectedException e) {
            auditRefusal(exchange, caller.name(), e);
            throw caller.granted().isEmpty() ? ProblemException.unauthenticated(String.valueOf(e.getMessage())) : e;
        }
    }

    private static Map<String, String> query(HttpExchange exchange, Route route) {
        Map<String, String> query =
                HttpRequest.parameters(exchange.getRequestURI().getRawQuery());
        for (String name : query.keySet()) {
            if (!route.parameters().contains(name)) {
                throw ProblemException.badRequest("unknown parameter '" + name + "'; the parameters are "
                        + route.parameters().stream().sorted().toList());
            }
        }
        return query;
    }

    private CallerPermissions caller(HttpExchange exchange) {
        PeerCertificate peer = exchange instanceof HttpsExchange secured
                ? PeerCertificate.of(secured.getSSLSession())
                : PeerCertificate.NOBODY;
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        String[] parts = header == null ? new String[0] : header.strip().split("\\s+", 2);
        Token token = parts.length == 2 && parts[0].equalsIgnoreCase("Bearer") ? Token.of(parts[1]) : null;
        return new CallerPermissions(new CallerIdentity(peer, token), access == null ? null : access.grants());
    }

    /**
     * Guards against DNS rebinding and cross-site request forgery, since foreign pages in a local browser can reach the
     * port. Without access control, the Host header must name this machine. A page of another origin may never change
     * anything.
     */
    private void checkOrigin(HttpExchange exchange) {
        Headers headers = exchange.getRequestHeaders();
        String host = headers.getFirst("Host");
        if (access == null && !isLocalHost(host)) {
            throw refused(
                    exchange,
                    ProblemException.of(
                            403,
                            "wrong-host",
                            "without access.file, the Host header must be localhost or the port's own address"));
        }
        boolean changes = !Set.of("GET", "HEAD").contains(exchange.getRequestMethod());
        String origin = headers.getFirst("Origin");
        boolean foreign = (origin != null && !origin.equals((tls == null ? "http://" : "https://") + host))
                || "cross-site".equals(headers.getFirst("Sec-Fetch-Site"));
        if (changes && foreign) {
            throw refused(
                    exchange,
                    ProblemException.of(403, "wrong-origin", "cross-origin requests may not change anything"));
        }
    }

    private boolean isLocalHost(@Nullable String host) {
        if (host == null) {
            return true; // not a browser
        }
        try {
            String name = URI.create("http://" + host).getHost();
            String own = address().getAddress().getHostAddress();
            return name != null
                    && (name.equals("localhost")
                            || name.equals(own)
                            || name.equals("[" + own + "]")
                            || name.equals("[::1]")
                            || name.matches("127(\\.\\d{1,3}){3}"));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private ProblemException refused(HttpExchange exchange, ProblemException why) {
        auditRefusal(exchange, "anybody", why);
        return why;
    }

    private void auditRefusal(HttpExchange exchange, String who, RuntimeException why) {
        if (refusals.tryAcquire()) {
            AuditLog.log(
                    who,
                    remoteAddress(exchange),
                    requestLine(exchange),
                    "failed: " + why.getMessage() + refusals.suppressedSuffix());
        }
    }

    /**
     * Returns the numeric address only. With TLS the JDK also resolves a host name, which the caller's DNS controls.
     */
    private static String remoteAddress(HttpExchange exchange) {
        return "/" + numericAddress(exchange.getRemoteAddress());
    }

    private static String requestLine(HttpExchange exchange) {
        return exchange.getRequestMethod() + " " + exchange.getRequestURI();
    }

    private void send(HttpExchange exchange, AdminResponse answer) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Content-Security-Policy", POLICY);
        headers.set("Cache-Control", "no-store");
        if (!answer.type().isEmpty()) {
            headers.set("Content-Type", answer.type());
        }
        answer.headers().forEach(headers::set);
        boolean bare = exchange.getRequestMethod().equals("HEAD") || answer.status() == 204 || answer.status() == 304;
        if (bare || answer.body().length == 0) {
            exchange.sendResponseHeaders(answer.status(), -1);
            return;
        }
        exchange.sendResponseHeaders(answer.status(), answer.body().length);
        // Writes in slices, because the JDK's server keeps a buffer of twice the largest write for each connection.
        for (int from = 0; from < answer.body().length; from += SLICE_BYTES) {
            exchange.getResponseBody().write(answer.body(), from, Math.min(SLICE_BYTES, answer.body().length - from));
        }
        exchange.getResponseBody().close();
    }

    /** Closes the port and aborts requests in flight. */
    @Override
    public void close() {
        server.stop(0);
        if (accessTimer != null) {
            accessTimer.shutdownNow();
        }
        executor.shutdownNow();
        metrics.close();
        if (tls != null) {
            tls.close();
        }
    }
}
