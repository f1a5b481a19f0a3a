package io.concordcache.benchmarks.statements;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.hibernate.SessionFactory;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a model on their own database, with the server of their cache if they are clients.
 *
 * @param <R> a request
 */
public final class Deployment<R> implements AutoCloseable {
    private final ObservedDatabase database;
    private final List<SessionFactory> factories = new ArrayList<>();
    private final List<Function<R, List<String>>> instances = new ArrayList<>();
    private @Nullable CacheManager server;
    private String address = "";

    private Deployment(ObservedDatabase database) {
        this.database = database;
    }

    /** Fills the database, starts the instances, and stops them after the measurement. */
    public static <R, T> T measure(
            Model<R> model,
            CacheSetup cache,
            Supplier<ObservedDatabase> databases,
            Function<Deployment<R>, T> measurement) {
        try (ObservedDatabase database = databases.get();
                Deployment<R> deployment = new Deployment<>(database)) {
            model.install(database.dataSource());
            for (int i = 0; i < cache.instances(); i++) {
                deployment.addInstance(model, cache);
            }
            var _ = database.drainStatements();
            return measurement.apply(deployment);
        }
    }

    private void addInstance(Model<R> model, CacheSetup cache) {
        Map<String, Object> settings =
                new HashMap<>(cache.settings(model.regions().values(), this::clientUri));
        settings.put("jakarta.persistence.nonJtaDataSource", database.dataSource());
        SessionFactory factory = model.open(cache.caching(), settings);
        factories.add(factory);
        instances.add(model.start(factory, cache.caching()));
    }

    /** Starts the server on the first call. Each instance gets another URI, because the users of one URI in a JVM share a client. */
    private String clientUri() {
        if (server == null) {
            address = freeAddress();
            URI member = URI.create("concord:local?durability=memory&members=" + address + "&member=" + address);
            server = Caching.getCachingProvider("io.concordcache.jcache.ConcordCachingProvider")
                    .getCacheManager(member, null);
        }
        return "concord://" + address + "?operation-timeout=" + (30 + factories.size()) + "s";
    }

    /** Returns the host and port of a loopback socket that is not in use. */
    public static String freeAddress() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Serves one request at a time. The instances take turns. */
    public List<Response> serve(List<R> requests) {
        List<Response> responses = new ArrayList<>();
        for (R request : requests) {
            List<String> page =
                    instances.get(responses.size() % instances.size()).apply(request);
            responses.add(new Response(request, page, database.drainStatements()));
        }
        return responses;
    }

    @Override
    public void close() {
        factories.forEach(SessionFactory::close);
        if (server != null) {
            server.close();
        }
    }
}
