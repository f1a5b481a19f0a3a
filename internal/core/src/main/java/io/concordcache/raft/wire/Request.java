package io.concordcache.raft.wire;

import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.ReadLevel;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A request from a client or member to a member, which replies with a {@link Response}. Reads, writes and the requests about a connection are declared here, and each other topic has a subinterface. */
public sealed interface Request
        permits Request.Append,
                Request.Forward,
                Request.ResumableLease,
                Request.ConditionalRead,
                Request.AppendAndRead,
                Request.InvalidationAck,
                Request.Read,
                Request.AccessSample,
                Request.Fence,
                Request.Relay,
                Request.PreferLeader,
                Request.Token,
                PeerRequest,
                CatalogRequest,
                StreamRequest,
                StatusRequest,
                AdminRequest {

    /** Reports the permissions that the caller needs. */
    void needs(Needs needs);

    /** Returns a short name, such as {@code append} or {@code addMember}. */
    default String name() {
        String type = getClass().getSimpleName();
        return Character.toLowerCase(type.charAt(0)) + type.substring(1);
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
}
