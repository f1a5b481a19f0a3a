package io.concordcache.faults;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.ShardCoordinator;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnector;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The commands of a {@link NodeMain} in a cluster of several shards. A member also runs a coordinator, as a server does. */
final class ShardCommands {
    /** The partitioned cache that workers use through the store SPI. It also holds the ballast. */
    static final String STORE_CACHE = "store";

    static final String JCACHE_CACHE = "jcache";

    /** Entries that never change. They make a rebalancing take several moves, and must all exist at the end. */
    private static final int BALLAST_ENTRIES = 3_000;

    private static final int BALLAST_BYTES = 1_000;
    private static final int BATCH = 200;
    /** Enough keys to reach every shard. */
    private static final int PROBED_KEYS = 32;

    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(1);

    private final CacheStore store;
    private final MoveRecorder moves;

    ShardCommands(CacheStore store, Path movesFile) {
        this.store = store;
        this.moves = new MoveRecorder(movesFile);
        if (store instanceof MemberStore member) {
            ShardConnector connector = ShardClients.connectorOf(MemberSettings.memory());
            var _ = ShardCoordinator.start(
                    moves.observe(member), member::leadingShardState, shard -> moves.observe(connector.connect(shard)));
        }
    }

    String answer(String[] words) {
        return switch (words[1]) {
            case "await-step" -> moves.awaitStep(words[2], Long.parseLong(words[3]));
            case "add-shard" -> {
                admin().add(
                                words[2],
                                Arrays.stream(words[3].split(","))
                                        .map(Member::parse)
                                        .toList());
                yield "ok";
            }
            case "remove-shard" -> {
                admin().remove(words[2]);
                yield "ok";
            }
            case "shards" -> describe(admin().view(VIEW_TIMEOUT));
            case "create-partitioned" -> create();
            case "check-ballast" -> checkBallast();
            default -> "unknown command " + words[1];
        };
    }

    private ShardAdmin admin() {
        return new ShardAdmin((RoutingStore) store);
    }

    /** Returns {@code balanced} or {@code changing}, the shards' names, and the coordinator's problem. */
    private static String describe(ClusterView view) {
        return (view.topology().isSettled() && view.isBalanced() ? "balanced " : "changing ")
                + view.topology().shards().stream().map(shard -> shard.name()).collect(Collectors.joining(","))
                + " " + view.states().get(0L).identity().problem().replace('\n', ' ');
    }

    private long cacheId() {
        return Objects.requireNonNull(store.cache(STORE_CACHE)).id();
    }

    private static List<Bytes> ballastKeys(int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(i -> Worker.bytes("ballast" + i))
                .toList();
    }

    private static Bytes ballastValue(Bytes key) {
        return Worker.bytes(Worker.text(key) + "x".repeat(BALLAST_BYTES));
    }

    private String create() {
        for (String name : List.of(STORE_CACHE, JCACHE_CACHE)) {
            var _ = store.execute(
                    new ControlCommand.CreateCache(CacheDefinition.named(name).withPartitioned(true)));
        }
        long id = cacheId();
        for (int from = 0; from < BALLAST_ENTRIES; from += BATCH) {
            var _ = store.executeAll(new Command.Batch(
                    id,
                    ballastKeys(from, BATCH).stream()
                            .map(key -> new Command.Write(
                                    id, key, Condition.ANY, new Mutation.Put(ballastValue(key), Expiry.ETERNAL)))
                            .toList()));
        }
        return "ok";
    }

    /** On a client, performs a linearizable read on every shard that owns slots. */
    void probe() {
        if (store instanceof RoutingStore) {
            var _ = store.getAll(cacheId(), ballastKeys(0, PROBED_KEYS), ReadLevel.LINEARIZABLE);
        }
    }

    /** Returns {@code ok} if the ballast is intact, and iteration returns each of its keys once. */
    private String checkBallast() {
        long id = cacheId();
        for (int from = 0; from < BALLAST_ENTRIES; from += BATCH) {
            List<Bytes> keys = ballastKeys(from, BATCH);
            List<@Nullable Entry> entries = store.getAll(id, keys, ReadLevel.LINEARIZABLE);
            for (int i = 0; i < BATCH; i++) {
                Entry entry = entries.get(i);
                if (entry == null || !entry.value().equals(ballastValue(keys.get(i)))) {
                    return "wrong: " + Worker.text(keys.get(i)) + (entry == null ? " is lost" : " has changed");
                }
            }
        }
        List<Bytes> listed = new ArrayList<>();
        store.keys(id, ReadLevel.LINEARIZABLE).forEachRemaining(listed::add);
        HashSet<Bytes> distinct = new HashSet<>(listed);
        return distinct.size() == listed.size() && distinct.containsAll(ballastKeys(0, BALLAST_ENTRIES))
                ? "ok"
                : "wrong: iteration omits or repeats keys";
    }
}
