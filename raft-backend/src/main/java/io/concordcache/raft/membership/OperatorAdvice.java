package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.List;

/** Builds the messages for status, health and log that say why a member cannot serve and which command helps. */
final class OperatorAdvice {
    private static final String RECOVER = "concord members recover";

    private OperatorAdvice() {}

    static String starting(List<String> names) {
        return "the members " + names + " are starting and still load their data; wait for them";
    }

    static String firstStart(List<Member> silent) {
        return "no quorum yet: the cluster is starting for the first time, and " + silent
                + " do not respond. Start them; if they are running, check their CPU load and the network";
    }

    /** Appends the command that recovers the cluster from this survivor. */
    static Decision.Wait recover(String introduction, ProbeResult survivor) {
        return new Decision.Wait(
                introduction + RECOVER + " --servers " + survivor.member().address(), true);
    }

    /** Explains how to make a member forget its cluster. */
    static String reset(MemberContext context) {
        return context.hasDisk()
                ? "stop this member, move the directory away and start it again"
                : "restart this member";
    }

    /** @param view a member that has the cluster's data */
    static Decision.Wait noQuorum(MemberContext context, ProbeResults peers, ProbeResult view) {
        boolean losesData = !context.hasDisk() && !peers.own().members().isEmpty();
        String missing = "no quorum: of " + view.members().size() + " voters, " + peers.missingVoters(view)
                + " do not respond or have lost their data. Start them; only if they run at other addresses, correct the"
                + " list of members and restart this member" + (losesData ? ", which drops its copy of the data" : "");
        return context.cluster().startsEmpty()
                ? new Decision.Wait(missing)
                : recover(missing + "; if they are gone for good, run: ", view);
    }

    static String otherCluster(MemberContext context, ProbeResult other) {
        String id = other.clusterId().text();
        return "this member's cluster has no quorum, and " + other.member() + " serves another cluster of the same name"
                + (id == null ? "" : " (id " + id + ")") + ". To join that one and give up this member's data, "
                + reset(context)
                + ". To keep the data instead, stop the members of that cluster; the status then says how to continue";
    }
}
