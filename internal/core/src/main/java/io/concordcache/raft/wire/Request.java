package io.concordcache.raft.wire;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.Role;
import io.concordcache.raft.store.CertificateValidity;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.ShardChange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A request from a client or member to a member, which replies with a {@link Response}. */
public sealed interface Request {

    /** Reports the permissions that the caller needs. */
    void needs(Needs needs);

    /** Returns a short name, such as {@code append} or {@code addMember}. */
    default String name() {
        String type = getClass().getSimpleName();
        return Character.toLowerCase(type.charAt(0)) + type.substring(1);
    }

    /**
     * Requests a member's identity and log position. Used for bootstrap and for the status.
     *
     * @param from the calling member, null for a client
     * @param wantsClients whether the response may include
     *     {@link io.concordcache.raft.store.ClusterStatus.MemberStatus#clients} and distinguish learners from voters
     */
    record Probe(@Nullable PeerIdentity from, boolean wantsClients) implements Request {
        /** Creates a probe whose response omits clients. */
        public Probe(@Nullable PeerIdentity from) {
            this(from, false);
        }

        @Override
        public void needs(Needs needs) {
            // open to all: members use it to identify each other
        }
    }

    /**
     * Requests a member's last log index, for a quorum read.
     *
     * @param from the calling member's id; a leader immediately sends it the commit index
     */
    record Position(String from) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * The identity that a member sends with its probes.
     *
     * @param incarnation chosen at random when its data directory was created, so it changes if the directory is lost
     * @param members the member list that it was started with
     */
    record PeerIdentity(Member self, long incarnation, List<Member> members) {
        public PeerIdentity {
            members = List.copyOf(members);
        }
    }

    /**
     * Appends an entry to the log. Only the leader accepts it.
     *
     * @param from the id of the member that sends it and waits to apply it; empty for a client
     * @param wantsTerm whether the response may include the entry's term
     */
    record Append(LogEntry entry, String from, boolean wantsTerm) implements Request {
        /** Creates an append whose response omits the term. */
        public Append(LogEntry entry, String from) {
            this(entry, from, false);
        }

        @Override
        public void needs(Needs needs) {
            entry.commands().forEach(command -> command.needs(needs));
        }
    }

    /**
     * An {@link Append} from a client that cannot reach the leader. A follower checks the client's roles, sends the
     * entry to the leader, and relays the response.
     */
    record Forward(LogEntry entry) implements Request {
        /** Returns the request to send to the leader. */
        public Append append() {
            return new Append(entry, "");
        }

        @Override
        public String name() {
            return append().name();
        }

        @Override
        public void needs(Needs needs) {
            append().needs(needs);
        }
    }

    /**
     * Requests or renews a sub-lease, under which a client may serve reads from its near cache. The client keeps its entries when the
     * lease expires, and may resume it later.
     *
     * @param client a random name that identifies the client process
     * @param lease the number of its current lease; 0 for none
     * @param localHits the reads that its near caches have served since its last request
     * @param hits a sample of them; ignored if the client may not read these caches
     */
    record ResumableLease(String client, long lease, long localHits, AccessSample hits) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /**
     * A linearizable, atomic read whose result the client wants to cache under its lease. It omits the values which the client already has.
     *
     * @param versions for each key, the version that the client has; 0 for none, or {@link #JUST_WRITTEN}
     * @param wanted how many of the first keys the application reads. The others are only revalidated: they do not count as accessed,
     *     never return a value, and are registered only if they are unchanged
     */
    record ConditionalRead(long cacheId, List<Bytes> keys, List<Long> versions, int wanted, long lease)
            implements Request {
        /** Stands for the version that an {@link AppendAndRead} is yet to assign. */
        public static final long JUST_WRITTEN = -1;

        public ConditionalRead {
            keys = List.copyOf(keys);
            versions = List.copyOf(versions);
            if (versions.size() != keys.size() || wanted < 0 || wanted > keys.size()) {
                throw new IllegalArgumentException(
                        keys.size() + " keys with " + versions.size() + " versions, " + wanted + " wanted");
            }
        }

        /** Returns whether the response has a digest in place of the entry with this index and version. */
        public boolean omitsValue(int index, long version) {
            return index >= wanted || versions.get(index) == version;
        }

        @Override
        public String name() {
            return "read";
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /**
     * An {@link Append} that is followed by reads of the written keys, so that the client can cache its values. The leader responds as
     * to the append alone if a read would have to wait, or is not allowed.
     */
    record AppendAndRead(LogEntry entry, List<ConditionalRead> reads) implements Request {
        public AppendAndRead {
            reads = List.copyOf(reads);
        }

        public Append append() {
            return new Append(entry, "");
        }

        @Override
        public String name() {
            return append().name();
        }

        @Override
        public void needs(Needs needs) {
            append().needs(needs);
        }
    }

    /**
     * Acknowledges a {@link Response.Invalidate}.
     *
     * @param number the number of that invalidation; 0 if the client has released the lease
     * @param served whether any invalidated entry had served a read
     */
    record InvalidationAck(long lease, long number, boolean served) implements Request {

        /** The name that released versions use in spans and logs. */
        @Override
        public String name() {
            return "dropped";
        }

        @Override
        public void needs(Needs needs) {
            // open to all
        }
    }

    /**
     * Reads entries by key.
     *
     * @param minIndex the response must reflect the log at least up to this index
     */
    record Read(long cacheId, List<Bytes> keys, ReadLevel level, long minIndex) implements Request {
        public Read {
            keys = List.copyOf(keys);
        }

        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /** Reports a sample of the keys read at a member, by cache id, for the leader's eviction policy. */
    record AccessSample(Map<Long, List<Bytes>> keys) implements Request {
        public AccessSample {
            Map<Long, List<Bytes>> copy = new TreeMap<>();
            keys.forEach((cacheId, some) -> copy.put(cacheId, List.copyOf(some)));
            keys = Collections.unmodifiableMap(copy);
        }

        /** The name that released versions use in spans and logs. */
        @Override
        public String name() {
            return "used";
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            keys.keySet().forEach(cacheId -> needs.role(Role.READ, cacheId));
        }
    }

    /**
     * Requests a read index. The response is an empty {@link Response.Entries} whose index is at least that of every
     * write acknowledged before this request.
     */
    record Fence() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Lists all caches with their sizes. Linearizable. */
    record Caches() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Lists only the caches with these names or ids, with their effective definitions and their sizes. Linearizable. */
    record SomeCaches(List<String> names, List<Long> ids) implements Request {
        public SomeCaches {
            names = List.copyOf(names);
            ids = List.copyOf(ids);
        }

        @Override
        public String name() {
            return new Caches().name();
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** A {@link CachesProbe} of only the caches with these ids, in this order. */
    record SomeCachesProbe(List<Long> ids, long digest) implements Request {
        public SomeCachesProbe {
            ids = List.copyOf(ids);
        }

        public static SomeCachesProbe of(List<CacheInfo> caches) {
            return new SomeCachesProbe(
                    caches.stream().map(CacheInfo::id).toList(),
                    CachesProbe.of(caches).digest());
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /**
     * Describes a client for the status, on each of its connections. Nothing else depends on it.
     *
     * @param client a random name that is the same on all its connections
     */
    record Introduction(String client, String release, List<CertificateValidity> certificates) implements Request {
        public Introduction {
            certificates = List.copyOf(certificates);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the {@link Response.Diagnostics} of a member, and of its peers with these ids. */
    record Diagnostics(List<String> ids) implements Request {
        public Diagnostics {
            ids = List.copyOf(ids);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /**
     * Asks a server of the home shard to connect this link to a server of an added shard. After {@link Response.Done} it copies the bytes
     * in both directions, and the caller begins a new handshake.
     */
    record Relay(String address) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Asks whether the caches are still the same. A member responds with {@link Response.Done} if they are and it knows a leader. */
    record CachesProbe(long digest) implements Request {
        /** Takes the effective definitions, whose attributes name their amendments. */
        public static CachesProbe of(List<CacheInfo> caches) {
            long digest = 0;
            for (CacheInfo cache : caches) {
                digest = 31 * (31 * digest + cache.id())
                        + cache.definition().attributes().hashCode();
            }
            return new CachesProbe(digest);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Asks a member to push its {@link Response.History} on this link: now, and ahead of the first response from each new epoch. */
    record WatchHistory() implements Request {
        @Override
        public void needs(Needs needs) {
            // open to all, like the log position in a probe
        }
    }

    /** Controls the stream that the id of its frame names. */
    sealed interface StreamControl {}

    /**
     * Opens a stream on a link. Its responses repeat the id of this frame, and end with {@link Response.Done} or {@link Response.Failed}.
     *
     * @param request a {@link Keys}, {@link Subscribe}, {@link Resume} or {@link Backup}
     * @param needsValues whether changes must include their entries
     * @param filter null unless it is a change stream
     * @param window the initial credit in bytes. The member pauses when its responses have used it up; the last may exceed it
     */
    record OpenStream(
            Request request, boolean needsValues, @Nullable StreamFilter filter, long window)
            implements Request, StreamControl {
        @Override
        public void needs(Needs needs) {
            request.needs(needs);
        }
    }

    /** Adds to the credit of a stream, after the caller has consumed responses of this size. Has no response. */
    record StreamCredit(long bytes) implements Request, StreamControl {
        @Override
        public void needs(Needs needs) {
            // open to all: it affects only the caller's own stream
        }
    }

    /** Ends a stream early. Has no response. */
    record CancelStream() implements Request, StreamControl {
        @Override
        public void needs(Needs needs) {
            // open to all: it affects only the caller's own stream
        }
    }

    /** Lists the keys of a cache, as a stream of {@link Response.Keys}. */
    record Keys(long cacheId, ReadLevel level, long minIndex) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /** Subscribes to the changes of a cache, as a stream of {@link Response.Changes}. */
    record Subscribe(long cacheId) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /**
     * Subscribes to the changes of a cache, as a filtered stream of {@link Response.ChangePage}. All members then keep
     * its recent changes, so that the stream can continue on any of them.
     *
     * @param after null to begin with the next change
     */
    record Resume(long cacheId, @Nullable ChangeCursor after) implements Request {

        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /** Asks another member to keep the recent changes of these caches. The response is a {@link Response.Watched}. */
    record Watch(List<Long> cacheIds) implements Request {
        public Watch {
            cacheIds = List.copyOf(cacheIds);
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Asks another member for the next {@link Response.ChangePage} of a cache; the response is {@link Response.Done} if it has none.
     *
     * @param until the end of the last log entry to include; null for no limit
     */
    record ReadChanges(
            long cacheId, ChangeCursor after, @Nullable ChangeCursor until) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Asks a filtered change stream to report its log index now, and after every log entry until it has reached the
     * index and the time has passed. Sent on that stream's connection.
     */
    record Progress(long streamId, long index, long millis) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the status of the whole cluster. */
    record Status() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    record AddMember(Member member) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    record RemoveMember(String id) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Replaces this voter with a learner. Rejected if the cluster would have fewer voters afterwards. */
    record ReplaceVoter(String id) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Raises the feature level to the target, if all members support it. */
    record RaiseLevel(int target) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a member's memory use, as a {@link Response.Memory}. */
    record Memory() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /**
     * A client's {@link Probe} that also reports the use of its Hibernate regions.
     *
     * @param regions the counts since its last report, by cache name
     */
    record ReportingProbe(Map<String, RegionUse> regions) implements Request {
        public ReportingProbe {
            regions = Map.copyOf(regions);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            regions.keySet().forEach(cache -> needs.role(Role.READ, cache));
        }
    }

    /**
     * A client's counts since its last report.
     *
     * @param nearReads the reads that its near caches served, by cache id
     */
    record UsageReport(Map<Long, ReadCounts> nearReads, List<RoleUse> roles) implements Request {
        /** The maximum number of caches, and of roles, in one report. */
        public static final int MAX_ITEMS = 1024;

        public UsageReport {
            nearReads = Map.copyOf(nearReads);
            roles = List.copyOf(roles);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            nearReads.keySet().forEach(cacheId -> needs.role(Role.READ, cacheId));
            roles.forEach(use -> needs.role(Role.READ, use.cacheName()));
        }
    }

    /** Requests the {@link Response.Releases} of a member, and of its peers with these ids. */
    record Releases(List<String> ids) implements Request {
        public Releases {
            ids = List.copyOf(ids);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Asks why a Hibernate region lacks a key, for statistics. */
    record AbsenceCause(long cacheId, Bytes key) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }

    /**
     * Requests a voter's {@link Response.Readiness} before a transfer of leadership.
     *
     * @param index the commit index that the leader sends to its followers
     */
    record Readiness(long index) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Asks the leader whether this client may read there, for as long as the connection lasts. {@link Response.Done} admits it, and a
     * leader with enough such clients responds that it is unavailable.
     */
    record PreferLeader() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests a member's {@link Response.Usage}. */
    record Usage() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /** Requests a member's {@link Response.Activity}, for the status. */
    record Activity() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the definition that a member's settings give this cache, as a {@link Response.ServerDefinition}. */
    record ServerDefinition(String cache) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Asks a server of the home shard to check and make a change. The response is {@link Response.ShardEffects}. */
    record ChangeShards(ShardChange change) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests the group's {@link Response.Shard}. Linearizable. */
    record Shard() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the next {@link Response.Exported} chunk of a move; see {@link io.concordcache.raft.core.ShardLedger#export}. */
    record Export(long partitionId, long move, @Nullable Bytes after) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Recovers from quorum loss by continuing without the unreachable members. */
    record Recover() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a {@link Response.Preview} of {@link Recover}, or its refusal. Changes nothing. */
    record PreviewRecovery() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a {@link Response.Preview} of {@link RemoveMember}, or its refusal. Changes nothing. */
    record PreviewRemoval(String id) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Announces that the caller is loading its data. It opens its port only afterwards, and must not be taken for lost. */
    record Starting(Member self) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Transfers leadership to this member, or preferably to one that has caught up if the id is empty. */
    record Transfer(String id) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Makes this member take a snapshot, or all members if the id is empty. */
    record Snapshot(String id) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /** Requests a point-in-time snapshot of all caches, as a stream of {@link Response.BackupChunk}. Linearizable. */
    record Backup() implements Request {
        @Override
        public void needs(Needs needs) {
            needs.cluster();
        }
    }

    /**
     * Authenticates all later requests on the same connection.
     *
     * @param text the token
     */
    record Token(String text) implements Request {
        @Override
        public void needs(Needs needs) {
            // open to all: this is how a caller authenticates
        }

        @Override
        public String toString() {
            return "Token[********]";
        }
    }

    /**
     * Requests a chunk of a snapshot, to replace a member's corrupt one. The response is a {@link Response.SnapshotChunk}.
     *
     * @param from the lowest acceptable snapshot index
     * @param term the snapshot's term; term and index are -1 for the latest snapshot
     * @param index the snapshot's index
     * @param offset the chunk's offset in bytes
     */
    record Fetch(long from, long term, long index, long offset) implements Request {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }
}
