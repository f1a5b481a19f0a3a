package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a Raft group.
 *
 * @param voters the members that elect the leader; a quorum of them has every write before it is acknowledged
 * @param replicas the learners, which receive the log but do not vote
 */
public record Membership(List<Member> voters, List<Member> replicas) {
    /** The view of a member that is in no configuration. */
    public static final Membership NONE = new Membership(List.of(), List.of());

    public Membership {
        voters = List.copyOf(voters);
        replicas = List.copyOf(replicas);
    }

    /** Makes up to {@code voters} members at the start of the list voters, and the rest learners. */
    public static Membership of(List<Member> members, int voters) {
        int count = Math.min(voters, members.size());
        return new Membership(members.subList(0, count), members.subList(count, members.size()));
    }

    /** Returns the configuration that a member reports. */
    public static Membership of(Response.Here member) {
        return new Membership(member.members(), member.replicas());
    }

    /** Returns all members, voters first. */
    public List<Member> all() {
        return replicas.isEmpty()
                ? voters
                : Stream.concat(voters.stream(), replicas.stream()).toList();
    }

    /** Returns the member with this id, at its address in this configuration, or null. */
    public @Nullable Member find(String id) {
        Member voter = find(voters, id);
        return voter == null ? find(replicas, id) : voter;
    }

    private static @Nullable Member find(List<Member> members, String id) {
        for (Member member : members) {
            if (member.id().equals(id)) {
                return member;
            }
        }
        return null;
    }

    public boolean isVoter(String id) {
        return find(voters, id) != null;
    }

    /** Returns whether a majority of the voters pass the test. */
    public boolean isQuorum(Predicate<Member> test) {
        return voters.stream().filter(test).count() > voters.size() / 2;
    }

    /** Returns a copy with this member, new or a learner until now, as a voter. */
    public Membership withVoter(Member member) {
        return new Membership(with(voters, member), without(replicas, member));
    }

    /** Returns a copy with this member as a learner. */
    public Membership withReplica(Member member) {
        return new Membership(voters, with(replicas, member));
    }

    /** Returns a copy without this member. */
    public Membership without(Member member) {
        return new Membership(without(voters, member), without(replicas, member));
    }

    /** Returns a copy with one member replaced by another. */
    public Membership replacing(Member before, Member next) {
        return new Membership(replacing(voters, before, next), replacing(replicas, before, next));
    }

    private static List<Member> with(List<Member> members, Member added) {
        return Stream.concat(members.stream(), Stream.of(added)).toList();
    }

    private static List<Member> without(List<Member> members, Member removed) {
        return members.stream().filter(member -> !member.equals(removed)).toList();
    }

    private static List<Member> replacing(List<Member> members, Member before, Member next) {
        return members.stream()
                .map(member -> member.equals(before) ? next : member)
                .toList();
    }
}
