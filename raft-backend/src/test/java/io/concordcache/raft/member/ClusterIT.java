package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class ClusterIT {
    /** As a server stops itself when it votes with a configuration that does not include it yet. */
    @Test
    void aRaftServerThatStopsDuringStartupIsRestarted() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            long cache = create(cluster.follower());
            cluster.stop("m3");
            try (MemberStore again =
                    MemberStore.open(cluster.settings(cluster.members().get(2), false))) {
                again.current().close();
                again.awaitService();
                put(again, cache, "k", "v");
                assertThat(get(again, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
            }
        }
    }

    private static RatisStateMachine next(MemberStore store, RatisStateMachine before) {
        await().atMost(60, TimeUnit.SECONDS)
                .pollInterval(1, TimeUnit.MILLISECONDS)
                .until(() -> store.stateMachine() != before);
        return store.stateMachine();
    }

    private static void awaitServing(MemberStore store) {
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> store.components().replica.memberOrNull() != null
                        && store.components().replica.problem() == null);
    }

    /** Its threads may stop long after the member has restarted. */
    @Test
    void eventsOfAStoppedRaftServerAreIgnored() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            RatisStateMachine ended = follower.stateMachine();
            follower.current().close();
            next(follower, ended);
            awaitServing(follower);
            ended.notifyLogFailed(new IOException("late"), null);
            assertThat(follower.components().replica.problem()).isNull();
        }
    }

    /** Otherwise it would rely on outdated match indexes of its followers. */
    @Test
    void aRestartedLeaderForgetsItsFollowers() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore leader = cluster.store(cluster.leader());
            RatisStateMachine first = leader.stateMachine();
            assertThat(leader.stateMachine().followers().isLeader()).isTrue();
            first.notifyLogFailed(new IOException("disk"), null);
            next(leader, first);
            assertThat(leader.stateMachine().followers().isLeader()).isFalse();
            awaitServing(leader);
        }
    }

    @Test
    void aLogFailureDuringARestartIsNotLost() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            RatisStateMachine first = follower.stateMachine();
            CompletableFuture<Long> more = first.applied().await(Long.MAX_VALUE);
            first.notifyLogFailed(new IOException("disk"), null);
            RatisStateMachine second = next(follower, first);
            assertThat(more).isCompletedExceptionally(); // or writes pending here would wait until they time out
            second.notifyLogFailed(new IOException("early"), null);
            next(follower, second);
            awaitServing(follower);
        }
    }

    @Test
    void aMemberRestartsAfterRunningOutOfMemoryForAnEntry() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            long cache = create(follower);
            RatisStateMachine first = follower.stateMachine();
            AtomicBoolean failed = new AtomicBoolean();
            var _ = follower.subscribe(cache, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    if (failed.compareAndSet(false, true)) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                }

                @Override
                public void missed() {}
            });
            put(cluster.store(cluster.leader()), cache, "k", "first");
            next(follower, first);
            awaitServing(follower);
            put(follower, cache, "k", "v");
            assertThat(get(follower, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
        }
    }

    @Test
    void aMemberClosedDuringARestartStaysClosed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            long cache = create(follower);
            RatisStateMachine first = follower.stateMachine();
            first.notifyLogFailed(new IOException("disk"), null);
            next(follower, first);
            follower.close();
            await().atMost(60, TimeUnit.SECONDS)
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().equals("concord-restart")));
            assertThatThrownBy(() -> follower.subscribe(cache, change -> {}))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("closed");
        }
    }

    /** Its replica is stale until another member reports the commit index. */
    @Test
    void sessionsAndListenersStayMonotonicAcrossARestart() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String id = cluster.leader().equals("m1") ? "m2" : "m1";
            MemberStore follower = cluster.store(id);
            long cache = create(follower);
            follower.admin().snapshot(id);
            List<Bytes> heard = new CopyOnWriteArrayList<>();
            var _ = follower.subscribe(cache, change -> heard.add(change.key()));
            put(follower, cache, "k", "v");
            assertThat(get(follower, cache, "k", ReadLevel.SESSION)).isEqualTo("v");

            List<Member> others = cluster.members().stream()
                    .filter(member -> !member.id().equals(id))
                    .toList();
            others.forEach(member -> cluster.stop(member.id()));
            RatisStateMachine before = follower.stateMachine();
            follower.current().close();
            next(follower, before);
            awaitServing(follower);
            assertThat(get(follower, cache, "k", ReadLevel.EVENTUAL)).isEqualTo("none");
            assertThatThrownBy(() -> get(follower, cache, "k", ReadLevel.SESSION))
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("lags behind");

            var _ = cluster.startMember(others.get(0));
            await().atMost(60, TimeUnit.SECONDS)
                    .ignoreExceptions()
                    .until(() -> get(follower, cache, "k", ReadLevel.SESSION).equals("v"));
            put(follower, cache, "next", "v");
            assertThat(heard).containsExactly(bytes("k"), bytes("next"));
        }
    }

    @Test
    void aClientOfALaggingMemberReceivesNoDuplicateEvents() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            Member behind = cluster.members().get(0);
            long cache = create(cluster.follower());
            assertThat(get(cluster.store("m1"), cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("none");
            cluster.store("m1").admin().snapshot("m1");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> cluster.store("m1").stateMachine().snapshotIndex() >= 0);
            try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
                List<Bytes> heard = new CopyOnWriteArrayList<>();
                AtomicInteger gaps = new AtomicInteger();
                var _ = client.subscribe(cache, new ChangeListener() {
                    @Override
                    public void changed(Change change) {
                        heard.add(change.key());
                    }

                    @Override
                    public void missed() {
                        gaps.incrementAndGet();
                    }
                });
                put(client, cache, "k", "v");
                await().atMost(20, TimeUnit.SECONDS).until(() -> heard.contains(bytes("k")));
                cluster.members().forEach(member -> cluster.stop(member.id()));
                try (MemberStore again = MemberStore.open(cluster.settings(behind, false))) {
                    // It knows the cache from its snapshot, and no leader yet.
                    await().atMost(20, TimeUnit.SECONDS)
                            .until(() -> again.stateMachine().state().exists(cache));
                    var _ = cluster.startMember(cluster.members().get(1));
                    await().atMost(60, TimeUnit.SECONDS).ignoreExceptions().until(() -> {
                        put(client, cache, "next", "v");
                        return heard.contains(bytes("next"));
                    });
                    assertThat(heard.stream().filter(bytes("k")::equals)).hasSize(1);
                    assertThat(gaps).hasValue(0);
                }
            }
        }
    }

    /**
     * A follower that knows of a new leader but has no entry from it yet must check possible expiries through the log.
     */
    @Test
    void leaderlessTimeAppliesToExpiryBeforeTheNewLeaderWrites() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, settings -> RecordCopier.with(settings, Map.of("readLease", Duration.ZERO)))) {
            MemberStore follower = cluster.follower();
            create(follower);
            long last = Stamp.millis(follower.lastStamp());
            await().atMost(60, TimeUnit.SECONDS).until(() -> follower.nowMillis() >= last + 500);
            follower.stateMachine().notifyLeaderChanged(follower.current().memberId(), RaftPeerId.valueOf("m1"));
            assertThat(follower.nowMillis()).isLessThan(last + 500);
            assertThat(follower.components().consistency.mayBeExpired(last + 400))
                    .isTrue();
            follower.components().consistency.advanceTime();
            assertThat(follower.nowMillis()).isGreaterThanOrEqualTo(last + 500);
        }
    }

    @Test
    void anyMemberServesAnyCallAndSoDoesAClient() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            long cache = create(cluster.follower());
            try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
                List<CacheStore> all = List.of(cluster.store("m1"), cluster.store("m2"), cluster.store("m3"), client);
                for (int i = 0; i < 200; i++) {
                    put(all.get(i % 4), cache, "k", "v" + i);
                    for (CacheStore reader : all) {
                        assertThat(get(reader, cache, "k", ReadLevel.LINEARIZABLE))
                                .isEqualTo("v" + i);
                    }
                    assertThat(get(all.get(i % 4), cache, "k", ReadLevel.SESSION))
                            .isEqualTo("v" + i);
                }
                assertThat(client.admin().status().members()).hasSize(3);
            }
        }
    }

    /** A starting member reports an empty log; it must not be sent the same snapshot forever. */
    @Test
    void aMemberAheadOfTheSnapshotIsSentTheFollowingEntries() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, settings -> RecordCopier.with(settings, Map.of("snapshots.entries", 10L)))) {
            MemberStore leader = cluster.store(cluster.leader());
            long cache = create(leader);
            String large = "x".repeat(500_000);
            for (int i = 0; i < 40; i++) {
                put(leader, cache, "k", large + i);
            }
            List<LogAppender> appenders =
                    leader.stateMachine().followers().running().toList();
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                put(leader, cache, "k", "small");
                return appenders.get(0).getRaftLog().getStartIndex() > 1;
            });
            for (LogAppender appender : appenders) {
                appender.getFollower().computeNextIndex(index -> 0);
            }
            put(leader, cache, "k", "new");
            for (String id : List.of("m1", "m2", "m3")) {
                await().atMost(20, TimeUnit.SECONDS)
                        .until(() -> get(cluster.store(id), cache, "k", ReadLevel.EVENTUAL)
                                .equals("new"));
            }
        }
    }

    /** As when the leader's thread is preempted between publishing an entry and counting it as written. */
    @Test
    void anEntryThatTheFollowersAcknowledgeFirstIsCommitted() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore leader = cluster.store(cluster.leader());
            TextCache.create(leader);
            Object components = field(leader.stateMachine(), "components").get(leader.stateMachine());
            MemberLog log = (MemberLog) field(components, "log").get(components);
            Object flushes = field(log, "flushes").get(log);
            Object syncer = field(log, "syncer").get(log);
            field(log, "syncer").set(log, null);
            for (int round = 0; round < 5; round++) { // a pending fsync may commit the first one
                long next = log.getNextIndex();
                field(flushes, "flushed").set(flushes, next - 2);

                var write = leader.submit(new ControlCommand.Tick());
                await().until(() -> leader.stateMachine()
                        .followers()
                        .running()
                        .allMatch(appender -> appender.getFollower().getMatchIndex() >= next));
                field(flushes, "flushed").set(flushes, log.getNextIndex() - 1);

                assertThat(write.get().get(0).held()).isTrue();
            }
            field(log, "syncer").set(log, syncer);
        }
    }

    private static Field field(Object of, String name) throws NoSuchFieldException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
