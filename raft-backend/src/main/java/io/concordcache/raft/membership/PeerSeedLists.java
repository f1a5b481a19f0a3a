package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.PeerRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records the seed lists and addresses in the probes that other members send, and who is starting. Thread-safe. */
public final class PeerSeedLists {
    /** Within this time a running cluster probes its seeds, even if one of them hangs. */
    static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofMillis(1500);

    private static final long CONTACT_NANOS = Duration.ofSeconds(30).toNanos();

    /** More than a cluster has members. */
    private static final int MAX_CONTACTS = 128;

    private record Contact(Member member, long seenAt) {}

    private final List<Member> seeds;
    private final Map<String, List<Member>> lists = new HashMap<>();
    private final Map<String, Contact> contacts = new LinkedHashMap<>();
    private final Map<String, Contact> starting = new TreeMap<>();

    /** @param seeds this member's list */
    public PeerSeedLists(List<Member> seeds) {
        this.seeds = List.copyOf(seeds);
    }

    /**
     * Records a probe. A caller of the same cluster becomes a contact, as it may have a new address. For a member
     * without a cluster, so does a caller whose list covers its own: this is how a cluster that has moved away from its
     * seeds announces itself and keeps them from bootstrapping a second one.
     */
    public synchronized void recordProbe(
            PeerRequest.PeerIdentity caller, ClusterId callerId, ClusterId ownId, long nowNanos) {
        String name = caller.self().name();
        starting.remove(name);
        if (!ownId.isKnown() && seeds.stream().anyMatch(seed -> seed.name().equals(name))) {
            lists.put(name, caller.members());
        }
        boolean isContact =
                ownId.isKnown() ? ownId.bootstrap() == callerId.bootstrap() : covers(caller.members(), seeds);
        if (isContact && (contacts.size() < MAX_CONTACTS || contacts.containsKey(name))) {
            contacts.put(name, new Contact(caller.self(), nowNanos));
        }
    }

    /** Records that a member is loading its data. That holds until its first probe, or until it falls silent. */
    public synchronized void recordStart(Member member, long nowNanos) {
        if (starting(nowNanos).size() < MAX_CONTACTS) {
            starting.put(member.name(), new Contact(member, nowNanos));
        }
    }

    /** Returns the names of the members that are loading their data. */
    public synchronized List<String> starting(long nowNanos) {
        starting.values().removeIf(contact -> nowNanos - contact.seenAt >= RecoveryPolicy.SETTLE_TIMEOUT.toNanos());
        return List.copyOf(starting.keySet());
    }

    /** Returns whether a list has the address of each of these members. */
    static boolean covers(List<Member> list, List<Member> members) {
        return members.stream()
                .allMatch(member -> list.stream()
                        .anyMatch(listed ->
                                listed.port() == member.port() && listed.host().equals(member.host())));
    }

    synchronized List<Member> contacts(long nowNanos) {
        contacts.values().removeIf(contact -> nowNanos - contact.seenAt > CONTACT_NANOS);
        return contacts.values().stream().map(Contact::member).toList();
    }

    /** Returns the list that a seed sent, or null if it has sent no probe. */
    synchronized @Nullable List<Member> listOf(Member seed) {
        return lists.get(seed.name());
    }
}
