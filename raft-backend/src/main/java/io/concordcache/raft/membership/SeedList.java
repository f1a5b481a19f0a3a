package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The initial members of a cluster with dynamic membership. Each member may have found different ones, because addresses appear
 * in DNS one by one. Members merge their lists, and the first by name bootstraps only when it is the first on every list; so of
 * two members whose lists overlap only one can. Not thread-safe.
 */
final class SeedList {
    private final List<Member> members;

    /** @param members from the settings, this member included */
    SeedList(List<Member> members) {
        this.members = new ArrayList<>(members);
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** Merges the lists of other members; returns whether they named a new member. */
    boolean learn(Collection<List<Member>> lists) {
        Set<String> known = new HashSet<>();
        members.forEach(member -> {
            known.add(member.name());
            known.add(member.address());
        });
        int before = members.size();
        for (List<Member> list : lists) {
            for (Member member : list) {
                if (!known.contains(member.name()) && !known.contains(member.address())) {
                    known.add(member.name());
                    known.add(member.address());
                    members.add(member);
                }
            }
        }
        return members.size() > before;
    }

    /**
     * Returns whether all members expect the same one to bootstrap.
     *
     * @param lists those of the other members, from the latest probes: a member that restarted may have another list
     *     now
     */
    boolean isAgreed(Collection<List<Member>> lists) {
        String first = first(members);
        return lists.size() == members.size() - 1
                && lists.stream().allMatch(list -> first(list).equals(first));
    }

    private static String first(List<Member> list) {
        return list.stream().map(Member::name).min(Comparator.naturalOrder()).orElse("");
    }
}
