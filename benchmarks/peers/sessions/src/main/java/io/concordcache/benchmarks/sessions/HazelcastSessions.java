package io.concordcache.benchmarks.sessions;

import com.hazelcast.config.AttributeConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.SerializerConfig;
import io.concordcache.benchmarks.hazelcast.HazelcastSubject;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSession;
import org.springframework.session.hazelcast.HazelcastIndexedSessionRepository;
import org.springframework.session.hazelcast.HazelcastSessionSerializer;
import org.springframework.session.hazelcast.PrincipalNameExtractor;

/** Spring Session's repository for Hazelcast, configured as in its guide, with each session on all members. */
public final class HazelcastSessions implements Subject {
    private @Nullable CacheAdapter sessions;

    @Override
    public void start(NodeAssignment seat) {
        Config config = new Config();
        String principal = HazelcastIndexedSessionRepository.PRINCIPAL_NAME_ATTRIBUTE;
        config.getMapConfig(HazelcastIndexedSessionRepository.DEFAULT_SESSION_MAP_NAME)
                .addAttributeConfig(new AttributeConfig(principal, PrincipalNameExtractor.class.getName()))
                .addIndexConfig(new IndexConfig(IndexType.HASH, principal))
                .setBackupCount(seat.members() - 1);
        config.getSerializationConfig()
                .addSerializerConfig(new SerializerConfig()
                        .setImplementation(new HazelcastSessionSerializer())
                        .setTypeClass(MapSession.class));
        HazelcastIndexedSessionRepository repository =
                new HazelcastIndexedSessionRepository(new HazelcastSubject().start(seat, config));
        repository.afterPropertiesSet();
        sessions = new SessionCacheAdapter<>(repository, repository::setSessionIdGenerator);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return Objects.requireNonNull(sessions, "not started");
    }
}
