package io.concordcache.raft.shard;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.move.AnnouncementPolicy;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.shard.route.ShardConnector;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.admin.ShardChange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs on every server, and acts while that leads an added shard or a group that is configured as one: registers the shard with the home
 * shard, and tells that what {@link AnnouncementPolicy} decides. Thread-safe.
 */
public final class ShardAnnouncer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAnnouncer.class);

    /** Several announcements must fit into the grace period of a {@link ShardCoordinator}. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final MemberStore server;
    private final ShardConnector connector;
    private final @Nullable String name;
    private final List<String> configuredHome;
    private final Thread thread = DaemonThreads.newThread("concord-shard-announcer", this::loop);
    private volatile boolean closed;

    // Confined to the thread.
    private @Nullable RoutingStore home;
    private long nextWarningNanos = System.nanoTime();
    private long nextRegistrationNanos = System.nanoTime();
    private String problem = "";

    private ShardAnnouncer(MemberStore server, ShardConnector connector, @Nullable String name, List<Member> home) {
        this.server = server;
        this.connector = connector;
        this.name = name;
        this.configuredHome = home.stream().map(Member::address).toList();
    }

    /**
     * Starts the announcer of a server.
     *
     * @param name the setting {@code shard.name}; null if the group does not register by itself
     * @param home the setting {@code shard.home}; may be empty
     */
    public static ShardAnnouncer start(
            MemberStore server, MemberSettings settings, @Nullable String name, List<Member> home) {
        ShardAnnouncer announcer = new ShardAnnouncer(server, ShardClients.connectorOf(settings), name, home);
        announcer.thread.start();
        return announcer;
    }

    private void loop() {
        while (!closed) {
            try {
                report(step());
            } catch (StartException | StoreException e) {
                disconnect(); // a new client follows a home shard that was rolled back sooner
                report(String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                LOG.error("the shard announcer failed, and retries", e);
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
        disconnect();
    }

    /** Returns the problem; empty for none. */
    private String step() {
        ShardState own = server.leadingShardState();
        if (own != null && own.identity().isDataShard() && own.registry().isEnrolled()) {
            return announce(own);
        }
        if (own != null && name != null && !own.identity().isDataShard()) {
            return System.nanoTime() - nextRegistrationNanos < 0 ? problem : register(name);
        }
        disconnect();
        return own != null && !own.identity().isDataShard() && !configuredHome.isEmpty()
                ? "shard.home has no effect until these servers are a shard; set shard.name too, or run: concord shards add"
                : "";
    }

    private String register(String shard) {
        RoutingStore connected = home == null ? connect(configuredHome) : home;
        ShardState ofHome = connected.shardState();
        ShardState own = server.shardState(); // afterwards, so that it shows a removal that the topology shows
        String refusal = AnnouncementPolicy.registrationProblem(shard, own, ofHome);
        if (!refusal.isEmpty() || ofHome.identity().topology().shard(shard) != null) {
            return refusal;
        }
        if (!ofHome.identity().topology().isSettled()) {
            return "it registers when the current change of the shards is complete; see: concord shards list";
        }
        nextRegistrationNanos = System.nanoTime() + server.operationTimeout().toNanos(); // each refusal is audited
        new ShardAdmin(connected)
                .changeShards(
                        new ShardChange(ShardChange.Kind.ADD, shard, own.group().voters(), false))
                .forEach(effect -> LOG.warn("{}", effect));
        LOG.info("Registered as the shard '{}' with the home shard at {}", shard, configuredHome);
        return "";
    }

    private String announce(ShardState own) {
        ShardState ofHome = readHome(own);
        AnnouncementPolicy.Decision decision = AnnouncementPolicy.announce(own, ofHome, shard -> leadsTo(shard, own));
        ShardCommand step = decision.step();
        if (step != null
                && Objects.requireNonNull(home)
                        .execute(new Command.Sharding(step))
                        .held()) {
            LOG.info(
                    "Announced this shard, at {}, to the home shard",
                    own.group().voters());
        }
        // A group that has just left is unclaimed, and refuses the step.
        if (decision.isRemoved() && !own.isSuspended()) {
            var _ = server.execute(new Command.Sharding(new RecoveryStep.Suspend()));
        }
        Topology.Shard self = own.identity().topology().shard(own.identity().shardId());
        return decision.problem().isEmpty() && name != null && self != null && !name.equals(self.name())
                ? "shard.name is '" + name + "', but the data directory belongs to the shard '" + self.name()
                        + "', which it remains"
                : decision.problem();
    }

    /** Only the configured addresses can introduce a new home shard, and only if the old one does not respond. */
    private ShardState readHome(ShardState own) {
        List<String> recorded = own.registry().group(Topology.HOME).voters();
        try {
            if (!recorded.isEmpty()) {
                ShardState state = (home == null ? connect(recorded) : home).shardState();
                if (AnnouncementPolicy.isHomeOf(own, state)) {
                    return state;
                }
            }
        } catch (StartException e) {
            if (configuredHome.isEmpty()) {
                throw e;
            }
        }
        if (configuredHome.isEmpty()) {
            throw new StoreUnavailableException(
                    "the servers " + recorded + " are not its home shard any more. If they replace one that"
                            + " lost its data, or if it has moved, restart this shard's servers with --home");
        }
        return connect(configuredHome).shardState();
    }

    private RoutingStore connect(List<String> servers) {
        disconnect();
        RoutingStore connected = new RoutingStore(
                connector.connect(new Topology.Shard(Topology.HOME, "home", servers, Topology.State.ACTIVE)),
                connector);
        home = connected;
        return connected;
    }

    private boolean leadsTo(Topology.Shard shard, ShardState own) {
        try (CacheStore there = connector.connect(shard)) {
            return !there.shardState().group().isOtherThan(own.group());
        } catch (StartException | StoreException e) {
            return false;
        }
    }

    private void report(String now) {
        boolean isNew = !now.replaceAll("[0-9]+", "").equals(problem.replaceAll("[0-9]+", ""));
        if (!now.isEmpty() && !closed && (isNew || System.nanoTime() - nextWarningNanos >= 0)) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
            LOG.warn("Announcing this shard to the home shard: {}", now);
        }
        problem = now;
    }

    private void disconnect() {
        if (home != null) {
            home.close();
            home = null;
        }
    }

    /** Does not block. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
