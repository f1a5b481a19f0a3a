package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs an application under the OpenTelemetry agent, which carries the current trace into each task that an executor receives. */
class JavaAgentIT {
    private static final Pattern SPAN = Pattern.compile(
            "\"traceId\":\"(\\w+)\",\"spanId\":\"\\w+\",(?:\"parentSpanId\":\"\\w+\",)?\"name\":\"([^\"]+)\"[^{}]*?\"startTimeUnixNano\":\"(\\d+)\",\"endTimeUnixNano\":\"(\\d+)\"");

    /** Work that the request has begun, such as an unlock, may start this long after it. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    @Entity(name = "Note")
    @Cacheable
    static class Note {
        @Id
        long id;
    }

    /** One traced request opens the stores and uses them. Then the application is idle until an entry has expired. */
    static final class Application {
        public static void main(String[] arguments) {
            Span request =
                    GlobalOpenTelemetry.getTracer("test").spanBuilder("request").startSpan();
            CacheManager manager;
            try (Scope scope = request.makeCurrent()) {
                manager = StoreRole.valueOf(arguments[0])
                        .openInCluster(
                                "durability=memory", uri -> new ConcordCachingProvider().getCacheManager(uri, null));
                useHibernate(manager);
                Cache<String, String> cache = manager.createCache(
                        "greetings",
                        new MutableConfiguration<String, String>()
                                .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(
                                        new javax.cache.expiry.Duration(TimeUnit.SECONDS, 8))));
                cache.put("en", "hello");
                assertThat(cache.get("en")).isEqualTo("hello");
            }
            request.end();
            CacheStore store = manager.unwrap(StoreHolder.class).store();
            long greetings = store.cache("greetings").id();
            await().atMost(Duration.ofSeconds(30)).until(() -> store.size(greetings) == 0);
            System.exit(0);
        }

        private static void useHibernate(CacheManager manager) {
            Configuration configuration = new Configuration()
                    .addAnnotatedClass(Note.class)
                    .setProperty("hibernate.connection.url", "jdbc:h2:mem:notes")
                    .setProperty("hibernate.hbm2ddl.auto", "create")
                    .setProperty("hibernate.cache.use_query_cache", "true")
                    .setProperty("hibernate.cache.region.factory_class", "concord")
                    .setProperty("hibernate.cache.concord.standing-locks", "true")
                    .setProperty("hibernate.cache.concord.uri", manager.getURI().toString());
            SessionFactory factory = configuration.buildSessionFactory();
            for (long id = 0; id < 100; id++) {
                Note note = new Note();
                note.id = id;
                factory.inTransaction(session -> session.persist(note));
            }
        }
    }

    private record Recorded(String trace, String name, long start, long end) {}

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void backgroundWorkBelongsToNoRequestsTrace(StoreRole role) throws Exception {
        Program program = Program.run(
                Jvm.command(
                        "-javaagent:target/opentelemetry-javaagent.jar",
                        "-Dotel.traces.exporter=logging-otlp",
                        "-Dotel.metrics.exporter=none",
                        "-Dotel.logs.exporter=none"),
                Application.class,
                role.name());
        assertThat(program.status()).as("see target/Application.log").isZero();
        List<Recorded> spans = SPAN.matcher(program.output())
                .results()
                .map(span -> new Recorded(
                        span.group(1), span.group(2), Long.parseLong(span.group(3)), Long.parseLong(span.group(4))))
                .toList();
        Recorded request = spans.stream()
                .filter(span -> span.name.equals("request"))
                .findFirst()
                .orElseThrow();
        List<Recorded> trace =
                spans.stream().filter(span -> span.trace.equals(request.trace)).toList();

        assertThat(trace).extracting(Recorded::name).contains("cache.put", "concord.commit");
        if (role == StoreRole.CLIENT) { // a member that happens to lead appends without a call
            assertThat(trace).extracting(Recorded::name).contains("concord.append");
        }
        assertThat(trace)
                .filteredOn(span -> span.start > request.end + GRACE_NANOS)
                .extracting(Recorded::name)
                .isEmpty();
    }
}
