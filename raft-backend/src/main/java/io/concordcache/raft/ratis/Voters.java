package io.concordcache.raft.ratis;

import io.concordcache.raft.store.Member;
import java.util.List;
import java.util.Set;

/**
 * The voting members of a configuration.
 *
 * @param previous the old configuration's voters during joint consensus, otherwise empty
 * @param others the voters of both, except this member
 */
public record Voters(long configurationIndex, Set<String> current, Set<String> previous, List<Member> others) {
    public boolean isMajority(Set<String> of) {
        return isMajority(of, current) && (previous.isEmpty() || isMajority(of, previous));
    }

    private static boolean isMajority(Set<String> of, Set<String> all) {
        return all.stream().filter(of::contains).count() > all.size() / 2;
    }
}
