package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.Proxies;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.loader.ast.spi.MultiIdLoadOptions;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Reports the ids of {@code findMultiple}, for which Hibernate has neither an event nor a bulk call to the cache, and corrects its results after hits. */
public final class MultiLoadDecorator {
    /** Whether a hit leaves an instance or proxy of the session alone. Other versions overwrite the one, and ignore the other. */
    public static final boolean RESPECTS_SESSION =
            HibernateVersion.CURRENT.matches("7\\.4\\.(1[3-9]|[2-9]\\d|\\d{3})\\..*")
                    || HibernateVersion.isAtLeast(8, 0);

    /** Is called on the session's thread. */
    public interface Listener {
        /** Returns what runs after the load, even if that fails. */
        Runnable beforeLoad(SharedSessionContractImplementor session, EntityPersister entity, List<?> ids);
    }

    private MultiLoadDecorator() {}

    /** Decorates the loaders of all cached entities. */
    public static void install(SessionFactoryImplementor factory, Listener listener) {
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            if (Coupling.MULTI_ID_LOADER.isMemberOf(entity) && entity.canReadFromCache()) {
                Proxies.decorate(Coupling.MULTI_ID_LOADER.member(), entity, advice(entity, listener));
            }
        });
    }

    private static Proxies.Advice advice(EntityPersister entity, Listener listener) {
        return (method, arguments, invocation) -> {
            if (!Coupling.MULTI_ID_LOAD.hasName(method)) {
                return invocation.proceed();
            }
            List<?> ids = Arrays.asList((Object[]) arguments[0]);
            Object options = arguments[1];
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) arguments[2];
            boolean hasOption = session instanceof EventSource && Coupling.MULTI_ID_READ_ONLY.exists();
            Runnable restore = SessionInternals.applyReadOnly(
                    session, hasOption ? (Boolean) Coupling.MULTI_ID_READ_ONLY.getOrNull(options, session) : null);
            try {
                List<?> found = (List<?>)
                        Objects.requireNonNull(Proxies.proceed(invocation, listener.beforeLoad(session, entity, ids)));
                boolean isUnordered = Set.of("false", "UNORDERED")
                        .contains(Coupling.MULTI_ID_ORDER.get(options).toString());
                return isUnordered
                                && ids.size() > 1
                                && ((MultiIdLoadOptions) options).isSecondLevelCacheCheckingEnabled()
                        ? asFromOneStatement(found, replacesRemovals(options) ? ids : List.of(), entity, session)
                        : found;
            } finally {
                restore.run();
            }
        };
    }

    private static boolean replacesRemovals(Object options) {
        return !Coupling.MULTI_ID_REMOVALS.exists()
                || Coupling.MULTI_ID_REMOVALS.get(options).toString().equals("REPLACE");
    }

    /**
     * Hibernate adds a hit for each repetition of its id, and null if only one id is left for the database, and is absent there.
     *
     * @param ids those for which null may stand if the session has removed their entities
     */
    private static List<?> asFromOneStatement(
            List<?> found, List<?> ids, EntityPersister entity, SharedSessionContractImplementor session) {
        long nulls = found.stream().anyMatch(Objects::isNull)
                ? ids.stream()
                        .filter(id -> id != null
                                && SessionInternals.isRemoved(session, session.generateEntityKey(id, entity)))
                        .count()
                : 0;
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> result = new ArrayList<>();
        for (Object each : found) {
            if (each == null ? nulls-- > 0 : seen.add(each)) {
                result.add(each);
            }
        }
        return result;
    }
}
