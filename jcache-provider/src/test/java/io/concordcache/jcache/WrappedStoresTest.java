package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EventGaps;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.StoreHolder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** What Concord's wrappers of a store answer, and what an application's own wrappers share with their delegate. */
class WrappedStoresTest extends JCacheFixture {
    private CacheStore delegate() {
        return manager.unwrap(StoreHolder.class).store();
    }

    private static CacheStore proxy(InvocationHandler handler) {
        return (CacheStore)
                Proxy.newProxyInstance(CacheStore.class.getClassLoader(), new Class<?>[] {CacheStore.class}, handler);
    }

    /** Behaves like a class that forwards the abstract methods and the named ones. */
    private CacheStore forwarding(String... names) {
        return proxy((self, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return self == arguments[0];
            }
            return method.isDefault() && !List.of(names).contains(method.getName())
                    ? InvocationHandler.invokeDefault(self, method, arguments)
                    : method.invoke(delegate(), arguments);
        });
    }

    private StoreView viewOver(String methodName, Object answer) {
        return view(proxy((self, method, arguments) ->
                method.getName().equals(methodName) ? answer : method.invoke(delegate(), arguments)));
    }

    private StoreView view(CacheStore store) {
        Outcome created = store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)));
        return new StoreView(store, name, created.afterVersion());
    }

    @Test
    void aViewOfAClusterIsClustered() {
        assertThat(viewOver("isClustered", true).isClustered()).isTrue();
    }

    @Test
    void aViewAsksItsStoreAboutRollbacks() {
        assertThat(viewOver("canLoseCaches", true).canLoseCaches()).isTrue();
        assertThat(viewOver("rollbacks", 3L).rollbacks()).isEqualTo(3);
        assertThat(viewOver("checkLost", false).checkLost(1, 0, List.of())).isFalse();
    }

    @Test
    void aViewAsksItsStoreAboutCaches() {
        CacheDefinition configured = CacheDefinition.named(name);

        assertThat(viewOver("hasSameCaches", true).hasSameCaches(List.of())).isTrue();
        assertThat(viewOver("serverDefinition", configured).serverDefinition(name))
                .isSameAs(configured);
    }

    @Test
    void aViewSupportsBackupsAndShards() throws IOException {
        StoreView view = view(delegate());
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        view.copyTo(backup);

        assertThat(backup.size()).isPositive();
        assertThat(view.shardState().level()).isPositive();
    }

    @Test
    void aViewSharesTheCountersOfItsStore() {
        StoreView view = view(delegate());

        assertThat(view.roleClears()).isSameAs(delegate().roleClears());
        assertThat(view.sqlChanges()).isSameAs(delegate().sqlChanges());
        assertThat(RoleUses.of(view)).isSameAs(RoleUses.of(delegate()));
        assertThat(EventGaps.of(view)).isSameAs(EventGaps.of(delegate()));
    }

    @Test
    void aRouterAsksTheHomeShardForAnExport() {
        List<String> calls = new CopyOnWriteArrayList<>();
        CacheStore local = new LocalStore(System::currentTimeMillis);
        CacheStore home = proxy((self, method, arguments) -> {
            calls.add(method.getName());
            return method.invoke(local, arguments);
        });
        try (RoutingStore router = new RoutingStore(home, shard -> home)) {
            assertThat(router.exportSlots(1, 1, null)).isNull();
            assertThat(calls).contains("exportSlots");
        }
    }

    @Test
    void aCustomWrapperSharesTheCountersThatItForwards() {
        assertThat(RoleUses.of(forwarding("roleClears"))).isSameAs(RoleUses.of(delegate()));
        assertThat(EventGaps.of(forwarding("memory"))).isSameAs(EventGaps.of(delegate()));
    }

    @Test
    void aCustomStoreKeepsItsOwnCountsOfRoles() {
        CacheStore custom = forwarding();
        RoleUses uses = RoleUses.of(custom);
        custom.roleClears().record(name, "Item", "bulk");

        assertThat(custom.roleClears().counts()).hasSize(1);
        assertThat(delegate().roleClears().counts()).isEmpty();
        assertThat(RoleUses.of(custom)).isSameAs(uses).isNotSameAs(RoleUses.of(forwarding()));
    }
}
