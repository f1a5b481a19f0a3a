package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreMetrics.LeasedClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Commands about members. */
final class ClusterCommands {
    private ClusterCommands() {}

    /** A word that only groups others. */
    abstract static class Group implements Runnable {
        @Spec
        private CommandSpec spec;

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "a command is required");
        }
    }

    @Command(
            name = "status",
            description = {
                "Shows the leader and the progress of each member. Works without a quorum; exits with 1 if there is no leader.",
                "clients: how many answer reads from copies, under a lease of the member; copies: keys that they may hold;"
                        + " drops: how often one was told to drop copies; awaited: drops that are not answered, for which"
                        + " writes wait.",
                "memory: estimated heap use and the budget, memory.max; data: the replicated data and its limit."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  concord status", "  concord status --servers a:7800,b:7800 --output json"})
    static final class Status extends SingleServerCommand {
        @Override
        int run(AdminClient server) {
            ClusterStatus status = server.admin().status();
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            for (MemberStatus member : status.members()) {
                LeasedClients clients = member.clients();
                Map<String, @Nullable Object> row = Output.row(
                        "member", member.member().name(),
                        "address", member.member().address(),
                        "role", member.role().name().toLowerCase(java.util.Locale.ROOT),
                        "term", member.term(),
                        "last", member.lastIndex(),
                        "applied", member.appliedIndex(),
                        "snapshot", member.snapshotIndex() < 0 ? null : member.snapshotIndex(),
                        "caches", member.caches(),
                        "entries", member.entries(),
                        "clients", clients == null ? null : clients.leases(),
                        "copies", clients == null ? null : clients.copies(),
                        "drops", clients == null ? null : clients.drops(),
                        "awaited", clients == null ? null : clients.waiting());
                row.putAll(
                        target.output().isJson()
                                ? MemoryColumns.json(member.memory())
                                : MemoryColumns.table(member.memory()));
                row.put("problem", member.problem());
                rows.add(row);
            }
            target.output()
                    .many(
                            rows,
                            "no members",
                            Output.row(
                                    "cluster-id",
                                    status.id(),
                                    "feature-level",
                                    status.featureLevel(),
                                    "features-off",
                                    featuresOff(status),
                                    "memory-warning",
                                    status.memoryWarning(),
                                    "reported-by",
                                    server.member().name()));
            if (status.leader() == null) {
                target.printError(String.valueOf(Health.of(status, null, null).lastError()));
                return Main.FAILED;
            }
            return 0;
        }
    }

    @Command(
            name = "members",
            description = "Lists, adds and removes members.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord members list", "  concord members add d=10.0.0.4:7800"})
    static final class Members extends Group {}

    @Command(
            name = "list",
            description = "Lists the members.",
            footerHeading = "%nExamples:%n",
            footer = "  concord members list --output json")
    static final class MembersList extends SingleServerCommand {
        @Override
        int run(AdminClient server) {
            ClusterStatus status = server.admin().status();
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            for (MemberStatus member : status.members()) {
                rows.add(Output.row(
                        "member", member.member().name(),
                        "address", member.member().address(),
                        "leads", member.member().id().equals(status.leader())));
            }
            target.output().many(rows, "no members");
            return 0;
        }
    }

    @Command(
            name = "add",
            description = "Takes in a member, which was started with --join and an empty directory.",
            footerHeading = "%nExamples:%n",
            footer = "  concord members add d=10.0.0.4:7800")
    static final class MembersAdd extends StoreCommand {
        @Parameters(paramLabel = "ID=HOST:PORT", description = "the member, as it was started")
        private Member member;

        @Override
        int run(ClientStore store) {
            store.admin().addMember(member);
            print("added", member.toString());
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = "Ends the membership of one, which may be dead.",
            footerHeading = "%nExamples:%n",
            footer = "  concord members remove d --yes")
    static final class MembersRemove extends StoreCommand {
        @Parameters(paramLabel = "ID", description = "the member's id")
        private String id;

        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            confirmation.ask("remove the member '" + id + "'");
            return super.call();
        }

        @Override
        int run(ClientStore store) {
            requireMember(store.admin(), id);
            store.admin().removeMember(id);
            print("removed", id);
            return 0;
        }
    }

    @Command(
            name = "recover",
            description = {
                "Restores a quorum after half or more of the voters are permanently lost.",
                "Send it to any surviving member. Writes that only the lost members had are gone. Lost members that restart with an"
                        + " empty directory rejoin automatically."
            },
            footerHeading = "%nExamples:%n",
            footer = "  concord members recover --servers c:7800")
    static final class MembersRecover extends SingleServerCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            confirmation.ask(
                    "continue without the members that do not answer; if they are still running, there will be two clusters");
            return super.call();
        }

        @Override
        int run(AdminClient server) {
            server.admin().recover();
            print("leader", server.admin().status().leaderName());
            return 0;
        }
    }

    /** Null if none are. */
    private static @Nullable String featuresOff(ClusterStatus status) {
        List<String> off = FeatureLevel.disabledAt(status.featureLevel());
        return off.isEmpty() ? null : String.join(", ", off) + " (run: concord upgrade finalize)";
    }

    @Command(
            name = "upgrade",
            description = "Completes a rolling upgrade.",
            footerHeading = "%nExamples:%n",
            footer = "  concord upgrade finalize --yes")
    static final class Upgrade extends Group {}

    @Command(
            name = "finalize",
            description = {
                "Raises the feature level to the newest, which turns on the features that older members could not replicate.",
                "All members must be running the new release. They cannot be rolled back afterwards; older clients keep working."
            },
            footerHeading = "%nExamples:%n",
            footer = "  concord upgrade finalize --yes")
    static final class UpgradeFinalize extends StoreCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            confirmation.ask("raise the feature level; no member can be rolled back to an older release afterwards");
            return super.call();
        }

        @Override
        int run(ClientStore store) {
            store.admin().finalizeUpgrade();
            print("feature-level", FeatureLevel.LATEST);
            return 0;
        }
    }

    @Command(
            name = "leader",
            description = "Moves the lead.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord leader transfer", "  concord leader transfer b:7800"})
    static final class Leader extends Group {}

    @Command(
            name = "transfer",
            description = "Hands the lead to a member, or to the one that is most up to date.",
            footerHeading = "%nExamples:%n",
            footer = "  concord leader transfer b:7800")
    static final class LeaderTransfer extends StoreCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = "the member's id")
        private @Nullable String id;

        @Override
        int run(ClientStore store) {
            requireMember(store.admin(), id);
            store.admin().transferLeadership(id);
            print("leader", store.admin().status().leaderName());
            return 0;
        }
    }

    @Command(
            name = "snapshot",
            description = "Makes a member, or all, take a snapshot and shorten the log.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord snapshot", "  concord snapshot a:7800"})
    static final class TakeSnapshot extends SingleServerCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = "the member's id; all if not given")
        private @Nullable String id;

        @Override
        int run(AdminClient server) {
            requireMember(server.admin(), id);
            server.admin().snapshot(id);
            print("snapshot", id == null ? "all" : id);
            return 0;
        }
    }

    /** @param id null for none in particular */
    private static void requireMember(ClusterAdmin admin, @Nullable String id) {
        if (id == null) {
            return;
        }
        List<String> ids = admin.status().members().stream()
                .map(status -> status.member().name())
                .toList();
        if (!ids.contains(id)) {
            throw new Main.NotFoundException("there is no member '" + id + "'; the members are " + ids);
        }
    }
}
