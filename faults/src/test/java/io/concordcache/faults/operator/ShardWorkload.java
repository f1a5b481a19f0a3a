package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.memory.NearBounds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads and writes a partitioned cache through a long-lived client with a near cache, and through clients that have just started. A
 * {@link KeyLedger} checks each read. Half of the keys are rewritten only after a loss, so that some slots stay idle.
 */
final class ShardWorkload implements AutoCloseable {
    private static final int KEYS = 60;
    private static final int CALLS_PER_NEW_CLIENT = 12;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Key(String text, KeyLedger ledger, Lock lock) {
        Bytes bytes() {
            return TextCache.bytes(text);
        }
    }

    private record Client(String name, RoutingStore store, EntryReader reader) {}

    private final List<Key> keys = IntStream.range(0, KEYS)
            .mapToObj(i -> new Key("key" + i, new KeyLedger(), new ReentrantLock()))
            .toList();
    private final Queue<Violation> violations = new ConcurrentLinkedQueue<>();
    private final AtomicLong operations = new AtomicLong();
    private final ClientSettings settings;
    private final long cacheId;
    private final Client longLived;
    private volatile boolean closed;

    ShardWorkload(ClientSettings settings, long cacheId, long seed) {
        this.settings = settings;
        this.cacheId = cacheId;
        RoutingStore store = connect();
        longLived = new Client(
                "the long-lived client", store, store.reader(cacheId, new NearBounds(KEYS, Duration.ofSeconds(1))));
        repeat(new Random(seed), random -> call(longLived, random));
        repeat(
                new Random(~seed),
                random -> withNewClient(client -> {
                    for (int i = 0; i < CALLS_PER_NEW_CLIENT; i++) {
                        call(client, random);
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                }));
    }

    private RoutingStore connect() {
        RoutingStore store = ShardClients.connect(settings);
        try {
            var _ = store.cache(ShardSupervisor.CACHE); // tells the router that it is partitioned
            return store;
        } catch (StoreException e) {
            store.close();
            throw e;
        }
    }

    private void repeat(Random random, Consumer<Random> step) {
        Thread thread = new Thread(
                () -> {
                    while (!closed) {
                        try {
                            step.accept(random);
                        } catch (StartException | StoreException unavailable) {
                            LockSupport.parkNanos(PAUSE_NANOS);
                        }
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                },
                "shard-load");
        thread.setUncaughtExceptionHandler(
                (failed, e) -> violations.add(new Violation(Invariant.PROGRESS, "a client threw " + e)));
        thread.setDaemon(true);
        thread.start();
    }

    private void withNewClient(Consumer<Client> calls) {
        try (RoutingStore store = connect()) {
            calls.accept(new Client("a new client", store, (key, level) -> store.get(cacheId, key, level)));
        }
    }

    /** Reads first, because a write would hide a loss. */
    private void call(Client client, Random random) {
        int index = random.nextInt(KEYS);
        read(client, keys.get(index));
        if (index % 2 == 0) {
            write(client, keys.get(index));
        }
    }

    private void read(Client client, Key key) {
        key.lock.lock();
        try {
            Entry entry = client.reader.get(key.bytes(), ReadLevel.LINEARIZABLE);
            long value = entry == null
                    ? KeyLedger.ABSENT
                    : Long.parseLong(new String(entry.value().unwrap(), StandardCharsets.UTF_8));
            if (!key.ledger.observe(value)) {
                violations.add(new Violation(
                        Invariant.LINEARIZABLE,
                        "%tT: %s read %s for %s in slot %d, whose value is %d"
                                .formatted(
                                        System.currentTimeMillis(),
                                        client.name,
                                        entry == null ? "no entry" : value,
                                        key.text,
                                        SlotSet.slotOf(key.bytes()),
                                        key.ledger.current())));
            }
            operations.incrementAndGet();
        } finally {
            key.lock.unlock();
        }
    }

    private void write(Client client, Key key) {
        key.lock.lock();
        try {
            long value = key.ledger.beginWrite();
            Mutation put = new Mutation.Put(TextCache.bytes(Long.toString(value)), Expiry.ETERNAL);
            if (client.store
                    .execute(new Command.Write(cacheId, key.bytes(), Condition.ANY, put))
                    .held()) {
                key.ledger.acknowledge(value);
                operations.incrementAndGet();
            }
        } finally {
            key.lock.unlock();
        }
    }

    /**
     * Reads every key through both kinds of client, writes some, and ends all allowed losses.
     *
     * @throws StoreException if a key is not served
     */
    void checkpoint() {
        withNewClient(client -> {
            for (int i = 0; i < KEYS; i++) {
                Key key = keys.get(i);
                read(client, key);
                if (i % 6 == 0 || key.ledger.needsWrite()) {
                    write(client, key);
                }
                read(longLived, key);
            }
        });
        keys.forEach(key -> key.ledger.forbidLoss());
    }

    /** Returns the current value of each key. */
    Map<String, Long> values() {
        return keys.stream().collect(Collectors.toMap(Key::text, key -> key.ledger.current()));
    }

    /** Lets the keys of these slots go back to earlier {@link #values}; those without one may vanish. */
    void allowLoss(SlotSet slots, Map<String, Long> earlier) {
        keys.stream()
                .filter(key -> slots.containsKey(key.bytes()))
                .forEach(key -> key.ledger.allowLoss(earlier.getOrDefault(key.text, KeyLedger.ABSENT)));
    }

    Optional<Violation> judge() {
        return Optional.ofNullable(violations.peek());
    }

    long operations() {
        return operations.get();
    }

    @Override
    public void close() {
        closed = true;
        longLived.store.close();
    }
}
