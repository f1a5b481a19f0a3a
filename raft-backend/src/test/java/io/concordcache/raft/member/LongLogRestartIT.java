package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.CommandCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rolling restart with a million log entries to replay, under calls with the default timeout. */
@Timeout(900)
@Tag("slow")
@Tag("long")
class LongLogRestartIT {
    private static final int ENTRIES = 1_000_000;
    private static final int BATCH = 1_000;
    private static final ByteString RATIS_CLIENT = ByteString.copyFromUtf8("sixteen bytes id");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    void aRollingRestartFailsNoCall() throws Exception {
        SoftAssertions softly = new SoftAssertions();
        try (LocalCluster cluster = LocalCluster.start(3, LongLogRestartIT::withoutSnapshots);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            long cache = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            await().atMost(Duration.ofMinutes(10))
                    .ignoreExceptionsInstanceOf(CompletionException.class)
                    .until(() -> fill(cluster.store(cluster.leader()), cache));
            CompletableFuture<Long> caller = LocalCluster.inBackground(() -> call(client, cache));
            try {
                for (Member member : leaderLast(cluster)) {
                    cluster.stop(member.id());
                    awaitCalls();
                    MemberStore restarted = cluster.startMember(member);
                    long followed = restarted.stateMachine().followedIndex();
                    System.out.printf(
                            "%s is ready with Ratis at index %d; %d calls have failed%n",
                            member.id(), followed, failures.size());
                    softly.assertThat(followed).as("Ratis' index on %s", member).isGreaterThanOrEqualTo(ENTRIES);
                    assertThat(restarted.stateMachine().snapshotIndex()).isNegative();
                }
                awaitCalls();
            } finally {
                stopped.set(true);
            }
            System.out.printf(
                    "%d writes and reads, %d failed, the longest pair took %d ms%n",
                    caller.get(), failures.size(), longestNanos.get() / 1_000_000);
        }
        softly.assertThat(failures.stream().distinct().limit(10)).isEmpty();
        softly.assertAll();
    }

    private static List<Member> leaderLast(LocalCluster cluster) {
        String leader = cluster.leader();
        return cluster.members().stream()
                .sorted(Comparator.comparing(member -> member.id().equals(leader)))
                .toList();
    }

    /** Writes straight to the leader's log, because a million requests would take minutes. Returns false if the leader changes. */
    private static boolean fill(MemberStore store, long cache) throws IOException {
        RatisMember leader = store.current();
        RaftServer.Division server = store.stateMachine()
                .getServer()
                .join()
                .getDivision(leader.memberId().getGroupId());
        RaftLog log = server.getRaftLog();
        Applied registered = leader.append(LogEntry.registration(0)).join().applied();
        ClientId session = ClientId.of(registered.outcomes().get(0).get(0).afterVersion());
        for (long sequence = 1; leader.commitIndex() < ENTRIES; ) {
            synchronized (server) {
                if (!leader.isLeader()) {
                    return false;
                }
                for (int i = 0; i < BATCH; i++) {
                    var _ = log.appendEntry(
                            encode(write(session, sequence++, cache), leader.term(), log.getNextIndex()));
                }
            }
            assertThat(leader.append(write(session, sequence++, cache))
                            .join()
                            .applied()
                            .result())
                    .isEqualTo(Applied.Result.APPLIED);
        }
        return true;
    }

    private static LogEntry write(ClientId session, long sequence, long cache) {
        Bytes key = bytes(sequence % BATCH);
        return new LogEntry(System.currentTimeMillis(), session, sequence, sequence - 1, List.of(put(cache, key, key)));
    }

    private static LogEntryProto encode(LogEntry entry, long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(RATIS_CLIENT)
                        .setCallId(index)
                        .setLogData(ByteString.copyFrom(CommandCodec.encode(entry))))
                .build();
    }

    private long call(CacheStore client, long cache) {
        Bytes key = bytes(-1);
        for (long value = 0; !stopped.get(); value++) {
            long began = System.nanoTime();
            try {
                client.execute(put(cache, key, bytes(value)));
                if (!client.get(cache, key, ReadLevel.LINEARIZABLE).value().equals(bytes(value))) {
                    failures.add("a stale read after write " + value);
                }
                rounds.incrementAndGet();
            } catch (StoreException e) {
                failures.add(e.toString());
                LocalCluster.awaitEndOfOutage(client);
            }
            longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        }
        return rounds.get();
    }

    private void awaitCalls() {
        long before = rounds.get();
        await().atMost(PATIENCE).until(() -> rounds.get() > before + 1);
    }

    private static Bytes bytes(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Command put(long cache, Bytes key, Bytes value) {
        return new Command.Write(cache, key, Condition.ANY, new Mutation.Put(value, Expiry.ETERNAL));
    }

    private static MemberSettings withoutSnapshots(MemberSettings usual) {
        return new MemberSettings(
                usual.clusterName(),
                usual.durability(),
                usual.directory(),
                usual.listen(),
                usual.cluster(),
                usual.readLease(),
                usual.linkCompression(),
                usual.security(),
                usual.operationTimeout(),
                new SnapshotTriggers(10L * ENTRIES, 10L << 30, Duration.ofDays(1)),
                usual.limits(),
                usual.featureLevel());
    }
}
