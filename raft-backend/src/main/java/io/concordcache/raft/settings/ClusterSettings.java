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
 * The cluster that a member belongs to.
 *
 * @param self this member, one of the list
 * @param members all with which the cluster starts, this one included; the same list on each of them. Once a cluster
 *     exists its log knows better, and the list only tells whom to ask
 * @param joining whether this member waits, with an empty directory, to be added to a cluster that exists
 * @param voters how many members vote at most, while the others are replicas; the cluster takes in whoever comes then. With
 *     {@link #ALL} each member votes, and is added by command
 * @param away after so long without an answer another takes the place of a member, if it may; and members that begin an empty cluster
 *     wait so long for the others
 * @param lostMajority what happens after more than half of the members have lost their data
 */
public record ClusterSettings(
        Member self, List<Member> members, boolean joining, int voters, Duration away, LostMajority lostMajority) {
    /** All members vote. */
    public static final int ALL = 0;

    /** As long as most restarts take. */
    public static final Duration DEFAULT_AWAY = Duration.ofSeconds(15);
    /** Properties in the directory of a member that tell which directory it is. */
    public static final String MEMBER_FILE = "concord.member";
    /** Among them the id of the member. */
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
                    + members.size() + ": an even one survives no more failures");
        }
        if (lostMajority == LostMajority.START_EMPTY && (joining || voters != ALL)) {
            throw new IllegalArgumentException(
                    "members begin an empty cluster by themselves only where the list names all of them:"
                            + " not with join, nor where they come and go (voters)");
        }
    }

    /** One that waits when more than half of its members have lost their data. */
    public ClusterSettings(Member self, List<Member> members, boolean joining, int voters, Duration away) {
        this(self, members, joining, voters, away, LostMajority.WAIT);
    }

    /** One in which all members vote. */
    public ClusterSettings(Member self, List<Member> members, boolean joining) {
        this(self, members, joining, ALL, DEFAULT_AWAY);
    }

    /** Whether members come and go without a command. */
    public boolean takesIn() {
        return voters != ALL;
    }

    /** Whether its members begin an empty one by themselves after more than half of them have lost their data. */
    public boolean startsEmpty() {
        return lostMajority == LostMajority.START_EMPTY;
    }

    /** The same cluster, in which this member has another id. */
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

    /** The name of the member whose directory this is; null if there is none, or it cannot be read. */
    public static @Nullable String memberOf(@Nullable Path directory) {
        String id = idIn(directory);
        return id == null ? null : Member.nameOf(id);
    }

    /**
     * The id of the member whose directory this is; null if there is none, or it cannot be read.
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
            return null; // the start of the member says why
        }
    }

    /** The others. */
    public List<Member> others() {
        return members.stream().filter(member -> !member.equals(self)).toList();
    }
}
