package io.concordcache.spring.session;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.spring.ConcordAutoConfiguration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSession;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;

/**
 * Stores a servlet application's sessions in Concord if Spring Session is on the class path. Backs off if the
 * application has its own repository, or Spring Session's module for another store.
 */
@AutoConfiguration(
        after = ConcordAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration",
            "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration"
        })
@ConditionalOnClass(SpringHttpSessionConfiguration.class)
@ConditionalOnMissingClass({
    "com.hazelcast.spring.session.HazelcastIndexedSessionRepository",
    "org.mongodb.spring.session.MongoIndexedSessionRepository",
    "org.springframework.session.data.mongo.MongoIndexedSessionRepository",
    "org.springframework.session.data.redis.RedisSessionRepository",
    "org.springframework.session.hazelcast.HazelcastIndexedSessionRepository",
    "org.springframework.session.jdbc.JdbcIndexedSessionRepository"
})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(ConcordCacheManager.class)
@ConditionalOnMissingBean(SessionRepository.class)
@Import({SpringHttpSessionConfiguration.class, SessionFilterConfiguration.class})
public class ConcordSessionAutoConfiguration {
    /** For Spring. */
    public ConcordSessionAutoConfiguration() {}

    @Bean
    ConcordSessionRepository sessionRepository(
            ConcordCacheManager manager,
            ObjectProvider<ConcordSettings> settings,
            Environment environment,
            ApplicationEventPublisher publisher,
            ObjectProvider<SessionIdGenerator> idGenerator,
            ObjectProvider<IndexResolver<Session>> indexResolver,
            ObjectProvider<SessionRepositoryCustomizer<ConcordSessionRepository>> customizers) {
        ConcordSettings known = settings.getIfAvailable(); // absent if the application has its own manager
        FilterMode mode = known == null ? FilterMode.DEFAULT : known.filterMode();
        List<String> allowed = known == null ? List.of() : known.serializationAllow();
        int maxDepth = known == null ? StandardMarshaller.DEFAULT_MAX_DEPTH : known.maxDepth();
        ConcordSessionRepository repository = new ConcordSessionRepository(
                manager::store,
                new AttributeCodec(mode, allowed, manager.getClassLoader(), maxDepth),
                SessionSettings.of(environment, manager.settings()),
                manager.getClassLoader(),
                publisher);
        repository.setDefaultMaxInactiveInterval(timeout(environment));
        idGenerator.ifAvailable(repository::setSessionIdGenerator);
        indexResolver.ifAvailable(repository::setIndexResolver);
        customizers.orderedStream().forEach(each -> each.customize(repository));
        return repository;
    }

    /** Starts publishing session events once the application has started and the store is available. */
    @Bean
    SmartInitializingSingleton concordSessionsOpen(ConcordSessionRepository repository) {
        return repository::open;
    }

    /** As in Spring Boot, a plain number means seconds. */
    private static Duration timeout(Environment environment) {
        return Stream.of("spring.session.timeout", "server.servlet.session.timeout")
                .map(environment::getProperty)
                .filter(text -> text != null && !text.isBlank())
                .findFirst()
                .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS))
                .orElse(MapSession.DEFAULT_MAX_INACTIVE_INTERVAL);
    }
}
