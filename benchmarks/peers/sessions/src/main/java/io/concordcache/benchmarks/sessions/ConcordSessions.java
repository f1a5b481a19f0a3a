package io.concordcache.benchmarks.sessions;

import io.concordcache.benchmarks.concord.ConcordSubject;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.session.ConcordSessionAutoConfiguration;
import io.concordcache.spring.session.ConcordSessionRepository;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.web.servlet.context.AnnotationConfigServletWebApplicationContext;
import org.springframework.session.hazelcast.HazelcastIndexedSessionRepository;

/** The session repository that Concord's starter creates. */
public final class ConcordSessions implements Subject {
    private final ConcordSubject member = new ConcordSubject();
    private @Nullable CacheAdapter sessions;

    @Override
    public void start(NodeAssignment seat) {
        member.start(seat);
        // Hide Hazelcast's repository, which would take precedence.
        Thread.currentThread().setContextClassLoader(new FilteredClassLoader(HazelcastIndexedSessionRepository.class));
        AnnotationConfigServletWebApplicationContext context = new AnnotationConfigServletWebApplicationContext();
        context.registerBean(ConcordCacheManager.class, () -> member.manager().unwrap(ConcordCacheManager.class));
        context.register(ConcordSessionAutoConfiguration.class);
        context.refresh();
        ConcordSessionRepository repository = context.getBean(ConcordSessionRepository.class);
        sessions = new SessionCacheAdapter<>(repository, repository::setSessionIdGenerator);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return Objects.requireNonNull(sessions, "not started");
    }

    @Override
    public Role role() {
        return member.role();
    }
}
