package io.concordcache.server;

import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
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

/** The commands that inspect and administer the cluster. */
final class ClusterCommands {
    private ClusterCommands() {}

    /** A command that only groups subcommands. */
    abstract static class CommandGroup implements Runnable {
        @Spec
        private CommandSpec spec;

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "a command is required");
        }
    }

    @Command(
            name = "members",
            description = "Lists, adds and removes members.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord members list", "  concord members add d=10.0.0.4:7800"})
    static final class Members extends CommandGroup {}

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
                rows.add(RecordPrinter.row(
                        "member", member.member().name(),
                        "address", member.member().address(),
                        "leads", member.member().id().equals(status.leader())));
            }
            target.output().printRecords(rows, "no members");
            return 0;
        }
    }

    @Command(
            name = "add",
            description = "Adds a member that was started with --join and an empty directory.",
            footerHeading = "%nExamples:%n",
            footer = "  concord members add d=10.0.0.4:7800")
    static final class MembersAdd extends StoreCommand {
        @Parameters(paramLabel = "ID=HOST:PORT", description = "the member, as it was started")
        private Member member;

        @Override
        int run(RoutingStore store) {
            store.admin().addMember(member);
            print("added", member.toString());
            return 0;
        }
    }

    @Command(
            name = "remove",
            description = "Removes a member, which may be unreachable.",
            footerHeading = "%nExamples:%n",
            footer = "  concord members remove d --yes")
    static final class MembersRemove extends StoreCommand {
        @Parameters(paramLabel = "ID", description = "the member's id")
        private String id;

        @Mixin
        private DestructiveOptions options;

        @Override
        int run(RoutingStore store) {
            requireMember(store.admin(), id);
            if (options.approve(target, this::effect)) {
                store.admin().removeMember(id);
                print("removed", id);
            }
            return 0;
        }

        private String effect() {
            try (AdminClient server = target.connectToServer()) {
                return server.previewRemoval(id);
            }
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
        private DestructiveOptions options;

        @Override
        int run(AdminClient server) {
            String effect = server.previewRecovery();
            if (options.approve(target, () -> effect)) {
                server.admin().recover();
                print("leader", server.admin().status().leaderName(), "effect", effect);
            }
            return 0;
        }
    }

    @Command(
            name = "upgrade",
            description = "Completes a rolling upgrade.",
            footerHeading = "%nExamples:%n",
            footer = "  concord upgrade finalize --yes")
    static final class Upgrade extends CommandGroup {}

    @Command(
            name = "finalize",
            description = {
                "Raises the feature level to the newest, which turns on the features that older members could not replicate.",
                "All members must be running. Afterwards, they cannot be rolled back to a release that lacks the level."
            },
            footerHeading = "%nExamples:%n",
            footer = "  concord upgrade finalize --yes")
    static final class UpgradeFinalize extends StoreCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        public Integer call() {
            confirmation.confirm(
                    "raise the feature level to " + FeatureLevel.LATEST + ", which releases before 0.8.0 cannot read");
            return super.call();
        }

        @Override
        int run(RoutingStore store) {
            store.admin().finalizeUpgrade();
            print("feature-level", store.shardState().level());
            return 0;
        }
    }

    @Command(
            name = "leader",
            description = "Transfers leadership.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord leader transfer", "  concord leader transfer b:7800"})
    static final class Leader extends CommandGroup {}

    @Command(
            name = "transfer",
            description = "Transfers leadership to the given member, or preferably to one that has caught up.",
            footerHeading = "%nExamples:%n",
            footer = "  concord leader transfer b:7800")
    static final class LeaderTransfer extends StoreCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = "the member's id")
        private @Nullable String id;

        @Override
        int run(RoutingStore store) {
            requireMember(store.admin(), id);
            store.admin().transferLeadership(id);
            print("leader", store.admin().status().leaderName());
            return 0;
        }
    }

    @Command(
            name = "snapshot",
            description = "Takes a snapshot and compacts the log, on one member or on all.",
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

    /** Fails if the cluster has no member with this id. Accepts null. */
    private static void requireMember(ClusterAdmin admin, @Nullable String id) {
        if (id == null) {
            return;
        }
        List<String> ids = admin.status().members().stream()
                .map(status -> status.member().name())
                .toList();
        if (!ids.contains(id)) {
            throw new NotFoundException("there is no member '" + id + "'; the members are " + ids);
        }
    }
}
