package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WeakSubscriptionsTest {
    @Test
    void aListenerThatSubscribesWhileTheCacheIsRecreatedFollowsIt() throws InterruptedException {
        try (LocalStore store = new LocalStore(System::currentTimeMillis)) {
            long lost = create(store, "lost");
            long recreated = create(store, "recreated");
            WeakSubscriptions subscriptions = new WeakSubscriptions(store, "c");
            Thread recreation = new Thread(() -> subscriptions.resubscribeAll(recreated));
            List<Change.Kind> events = new CopyOnWriteArrayList<>();

            CacheStore.Subscription subscription = subscriptions.subscribe(
                    () -> {
                        recreation.start();
                        await().until(() -> !recreation.isAlive() || recreation.getState() == Thread.State.BLOCKED);
                        return lost;
                    },
                    change -> events.add(change.kind()));
            recreation.join();
            store.execute(new ControlCommand.DestroyCache(recreated));

            assertThat(events).containsExactly(Change.Kind.DESTROYED);
            subscription.close();
        }
    }

    @Test
    void aListenerFollowsARecreatedCacheAfterAnOutage() {
        try (LocalStore store = new LocalStore(System::currentTimeMillis)) {
            long lost = create(store, "lost");
            long recreated = create(store, "recreated");
            AtomicBoolean isDown = new AtomicBoolean();
            CacheStore unreliable = (CacheStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                        if (isDown.getAndSet(false)) {
                            throw new StoreUnavailableException("no quorum");
                        }
                        return method.invoke(store, arguments);
                    });
            WeakSubscriptions subscriptions = new WeakSubscriptions(unreliable, "c");
            List<Object> events = new CopyOnWriteArrayList<>();
            CacheStore.Subscription subscription = subscriptions.subscribe(() -> lost, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    events.add(change.kind());
                }

                @Override
                public void missed() {
                    events.add("gap");
                }
            });

            isDown.set(true);
            subscriptions.resubscribeAll(recreated);
            await().until(() -> events.contains("gap"));
            store.execute(new ControlCommand.DestroyCache(recreated));

            assertThat(events).containsExactly("gap", Change.Kind.DESTROYED);
            subscription.close();
        }
    }

    private static long create(CacheStore store, String name) {
        return store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)))
                .afterVersion();
    }
}
