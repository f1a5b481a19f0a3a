package io.concordcache.raft.settings;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the cluster that a member belongs to.
 *
 * @param self this member, which must be in the list
 * @param members the initial members, including this one; the same list on each of them. Once the cluster exists its
 *     log is authoritative, and the list only provides seeds
 * @param joining whether this member waits, with an empty directory, to be added to an existing cluster
 * @param voters the maximum number of voters; further members are learners, and new members are admitted automatically.
 *     With {@link #ALL} every member votes, and is added by command
 * @param away how long a member may be unreachable before another replaces it, if that is allowed; also how long
 *     members that start an empty cluster wait for the others
 * @param lostMajority what happens after a majority of the members have lost their data
 */
public record ClusterSettings(
        Member self,
        List<Member> members,
        boolean joining,
        int voters,
        Duration away,
        LostMajorityPolicy lostMajority) {
    /** All members vote. */
    public static final int ALL = 0;

    /** Long enough for most restarts. */
    public static final Duration DEFAULT_AWAY = Duration.ofSeconds(15);
    /** The properties file that identifies a member's data directory. */
    public static final String MEMBER_FILE = "concord.member";
    /** The property in that file that holds the member's id. */
    public static final String MEMBER_ID = "member";

    public ClusterSettings {
        members = List.copyOf(members);
        if (!members.contains(self)) {
            throw new IllegalArgumentException("the member " + self + " is not in the list of members " + members);
        }
        Set<String> ids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id()) || !addresses.add(member.address())) {
                throw new IllegalArgumentException("the list of members names " + member + " twice: " + members);
            }
        }
        if (!joining && voters == ALL && members.size() % 2 == 0) {
            throw new IllegalArgumentException("a cluster starts with an odd number of members, 1, 3, 5 or 7, not "
                    + members.size() + ": an even number adds no fault tolerance");
        }
        if (lostMajority == LostMajorityPolicy.START_EMPTY && (joining || voters != ALL)) {
            throw new IllegalArgumentException("restarting empty automatically requires a static list of all members:"
                    + " it works neither with join nor with dynamic membership (voters)");
        }
    }

    /** Creates settings for a cluster that waits after a majority of its members have lost their data. */
    public ClusterSettings(Member self, List<Member> members, boolean joining, int voters, Duration away) {
        this(self, members, joining, voters, away, LostMajorityPolicy.WAIT);
    }

    /** Creates settings for a cluster in which all members vote. */
    public ClusterSettings(Member self, List<Member> members, boolean joining) {
        this(self, members, joining, ALL, DEFAULT_AWAY);
    }

    /** Whether membership is dynamic: members join and leave without a command. */
    public boolean hasDynamicMembership() {
        return voters != ALL;
    }

    /** Whether the members automatically restart empty after a majority have lost their data. */
    public boolean startsEmpty() {
        return lostMajority == LostMajorityPolicy.START_EMPTY;
    }

    /** Returns a copy in which this member has another id. */
    public ClusterSettings withSelf(Member as) {
        return new ClusterSettings(
                as,
                members.stream()
                        .map(member -> member.equals(self) ? as : member)
                        .toList(),
                joining,
                voters,
                away,
                lostMajority);
    }

    /** Returns the name of the member that owns this directory; null if there is none, or it cannot be read. */
    public static @Nullable String memberOf(@Nullable Path directory) {
        String id = idIn(directory);
        return id == null ? null : Member.nameOf(id);
    }

    /**
     * Returns the id of the member that owns this directory; null if there is none, or it cannot be read.
     *
     * @param directory null for none
     */
    public static @Nullable String idIn(@Nullable Path directory) {
        if (directory == null) {
            return null;
        }
        Properties content = new Properties();
        try (Reader in = Files.newBufferedReader(directory.resolve(MEMBER_FILE))) {
            content.load(in);
            return content.getProperty(MEMBER_ID);
        } catch (IOException | IllegalArgumentException e) {
            return null; // the member's startup reports the problem
        }
    }

    /** Returns the members other than this one. */
    public List<Member> others() {
        return members.stream().filter(member -> !member.equals(self)).toList();
    }
}
