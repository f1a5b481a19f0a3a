package io.concordcache.server;

import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ShardChange;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code concord shards} commands. */
final class ShardCommands {
    private static final String EVICT = "let a full shard evict entries of any cache to make room for its new slots";

    private ShardCommands() {}

    @Command(
            name = "shards",
            description = "Lists, adds and removes the shards that hold partitioned caches.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord shards list", "  concord shards add s2 d:7800,e:7800,f:7800"})
    static final class Shards extends ClusterCommands.CommandGroup {}

    /** A command for the servers of the home shard. */
    abstract static class HomeShardCommand extends StoreCommand {
        @Override
        final int run(RoutingStore store) {
            if (store.shardState().identity().isDataShard()) {
                throw new IllegalArgumentException(
                        "these servers are an added shard; connect to the servers of the home shard");
            }
            return run(store, new ShardAdmin(store));
        }

        abstract int run(RoutingStore store, ShardAdmin admin);
    }

    @Command(
            name = "list",
            description = {
                "Lists the shards and their part of the partitioned caches.",
                "slots: hash slots that the shard owns, of 16384, averaged over the caches; share: its percentage of the bytes."
            },
            footerHeading = "%nExamples:%n",
            footer = "  concord shards list --output json")
    static final class ShardsList extends HomeShardCommand {
        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            new ShardTable(store, admin.view(store.operationTimeout())).print(target.output());
            return 0;
        }
    }

    /** A command that records a change, which the coordinator on the servers carries out, and waits for it. */
    abstract static class ChangeCommand extends HomeShardCommand {
        @Option(names = "--no-wait", description = "return once the change is recorded")
        private boolean noWait;

        @Option(
                names = "--stall-timeout",
                defaultValue = "30s",
                description = "stop waiting after this long without progress (${DEFAULT-VALUE})")
        private Duration stallTimeout;

        /** Waits for the goal unless told not to, prints the shards, and returns the exit code. */
        final int finish(RoutingStore store, ShardAdmin admin, Predicate<ClusterView> goal) {
            ClusterView view = noWait
                    ? admin.view(RebalanceWaiter.VIEW_TIMEOUT)
                    : new RebalanceWaiter(admin, stallTimeout, target::printError).await(goal);
            new ShardTable(store, view).print(target.output());
            return 0;
        }
    }

    /** A change that can lose data. A server of the home shard checks it, and says what would be lost. */
    abstract static class CheckedCommand extends ChangeCommand {
        @Mixin
        protected DestructiveOptions options;

        /** Returns false after a dry run. */
        final boolean apply(ShardAdmin admin, ShardChange change) {
            boolean isLossless = change.kind() == ShardChange.Kind.REMOVE;
            if ((!isLossless || options.isDryRun())
                    && !options.approve(target, () -> describe(admin.changeShards(change.asDryRun())))) {
                return false;
            }
            List<String> effects = admin.changeShards(change);
            if (!isLossless) {
                target.printError("this will " + describe(effects));
            }
            return true;
        }

        private static String describe(List<String> effects) {
            return effects.isEmpty() ? "lose nothing" : String.join(", and ", effects);
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a shard, and moves its share of the partitioned caches to it.",
                "Start its servers first, as a cluster of their own with the same cluster name and empty directories.",
                "The move continues if the command is interrupted. Also cancels a removal in progress,",
                "and changes the addresses of an existing shard."
            },
            footerHeading = "%nExamples:%n",
            footer = "  concord shards add s2 d:7800,e:7800,f:7800")
    static final class ShardsAdd extends ChangeCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "a name for the shard")
        private String name;

        @Parameters(
                index = "1",
                arity = "1",
                split = ",",
                paramLabel = "HOST:PORT",
                description = "its servers, at addresses that all servers and clients can reach")
        private List<Member> members;

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            admin.changeShards(ShardChange.addition(name, members))
                    .forEach(warning -> target.printError("warning: " + warning));
            return finish(store, admin, this::isAdded);
        }

        private boolean isAdded(ClusterView view) {
            Topology.Shard shard = view.topology().shard(name);
            if (shard == null || !shard.isStaying()) {
                throw new IllegalArgumentException(
                        "the shard '" + name + "' was not added: another operator has removed it");
            }
            return shard.state() == Topology.State.ACTIVE;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Moves a shard's entries to the other shards, and removes it. Stop its servers afterwards.",
                "The move continues if the command is interrupted. Also cancels an addition in progress."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  concord shards remove s2", "  concord shards remove s2 --lost --yes"})
    static final class ShardsRemove extends CheckedCommand {
        @Parameters(paramLabel = "NAME", description = "the shard's name")
        private String name;

        @Option(
                names = "--lost",
                description = "remove a shard whose servers are permanently lost, without its entries")
        private boolean lost;

        @Option(names = "--evict", description = EVICT)
        private boolean evict;

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            if (lost && evict) {
                throw new IllegalArgumentException(
                        "--lost moves no entries, so --evict has no effect; give one of them");
            }
            ClusterView view = admin.view(Duration.ZERO);
            Topology.Shard shard = view.topology().shard(name);
            if (shard == null) {
                throw new NotFoundException("there is no shard '" + name + "'; the shards are "
                        + view.topology().shards().stream()
                                .map(Topology.Shard::name)
                                .toList());
            }
            ShardChange.Kind keeping = evict ? ShardChange.Kind.REMOVE_EVICTING : ShardChange.Kind.REMOVE;
            if (!apply(admin, ShardChange.of(lost ? ShardChange.Kind.REMOVE_LOST : keeping, name))) {
                return 0;
            }
            return finish(store, admin, now -> isRemoved(now.topology().shard(shard.id())));
        }

        private boolean isRemoved(Topology.@Nullable Shard shard) {
            if (shard != null && shard.isStaying()) {
                throw new IllegalArgumentException(
                        "the shard '" + name + "' was not removed: another operator has added it again");
            }
            return shard == null;
        }
    }

    @Command(
            name = "repair",
            description = "Recreates, empty, the slots of which no shard has a copy after one lost its data.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord shards repair --dry-run", "  concord shards repair --yes"})
    static final class ShardsRepair extends CheckedCommand {

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            if (!apply(admin, ShardChange.of(ShardChange.Kind.REPAIR, ""))) {
                return 0;
            }
            return finish(store, admin, view -> !view.topology().repair());
        }
    }

    @Command(
            name = "rebalance",
            description = "Waits until any addition, removal or repair is complete and each shard owns its share.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord shards rebalance", "  concord shards rebalance --allow-clock-skew"})
    static final class ShardsRebalance extends CheckedCommand {
        @Option(
                names = "--allow-clock-skew",
                negatable = true,
                description = "from now on, move slots between shards whose clocks differ by more than a second; moved"
                        + " entries may expire early by the difference")
        private @Nullable Boolean allowClockSkew;

        @Option(names = "--evict", description = EVICT)
        private boolean evict;

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            if (!evict && options.isDryRun()) {
                throw new IllegalArgumentException("--dry-run needs --evict; without it, no entry is evicted");
            }
            if (evict && !apply(admin, ShardChange.of(ShardChange.Kind.EVICT, ""))) {
                return 0;
            }
            if (allowClockSkew != null) {
                admin.allowClockSkew(allowClockSkew);
            }
            return finish(store, admin, view -> view.topology().isSettled() && view.isBalanced());
        }
    }
}
