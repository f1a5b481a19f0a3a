package io.concordcache.tck;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Three shards of one member each. Samples each shard until it holds an entry, and reports the counts to {@link TckReportIT}. */
final class TckShards implements AutoCloseable {
    /** A file with the name and the sampled number of entries of each shard. */
    static final String REPORT = "shard-entries.txt";

    private static final List<String> NAMES = List.of("home", "b", "c");

    private final ShardedCluster cluster;
    private final Map<String, Long> entries = new ConcurrentHashMap<>();
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

    TckShards() {
        try {
            cluster = ShardedCluster.start("b", "c");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var _ = sampler.scheduleWithFixedDelay(() -> NAMES.forEach(this::sample), 0, 2, TimeUnit.MILLISECONDS);
    }

    List<Member> home() {
        return cluster.group("home").members();
    }

    private void sample(String shard) {
        if (entries.getOrDefault(shard, 0L) > 0) {
            return;
        }
        LocalCluster group = cluster.group(shard);
        try {
            ShardState state = group.store(group.members().get(0).id()).shardState();
            entries.put(
                    shard,
                    state.partitions().stream()
                            .mapToLong(ShardState.PartitionState::entries)
                            .sum());
        } catch (StoreException e) {
            // the next sample retries
        }
    }

    @Override
    public void close() {
        sampler.shutdownNow();
        cluster.close();
        try {
            Files.write(
                    Path.of(System.getProperty("tck.reports"), REPORT),
                    NAMES.stream()
                            .map(shard -> shard + " " + entries.getOrDefault(shard, 0L))
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
