package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.ChangeListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Slots move from the shard b, whose change stream is paused, to the shard c. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StalledMoveEventsTest implements ChangeListener {
    private final LocalShards shards = new LocalShards();
    private final TestCache cache = TestCache.create(shards.connect());
    private final List<Runnable> paused = new CopyOnWriteArrayList<>();
    private final List<Object> heard = new CopyOnWriteArrayList<>();
    private volatile boolean isSynchronous;
    private Bytes moved;

    @Override
    public void changed(Change change) {
        if (change.key().equals(moved)) {
            heard.add(change.kind());
        }
    }

    @Override
    public void missed() {
        heard.add("gap");
    }

    @Override
    public boolean isSynchronous() {
        return isSynchronous;
    }

    @BeforeEach
    void moveDuringPause() {
        shards.add("b");
        List<Bytes> ofB = TestCache.keysOf(shards.view(), "b");
        shards.admin().add("c", shards.start("c"));
        shards.beforeStep(step -> {
            if (moved == null && shards.shard("c").store.shardState().find(Partition.idOf(cache.id())) != null) {
                moved = TestCache.keysOf(shards.view(), "c").stream()
                        .filter(ofB::contains)
                        .findFirst()
                        .orElseThrow();
                cache.store().directory().readAll(Duration.ofSeconds(5));
                cache.store().subscribe(cache.id(), this);
                shards.shard("b").delivery = (to, change) -> paused.add(() -> to.changed(change));
                cache.put(moved);
            }
        });
        shards.rebalance();
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private void assertResumes() {
        assertThat(heard).isEmpty();
        paused.forEach(Runnable::run);
        assertThat(heard).containsExactly(Change.Kind.CREATED, Change.Kind.UPDATED);
    }

    @Test
    void aWriteDoesNotWaitForAnAsynchronousListener() {
        cache.put(moved);

        assertResumes();
    }

    @Test
    @Tag("slow")
    void onlyWritesWithHeldEventsWaitForASynchronousListener() {
        isSynchronous = true;
        cache.put(TestCache.keysOf(shards.view(), "home").get(0));
        shards.shard("home").operationTimeout = Duration.ofSeconds(2);

        assertThat(cache.store().submit(cache.put(moved, Condition.ANY)))
                .failsWithin(Duration.ofSeconds(10))
                .withThrowableThat()
                .withMessageContaining("the write was applied");

        assertResumes();
    }

    @Test
    void theNewOwnersStreamPausesBeforeTooMuchIsHeld() {
        AtomicReference<ChangeListener> stream = new AtomicReference<>();
        shards.shard("c").delivery = (to, change) -> {
            stream.set(to);
            to.changed(change);
        };
        Mutation large = new Mutation.Put(Bytes.wrap(new byte[5 << 20]), Expiry.ETERNAL);
        cache.store().execute(new Command.Write(cache.id(), moved, Condition.ANY, large));

        assertThat(stream.get().isBacklogged()).isTrue();
        assertResumes();
        assertThat(stream.get().isBacklogged()).isFalse();
    }
}
