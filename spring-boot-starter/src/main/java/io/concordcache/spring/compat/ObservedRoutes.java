package io.concordcache.spring.compat;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * A view of a routing data source's targets that reports each lookup. Outside a transaction, Spring has no other trace of the route. The
 * application keeps its own data sources and connections, and may cast them.
 */
public final class ObservedRoutes extends AbstractMap<Object, DataSource> {
    private static final @Nullable VarHandle TARGETS = targetsField();

    private final AbstractRoutingDataSource router;
    private final Map<Object, DataSource> targets;
    private final Consumer<DataSource> listener;

    private ObservedRoutes(
            AbstractRoutingDataSource router, Map<Object, DataSource> targets, Consumer<DataSource> listener) {
        this.router = router;
        this.targets = targets;
        this.listener = listener;
    }

    private static @Nullable VarHandle targetsField() {
        try {
            return MethodHandles.privateLookupIn(AbstractRoutingDataSource.class, MethodHandles.lookup())
                    .findVarHandle(AbstractRoutingDataSource.class, "resolvedDataSources", Map.class);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    static boolean isSupported() {
        return TARGETS != null;
    }

    /** Does nothing if the router is observed. That ends when the application initializes it again. */
    @SuppressWarnings("unchecked") // the type of the field
    public static void install(AbstractRoutingDataSource router, Consumer<DataSource> listener) {
        if (TARGETS != null
                && TARGETS.getVolatile(router) instanceof Map<?, ?> targets
                && !(targets instanceof ObservedRoutes)) {
            TARGETS.compareAndSet(
                    router, targets, new ObservedRoutes(router, (Map<Object, DataSource>) targets, listener));
        }
    }

    @Override
    public @Nullable DataSource get(@Nullable Object key) {
        DataSource found = targets.get(key);
        DataSource target = found == null ? router.getResolvedDefaultDataSource() : found;
        if (target != null) {
            listener.accept(target);
        }
        return found;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return targets.containsKey(key);
    }

    @Override
    public @Nullable DataSource put(Object key, DataSource target) {
        return targets.put(key, target);
    }

    @Override
    public Set<Map.Entry<Object, DataSource>> entrySet() {
        return targets.entrySet();
    }
}
