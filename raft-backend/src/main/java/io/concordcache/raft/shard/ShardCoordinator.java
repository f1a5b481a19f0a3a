package io.concordcache.raft.shard;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.move.MoveLimits;
import io.concordcache.raft.shard.move.RebalanceRound;
import io.concordcache.raft.shard.move.ShardPort;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnection;
import io.concordcache.raft.shard.route.ShardConnector;
import io.concordcache.raft.shard.route.ShardDirectory;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link RebalanceRound}s while a server leads the home shard and the shards differ from the topology. It keeps no state that
 * matters, so the next leader continues after a crash. Thread-safe.
 */
public final class ShardCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCoordinator.class);

    /** How often the local state is checked for a new cache or topology. */
    private static final Duration LOCAL_INTERVAL = Duration.ofMillis(25);

    /** The same, on a server that does not lead a sharded cluster. */
    private static final Duration STANDBY_INTERVAL = Duration.ofMillis(250);

    /** How often the other shards are checked, and a failed round is repeated. */
    private static final Duration REMOTE_INTERVAL = Duration.ofSeconds(1);

    /** How long a new shard stays empty, so that routers subscribe to it before it has changes. */
    private static final Duration SUBSCRIPTION_GRACE =
            RoutingStore.REFRESH_INTERVAL.multipliedBy(5).dividedBy(2);

    /** How often the stored addresses of the shards are compared with their members. */
    private static final Duration ADDRESS_INTERVAL = Duration.ofSeconds(10);

    /** How long a suspended home shard waits for the announcements of shards that it has forgotten. */
    private static final Duration ANNOUNCEMENT_GRACE = Duration.ofSeconds(3);

    /** The same, if it was recovered and knows no shard that could name the others. */
    private static final Duration RECOVERY_GRACE = Duration.ofSeconds(30);

    private final CacheStore home;
    private final Supplier<@Nullable ShardState> leadingState;
    private final ShardConnector connector;
    private final Thread thread = DaemonThreads.newThread("concord-shard-coordinator", this::loop);
    private volatile boolean closed;

    // Confined to the thread.
    private @Nullable ShardDirectory directory;
    private MoveLimits limits = MoveLimits.INITIAL;
    private List<Object> checked = List.of();
    private long nextCheckNanos = System.nanoTime();
    private long nextAddressCheckNanos = System.nanoTime();
    private final Set<Topology.Shard> silent = new HashSet<>();
    private long joiningVersion = -1;
    private long joiningSinceNanos;
    private long suspension;
    private long suspendedSinceNanos;

    private ShardCoordinator(CacheStore home, Supplier<@Nullable ShardState> leadingState, ShardConnector connector) {
        this.home = home;
        this.leadingState = leadingState;
        this.connector = connector;
    }

    /** Starts the coordinator of a server. It is idle unless the server leads a home shard. */
    public static ShardCoordinator start(MemberStore server, MemberSettings settings) {
        return start(server, server::leadingShardState, ShardClients.connectorOf(settings));
    }

    /**
     * Starts a coordinator on any store.
     *
     * @param leadingState supplies the local state without blocking; null unless this server is the leader
     */
    public static ShardCoordinator start(
            CacheStore home, Supplier<@Nullable ShardState> leadingState, ShardConnector connector) {
        ShardCoordinator coordinator = new ShardCoordinator(home, leadingState, connector);
        coordinator.thread.start();
        return coordinator;
    }

    private void loop() {
        try {
            while (!closed) {
                LockSupport.parkNanos(step().toNanos());
            }
        } finally {
            disconnect();
        }
    }

    /** Returns how long to wait before the next step. */
    private Duration step() {
        try {
            ShardState local = leadingState.get();
            if (local == null || local.identity().isDataShard()) {
                disconnect();
                return STANDBY_INTERVAL;
            }
            if (local.identity().topology().shards().size() == 1
                    && local.identity().topology().isSettled()) {
                disconnect();
                superviseAlone(local);
                return STANDBY_INTERVAL;
            }
            List<Object> wanted = wanted(local);
            if (wanted.equals(checked) && System.nanoTime() - nextCheckNanos < 0) {
                return LOCAL_INTERVAL;
            }
            checked = wanted;
            rebalance(local.identity().problem());
            return LOCAL_INTERVAL;
        } catch (StoreException e) {
            LOG.debug("the shards cannot be checked now", e);
        } catch (RuntimeException e) {
            LOG.error("the shard coordinator failed, and retries", e);
        }
        return REMOTE_INTERVAL;
    }

    /** A home shard needs confirmation before it has added shards too, because it may be rolled back to that time. */
    private void superviseAlone(ShardState local) {
        ShardIdentity identity = local.identity();
        ShardRegistry wanted = local.registry().withGroups(Map.of(Topology.HOME, local.group()));
        if (local.isSuspended()) {
            if (mayConfirm(local)) {
                execute(new RecoveryStep.Confirm(
                        identity.epoch(), local.details().suspension()));
            }
        } else if (local.registry().mayEvict()) {
            execute(new RecoveryStep.AllowEviction(false));
        } else if ((!local.partitions().isEmpty() || local.registry().isEnrolled())
                && !local.registry().equals(wanted)) {
            execute(new RecoveryStep.Enroll(identity.epoch(), identity.topology(), wanted));
        }
    }

    /** Applies a step on the home shard. If it fails, the state has changed, and the next check decides again. */
    private void execute(ShardCommand step) {
        var _ = home.execute(new Command.Sharding(step));
    }

    private boolean mayConfirm(ShardState suspended) {
        Topology topology = suspended.identity().topology();
        boolean isRecovered = suspended.group().recoveries()
                != suspended.registry().group(Topology.HOME).recoveries();
        Duration grace = isRecovered && topology.shards().size() == 1 && !topology.repair()
                ? RECOVERY_GRACE
                : ANNOUNCEMENT_GRACE;
        if (suspension != suspended.details().suspension()) {
            suspension = suspended.details().suspension();
            suspendedSinceNanos = System.nanoTime();
            LOG.info(
                    "The home shard was restarted or recovered; its partitioned caches wait {} s for other shards to announce themselves",
                    grace.toSeconds());
        }
        return System.nanoTime() - suspendedSinceNanos >= grace.toNanos();
    }

    /** Returns what should start a round at once: the topology, the caches and their bounds, and the end of the announcement grace. */
    private List<Object> wanted(ShardState home) {
        List<Object> wanted =
                new ArrayList<>(List.of(home.identity().topology(), home.isSuspended() && mayConfirm(home)));
        home.partitions()
                .forEach(each -> wanted.add(List.of(
                        each.info(),
                        each.partition().maxEntries(),
                        each.partition().maxBytes())));
        return wanted;
    }

    /** Reads all shards, and enforces the bounds of the caches. */
    private ClusterView checkBounds(ShardDirectory shards) {
        ClusterView view = ClusterView.of(shards.readAll(REMOTE_INTERVAL));
        BoundsEnforcer.enforce(shards, view);
        nextCheckNanos = System.nanoTime() + REMOTE_INTERVAL.toNanos();
        return view;
    }

    private void rebalance(String reported) {
        ShardDirectory shards = directory == null ? new ShardDirectory(home, connector) : directory;
        directory = shards;
        ClusterView view = checkBounds(shards);
        boolean isDone = view.isDone();
        String problem = reported;
        boolean goesOn = !isDone;
        while (goesOn && !closed && leadingState.get() != null) {
            if (System.nanoTime() - nextCheckNanos >= 0) {
                var _ = checkBounds(shards);
            }
            var _ = shards.refreshHome();
            long began = System.nanoTime();
            RebalanceRound.Result result =
                    new RebalanceRound(new Port(shards), limits, this::mayMove, this::mayConfirm).run();
            boolean moved = result.progress() == RebalanceRound.Progress.MOVED;
            if (moved || result.progress() == RebalanceRound.Progress.MOVE_FAILED) {
                limits = limits.after(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), moved);
            }
            goesOn = moved || result.progress() == RebalanceRound.Progress.CHANGED;
            // The cleanup after a failed move does not solve the problem that made it fail.
            if (result.progress() != RebalanceRound.Progress.CHANGED
                    || !result.problem().isEmpty()) {
                problem = report(problem, result.problem());
            }
        }
        if (isDone) {
            silent.clear();
            var _ = report(problem, "");
        }
        if (view.topology().isSettled() && view.isBalanced() && System.nanoTime() - nextAddressCheckNanos >= 0) {
            nextAddressCheckNanos = System.nanoTime() + ADDRESS_INTERVAL.toNanos();
            updateAddresses(shards, view);
        }
        nextCheckNanos = System.nanoTime() + REMOTE_INTERVAL.toNanos();
    }

    /** Keeps the shards reachable for new clients while their members are replaced. Does nothing if the topology has changed meanwhile. */
    private void updateAddresses(ShardDirectory shards, ClusterView view) {
        List<Topology.Shard> next = new ArrayList<>();
        for (Topology.Shard shard : view.topology().shards()) {
            ShardConnection connection = shards.find(shard.id());
            next.add(
                    connection != null
                                    && shard.id() != Topology.HOME
                                    && view.states().containsKey(shard.id())
                            ? withMembers(shard, connection)
                            : shard);
        }
        if (!next.equals(view.topology().shards())) {
            execute(new ShardCommand.SetTopology(view.topology().next(next)));
        }
    }

    /** Addresses of which none is a member's are kept: the operator has chosen a load balancer or another network. */
    private static Topology.Shard withMembers(Topology.Shard shard, ShardConnection connection) {
        ClusterStatus status;
        try {
            status = connection.store().admin().status(REMOTE_INTERVAL);
        } catch (StoreException e) {
            LOG.debug("the members of the shard '{}' cannot be read now", shard.name(), e);
            return shard;
        }
        List<String> voters = status.members().stream()
                .filter(member -> member.role() != ClusterStatus.Role.REPLICA)
                .map(member -> member.member().address())
                .toList();
        boolean isKept = status.leader() == null
                || Collections.disjoint(voters, shard.servers())
                || Set.copyOf(voters).equals(Set.copyOf(shard.servers()));
        return isKept ? shard : new Topology.Shard(shard.id(), shard.name(), voters, shard.state());
    }

    /** Stores a problem for operators, if it is new. Numbers in it, such as sizes and durations, change with every attempt. */
    private String report(String before, String now) {
        if (!now.replaceAll("[0-9]+", "").equals(before.replaceAll("[0-9]+", ""))) {
            if (!now.isEmpty()) {
                LOG.warn("the shards cannot be balanced now: {}", now);
            }
            execute(new ShardCommand.Report(now));
        }
        return now;
    }

    private boolean mayMove(Topology topology) {
        if (topology.shards().stream().noneMatch(shard -> shard.state() == Topology.State.JOINING)) {
            return true;
        }
        if (joiningVersion != topology.version()) {
            joiningVersion = topology.version();
            joiningSinceNanos = System.nanoTime();
            limits = limits.forNewShard();
        }
        return System.nanoTime() - joiningSinceNanos >= SUBSCRIPTION_GRACE.toNanos();
    }

    private final class Port implements ShardPort {
        private final ShardDirectory shards;

        Port(ShardDirectory shards) {
            this.shards = shards;
        }

        /** A probe of a lost shard takes a whole timeout, so it is not repeated. */
        @Override
        public @Nullable ShardState probe(Topology.Shard lost) {
            if (!silent.contains(lost)) {
                try (CacheStore store = connector.connect(lost)) {
                    return store.shardState();
                } catch (StartException | StoreException e) {
                    silent.add(lost);
                }
            }
            return null;
        }

        private CacheStore storeOf(Topology.Shard shard) {
            ShardConnection connection = shards.find(shard.id());
            if (connection == null) {
                throw new StoreUnavailableException("it is not connected yet");
            }
            if (connection.storeOrNull() == null) {
                ShardDirectory.await(connection.refresh(), System.nanoTime() + REMOTE_INTERVAL.toNanos());
            }
            return connection.store();
        }

        @Override
        public Outcome execute(Topology.Shard shard, Command command) {
            Outcome outcome = storeOf(shard).execute(command);
            if (outcome.held() && command instanceof Command.Sharding sharding) {
                log(shard, sharding.step());
            }
            return outcome;
        }

        @Override
        public ShardState state(Topology.Shard shard) {
            return storeOf(shard).shardState();
        }

        @Override
        public @Nullable SlotChunk export(Topology.Shard shard, long partitionId, long move, @Nullable Bytes after) {
            return storeOf(shard).exportSlots(partitionId, move, after);
        }
    }

    private static void log(Topology.Shard shard, ShardCommand step) {
        if (step instanceof RecoveryStep.Discard discard) {
            LOG.warn(
                    "The shard '{}' gave up {} slots, of which another shard has a newer copy",
                    shard.name(),
                    discard.slots().size());
        } else if (step instanceof RecoveryStep.RestoreCache restore) {
            LOG.warn(
                    "Restored the cache '{}', which the home shard had lost",
                    restore.partition().info().definition().name());
        } else if (step instanceof ShardCommand.Repair repair && !repair.adopt().isEmpty()) {
            LOG.warn(
                    "{} lost slots begin empty on the shard '{}'",
                    repair.adopt().size(),
                    shard.name());
        } else if (step instanceof RecoveryStep.Confirm) {
            LOG.info("The shard '{}' is confirmed, and serves its slots", shard.name());
        }
    }

    private void disconnect() {
        if (directory != null) {
            directory.close();
            directory = null;
            silent.clear();
            checked = List.of();
        }
    }

    /** Stops the coordinator. Waits up to an operation timeout for the current round, so that a graceful shutdown leaves no move behind. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(home.operationTimeout().toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
