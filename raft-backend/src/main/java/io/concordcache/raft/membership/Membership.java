package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who belongs to a group.
 *
 * @param voters who elect the leader, and of whom a majority has every write before it is acknowledged
 * @param replicas who get the log as well, and do not vote
 */
public record Membership(List<Member> voters, List<Member> replicas) {
    /** Of a member that is in no configuration. */
    public static final Membership NONE = new Membership(List.of(), List.of());

    public Membership {
        voters = List.copyOf(voters);
        replicas = List.copyOf(replicas);
    }

    /** Those of the list vote in its order, up to so many. */
    public static Membership of(List<Member> members, int voters) {
        int most = Math.min(voters, members.size());
        return new Membership(members.subList(0, most), members.subList(most, members.size()));
    }

    /** The configuration that a member reports. */
    public static Membership of(Response.Here member) {
        return new Membership(member.members(), member.replicas());
    }

    /** Voters first. */
    public List<Member> all() {
        return replicas.isEmpty()
                ? voters
                : Stream.concat(voters.stream(), replicas.stream()).toList();
    }

    /** The member with this id, at the address that the configuration has for it; null if there is none. */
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

    /** Whether more than half of the voters pass the test. */
    public boolean isQuorum(Predicate<Member> test) {
        return voters.stream().filter(test).count() > voters.size() / 2;
    }

    /** The same with one more that votes, be it a replica until now or new. */
    public Membership withVoter(Member member) {
        return new Membership(with(voters, member), without(replicas, member));
    }

    /** The same with one more replica. */
    public Membership withReplica(Member member) {
        return new Membership(voters, with(replicas, member));
    }

    /** The same without this member. */
    public Membership without(Member member) {
        return new Membership(without(voters, member), without(replicas, member));
    }

    /** The same with another member in the place of one. */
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
