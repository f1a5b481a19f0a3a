package io.concordcache.benchmarks.jgroupsraft;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.blocks.ReplicatedStateMachine;
import org.jspecify.annotations.Nullable;

/** jgroups-raft: its replicated map, with a log in memory and linearizable gets. */
public final class JGroupsRaftSubject implements Subject {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(100).toNanos();

    private @Nullable ReplicatedStateMachine<String, Object> map;
    private @Nullable RAFT raft;

    @Override
    public void start(NodeAssignment seat) throws Exception {
        System.setProperty("jgroups.bind.port", String.valueOf(seat.port()));
        System.setProperty(
                "benchmarks.hosts",
                seat.ports().stream()
                        .map(port -> NodeAssignment.HOST + "[" + port + "]")
                        .collect(Collectors.joining(",")));
        System.setProperty(
                "benchmarks.members",
                IntStream.range(0, seat.members()).mapToObj(i -> "m" + i).collect(Collectors.joining(",")));
        System.setProperty("benchmarks.member", "m" + seat.number());
        System.setProperty("benchmarks.directory", seat.directory().toString());
        JChannel channel = new JChannel("benchmarks-raft.xml");
        channel.name("m" + seat.number());
        ReplicatedStateMachine<String, Object> started = new ReplicatedStateMachine<>(channel);
        map = started.raftId("m" + seat.number()).timeout(Duration.ofSeconds(10).toMillis());
        channel.connect("benchmarks");
        RAFT protocol = channel.getProtocolStack().findProtocol(RAFT.class);
        raft = protocol;
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (channel.getView().size() < seat.members() || protocol.leader() == null) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("timed out waiting for the cluster to form");
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return new Replicated(Objects.requireNonNull(map, "not started"), type == ValueType.STRING ? "" : type.name());
    }

    @Override
    public Role role() {
        return Objects.requireNonNull(raft, "not started").isLeader() ? Role.LEADER : Role.FOLLOWER;
    }

    /** There is only one map, so keys for other value types get a prefix. */
    private record Replicated(ReplicatedStateMachine<String, Object> map, String prefix) implements CacheAdapter {
        @Override
        public @Nullable Object get(String key) throws Exception {
            return map.get(prefix + key);
        }

        @Override
        public void put(String key, Object value) throws Exception {
            map.put(prefix + key, value);
        }

        @Override
        public void putAll(Map<String, Object> entries) throws Exception {
            for (Map.Entry<String, Object> entry : entries.entrySet()) {
                put(entry.getKey(), entry.getValue());
            }
        }
    }
}
