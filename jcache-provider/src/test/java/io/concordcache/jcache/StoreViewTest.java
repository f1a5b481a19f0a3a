package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StoreViewTest {
    /** One thread checks whether the cache still exists, and another recreates it before the response arrives. */
    @Test
    void aConcurrentlyRecreatedCacheIsNotGone() {
        AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
        try (LocalStore store = new LocalStore(System::currentTimeMillis)) {
            CacheStore ofClient = (CacheStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("canLoseCaches")) {
                            return true;
                        }
                        try {
                            Object answer = method.invoke(store, arguments);
                            if (method.getName().equals("cache")) {
                                meanwhile.get().run();
                            }
                            return answer;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            CacheDefinition definition = CacheDefinition.named("c");
            long id = store.execute(new ControlCommand.CreateCache(definition)).afterVersion();
            StoreView view = new StoreView(ofClient, "c", id);
            assertThat(view.updateDefinition(definition)).isTrue();
            store.execute(new ControlCommand.DestroyCache(id)); // simulates a loss: there is no listener to notify
            meanwhile.set(() -> assertThat(view.recreateIfLost(id)).isTrue());
            assertThat(view.isGone(ReadLevel.LINEARIZABLE)).isFalse();
        }
    }
}
