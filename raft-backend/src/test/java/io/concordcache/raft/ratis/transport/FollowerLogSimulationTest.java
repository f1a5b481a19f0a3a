package io.concordcache.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.ratis.ThreadInterleaver;
import io.concordcache.raft.ratis.ThreadInterleaver.ScheduledThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two members alternate as leader, and a third follows: a {@link ModelFollower} behind a {@link FollowerAckGuard}. An entry
 * that both the leader and the follower have is committed, and must stay on the follower's disk.
 */
@Timeout(120)
@Tag("slow")
class FollowerLogSimulationTest {
    private static final int SEEDS = Integer.getInteger("concord.follower.seeds", 400);
    private static final int STEPS = 120;
    private static final int TERMS = 4;
    private static final int REQUESTS = 5;

    private enum Disk {
        /** Writes each entry immediately. */
        QUICK,
        SLOW,
        FAILS
    }

    /** Receives the requests, with or without the guard. */
    private interface Log {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;
    }

    private interface Guard {
        Log before(ModelFollower follower);
    }

    /** A member that is leader at times. */
    private static final class Peer {
        private long term;
        private List<Long> log = new ArrayList<>();
    }

    /** A run with one seed. */
    private static final class Simulation {
        private final Random random;
        private final Disk disk;
        private final ThreadInterleaver turns = new ThreadInterleaver();
        private final ModelFollower follower = new ModelFollower(turns::pause);
        private final Log log;
        private final List<Peer> peers = List.of(new Peer(), new Peer());
        private Peer leader = peers.get(0);
        private long term;
        private List<Long> committed = List.of();

        Simulation(long seed, Guard guard, Disk disk) {
            this.random = new Random(seed);
            this.disk = disk;
            this.log = guard.before(follower);
        }

        /** Returns whether all committed entries stayed on the follower's disk. */
        boolean holds() {
            try {
                elect();
                for (int step = 0; step < STEPS; step++) {
                    step();
                    while (disk == Disk.QUICK && follower.hasToWrite()) {
                        follower.write(false);
                    }
                    if (!follower.keeps(committed)) {
                        return false;
                    }
                }
                return true;
            } finally {
                turns.end();
            }
        }

        private void step() {
            List<ScheduledThread> waiting = turns.waiting();
            int what = random.nextInt(20);
            if (what == 0 && term < TERMS) {
                elect();
            } else if (what == 1) {
                leader.log.add(term);
            } else if (what == 2) {
                Peer other = peers.get(leader == peers.get(0) ? 1 : 0);
                other.term = term;
                other.log = new ArrayList<>(leader.log);
            } else if (what < 8 || waiting.isEmpty()) {
                follower.write(disk == Disk.FAILS && random.nextInt(10) == 0);
            } else {
                turns.next(waiting.get(random.nextInt(waiting.size())));
            }
        }

        private void elect() {
            Peer candidate = peers.get(random.nextInt(peers.size()));
            if (follower.vote(term + 1, candidate.log)) {
                term++;
                leader = candidate;
                leader.term = term;
                leader.log = new ArrayList<>(leader.log);
                leader.log.add(term);
                long seed = random.nextLong();
                long led = term;
                turns.begin(() -> send(candidate, led, new Random(seed)));
            }
        }

        /** Sends the leader's entries, resending some. */
        private void send(Peer peer, long led, Random chance) {
            int[] matches = {0};
            for (int i = 0; i < REQUESTS; i++) {
                turns.pause();
                if (peer.term != led) {
                    return;
                }
                List<Long> sent = List.copyOf(peer.log);
                int first = 1 + chance.nextInt(Math.min(matches[0] + 1, sent.size()));
                try {
                    var _ = log.append(request(led, first, sent))
                            .thenAccept(reply -> replied(peer, led, sent, reply, matches));
                } catch (IOException e) {
                    // as if it had not arrived
                }
            }
        }

        private void replied(Peer peer, long led, List<Long> sent, AppendEntriesReplyProto reply, int[] matches) {
            if (reply.getResult() != AppendResult.SUCCESS || peer.term != led) {
                return;
            }
            matches[0] = Math.max(matches[0], sent.size());
            if (sent.get(sent.size() - 1) == led && sent.size() > committed.size()) {
                committed = sent;
            }
        }
    }

    private static AppendEntriesRequestProto request(long term, int first, List<Long> log) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setPreviousLog(
                        TermIndexProto.newBuilder().setIndex(first - 1).setTerm(first == 1 ? 0 : log.get(first - 2)))
                .addAllEntries(LongStream.rangeClosed(first, log.size())
                        .mapToObj(index -> LogEntryProto.newBuilder()
                                .setIndex(index)
                                .setTerm(log.get((int) index - 1))
                                .build())
                        .toList())
                .build();
    }

    private static List<Long> broken(Guard guard, Disk disk, long firstSeed) {
        return LongStream.range(firstSeed, firstSeed + SEEDS)
                .filter(seed -> !new Simulation(seed, guard, disk).holds())
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("sampled")
    void committedEntriesStayOnTheFollowersDisk(Disk disk) {
        assertThat(broken(follower -> new FollowerAckGuard(follower)::append, disk, Seeds.of(0)))
                .isEmpty();
    }

    /**
     * Canaries. With a fast disk, entries are lost because two leaders' requests interleave; otherwise also by early
     * replies.
     */
    @ParameterizedTest
    @EnumSource
    void committedEntriesAreLostWithoutTheGuard(Disk disk) {
        assertThat(broken(follower -> follower::append, disk, 0)).isNotEmpty();
    }
}
