package io.concordcache.server;

import io.concordcache.raft.core.Topology;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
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

    @Command(
            name = "add",
            description = {
                "Adds a shard, and moves its share of the partitioned caches to it.",
                "Start its servers first, as a cluster of their own with the same cluster name and empty directories.",
                "The move continues if the command is interrupted. Also cancels a removal in progress."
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
            admin.add(name, members);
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
    static final class ShardsRemove extends ChangeCommand {
        @Parameters(paramLabel = "NAME", description = "the shard's name")
        private String name;

        @Option(
                names = "--lost",
                description = "remove a shard whose servers are permanently lost, without its entries")
        private boolean lost;

        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            if (lost) {
                confirmation.confirm("remove the shard '" + name + "' and lose its entries; if its servers are still"
                        + " running, they may serve stale entries");
            }
            return super.call();
        }

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            ClusterView view = admin.view(lost ? store.operationTimeout() : Duration.ZERO);
            Topology.Shard shard = view.topology().shard(name);
            if (shard == null) {
                throw new Main.NotFoundException("there is no shard '" + name + "'; the shards are "
                        + view.topology().shards().stream()
                                .map(Topology.Shard::name)
                                .toList());
            }
            if (!lost) {
                admin.remove(name);
            } else if (shard.id() != Topology.HOME && view.states().containsKey(shard.id())) {
                throw new IllegalArgumentException(
                        "the shard '" + name + "' responds, so it is not lost; remove it without --lost");
            } else {
                admin.abandon(name);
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
            description = "Recreates, empty, the slots that have no owner or several after a shard lost its data.",
            footerHeading = "%nExamples:%n",
            footer = "  concord shards repair --yes")
    static final class ShardsRepair extends ChangeCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            confirmation.confirm("permanently discard the entries of all slots that have no owner or several");
            return super.call();
        }

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            admin.repair();
            return finish(store, admin, view -> !view.topology().repair());
        }
    }

    @Command(
            name = "rebalance",
            description = "Waits until any addition, removal or repair is complete and each shard owns its share.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord shards rebalance", "  concord shards rebalance --allow-clock-skew"})
    static final class ShardsRebalance extends ChangeCommand {
        @Option(
                names = "--allow-clock-skew",
                negatable = true,
                description = "from now on, move slots between shards whose clocks differ by more than a second; moved"
                        + " entries may expire early by the difference")
        private @Nullable Boolean allowClockSkew;

        @Override
        int run(RoutingStore store, ShardAdmin admin) {
            if (allowClockSkew != null) {
                admin.allowClockSkew(allowClockSkew);
            }
            return finish(store, admin, view -> view.topology().isSettled() && view.isBalanced());
        }
    }
}
