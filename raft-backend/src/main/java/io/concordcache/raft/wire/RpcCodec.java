package io.concordcache.raft.wire;

import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreMetrics.LeasedClients;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of {@link Request} and {@link Response} between members and clients. A request begins with the version of this
 * format and the name of the cluster.
 */
public final class RpcCodec {
    /** Newest version that this program reads and writes. */
    public static final int VERSION = 1;

    /**
     * Comes before a request with the {@link #traced} context of its caller. No version is so large: a member that does not
     * know it refuses it as one, and has done nothing then.
     */
    private static final int TRACED = 0x80;

    /** Precedes the version in the same way, for an {@link Envelope}. */
    private static final int ENVELOPED = 0x81;

    private static final int SMALL = 128;

    private enum RequestTag {
        PROBE,
        APPEND,
        READ,
        CACHES,
        KEYS,
        SUBSCRIBE,
        STATUS,
        ADD_MEMBER,
        REMOVE_MEMBER,
        TRANSFER,
        SNAPSHOT,
        POSITION,
        USED,
        FENCE,
        BACKUP,
        FETCH,
        TOKEN,
        APPEND_AND_TELL_TERM,
        LEASE,
        READ_TO_KEEP,
        DROPPED,
        PROBE_WITH_CLIENTS,
        STATUS_WITH_CLIENTS,
        RECOVER,
        REPLACE_VOTER
    }

    private enum ResponseTag {
        DONE,
        NOT_LEADER,
        FAILED,
        HERE,
        APPENDED,
        ENTRIES,
        CACHE_LIST,
        KEYS,
        CHANGES,
        STATUS,
        POSITION,
        CHUNK,
        PIECE,
        APPENDED_IN_TERM,
        GRANTED,
        KEPT,
        DROP,
        HERE_WITH_CLIENTS,
        STATUS_WITH_CLIENTS,
        HERE_WITH_REPLICAS,
        HERE_WITH_DETAILS,
        STATUS_WITH_ID
    }

    private RpcCodec() {}

    /**
     * A request as it came, with the name of the cluster that it is meant for.
     *
     * @param trace where in a trace the caller is, null if it does not say
     * @param envelope null from a caller of release 0.2.0 or older
     */
    public record Addressed(
            String cluster,
            Request request,
            @Nullable String trace,
            @Nullable Envelope envelope) {}

    /** Without an envelope, as release 0.2.0 reads it. */
    public static ByteBuffer encode(String cluster, Request request) {
        return encode(cluster, null, request);
    }

    public static ByteBuffer encode(String cluster, @Nullable Envelope envelope, Request request) {
        ByteWriter out = new ByteWriter(
                request instanceof Request.Append append ? SMALL + CommandCodec.capacity(append.entry()) : SMALL);
        if (envelope != null) {
            out.writeByte(ENVELOPED);
            writeClusterId(out, envelope.clusterId());
            out.writeString(envelope.addressee());
        }
        out.writeByte(VERSION);
        out.writeString(cluster);
        if (request instanceof Request.Probe probe) {
            Tags.write(out, probe.wantsClients() ? RequestTag.PROBE_WITH_CLIENTS : RequestTag.PROBE);
            writeOptional(out, probe.from(), RpcCodec::writeStarting);
        } else if (request instanceof Request.Position position) {
            Tags.write(out, RequestTag.POSITION);
            out.writeString(position.from());
        } else if (request instanceof Request.Append append) {
            Tags.write(out, append.wantsTerm() ? RequestTag.APPEND_AND_TELL_TERM : RequestTag.APPEND);
            out.writeString(append.from());
            CommandCodec.writeRequest(out, append.entry());
        } else if (request instanceof Request.Read read) {
            Tags.write(out, RequestTag.READ);
            writeRead(out, read);
        } else if (request instanceof Request.ReadToKeep kept) {
            Tags.write(out, RequestTag.READ_TO_KEEP);
            out.writeLong(kept.lease());
            writeRead(out, kept.read());
        } else if (request instanceof Request.Lease lease) {
            Tags.write(out, RequestTag.LEASE);
            out.writeString(lease.client());
            out.writeLong(lease.lease());
        } else if (request instanceof Request.Dropped dropped) {
            Tags.write(out, RequestTag.DROPPED);
            out.writeLong(dropped.lease());
            out.writeLong(dropped.number());
            out.writeByte(dropped.served() ? 1 : 0);
        } else if (request instanceof Request.Used used) {
            Tags.write(out, RequestTag.USED);
            writeList(out, List.copyOf(used.keys().entrySet()), (to, cache) -> {
                to.writeLong(cache.getKey());
                writeList(to, cache.getValue(), ByteWriter::writeBytes);
            });
        } else if (request instanceof Request.Fence) {
            Tags.write(out, RequestTag.FENCE);
        } else if (request instanceof Request.Caches) {
            Tags.write(out, RequestTag.CACHES);
        } else if (request instanceof Request.Keys keys) {
            Tags.write(out, RequestTag.KEYS);
            out.writeLong(keys.cacheId());
            Tags.write(out, keys.level());
            out.writeVarLong(keys.minIndex());
        } else if (request instanceof Request.Subscribe subscribe) {
            Tags.write(out, RequestTag.SUBSCRIBE);
            out.writeLong(subscribe.cacheId());
        } else if (request instanceof Request.Status status) {
            Tags.write(out, status.wantsClients() ? RequestTag.STATUS_WITH_CLIENTS : RequestTag.STATUS);
        } else if (request instanceof Request.AddMember add) {
            Tags.write(out, RequestTag.ADD_MEMBER);
            writeMember(out, add.member());
        } else if (request instanceof Request.RemoveMember remove) {
            Tags.write(out, RequestTag.REMOVE_MEMBER);
            out.writeString(remove.id());
        } else if (request instanceof Request.ReplaceVoter replace) {
            Tags.write(out, RequestTag.REPLACE_VOTER);
            out.writeString(replace.id());
        } else if (request instanceof Request.Recover) {
            Tags.write(out, RequestTag.RECOVER);
        } else if (request instanceof Request.Transfer transfer) {
            Tags.write(out, RequestTag.TRANSFER);
            out.writeString(transfer.id());
        } else if (request instanceof Request.Snapshot snapshot) {
            Tags.write(out, RequestTag.SNAPSHOT);
            out.writeString(snapshot.id());
        } else if (request instanceof Request.Backup) {
            Tags.write(out, RequestTag.BACKUP);
        } else if (request instanceof Request.Fetch fetch) {
            Tags.write(out, RequestTag.FETCH);
            out.writeVarLong(fetch.from());
            out.writeVarLong(fetch.term());
            out.writeVarLong(fetch.index());
            out.writeVarLong(fetch.offset());
        } else if (request instanceof Request.Token token) {
            Tags.write(out, RequestTag.TOKEN);
            out.writeString(token.text());
        } else {
            throw new IllegalStateException("a request without a codec: " + request.getClass());
        }
        return out.written();
    }

    /** The same request, which says where in a trace the caller is. */
    public static ByteBuffer traced(ByteBuffer request, String context) {
        ByteWriter out = new ByteWriter(SMALL + request.remaining());
        out.writeByte(TRACED);
        out.writeString(context);
        out.writeRest(request.duplicate());
        return out.written();
    }

    /**
     * Reads a request.
     *
     * @throws CorruptDataException if these are not the bytes of a request, or of another version
     */
    public static Addressed decodeRequest(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.readByte();
        String trace = null;
        if (version == TRACED) {
            trace = in.readString();
            version = in.readByte();
        }
        Envelope envelope = null;
        if (version == ENVELOPED) {
            envelope = new Envelope(readClusterId(in), in.readString());
            version = in.readByte();
        }
        if (version != VERSION) {
            throw new CorruptDataException("a request of protocol version " + version + "; this member speaks version "
                    + VERSION + ": use the same release of Concord on both sides");
        }
        String cluster = in.readString();
        Request request = readRequest(in);
        in.expectEnd();
        return new Addressed(cluster, request, trace, envelope);
    }

    private static Request readRequest(ByteReader in) {
        return switch (Tags.read(in, RequestTag.values(), "request")) {
            case PROBE -> new Request.Probe(readOptional(in, RpcCodec::readStarting));
            case PROBE_WITH_CLIENTS -> new Request.Probe(readOptional(in, RpcCodec::readStarting), true);
            case POSITION -> new Request.Position(in.readString());
            case APPEND -> readAppend(in, false);
            case APPEND_AND_TELL_TERM -> readAppend(in, true);
            case READ -> readRead(in);
            case READ_TO_KEEP -> {
                long lease = in.readLong();
                yield new Request.ReadToKeep(readRead(in), lease);
            }
            case LEASE -> new Request.Lease(in.readString(), in.readLong());
            case DROPPED -> new Request.Dropped(in.readLong(), in.readLong(), in.readByte() != 0);
            case USED -> readUsed(in);
            case FENCE -> new Request.Fence();
            case CACHES -> new Request.Caches();
            case KEYS ->
                new Request.Keys(in.readLong(), Tags.read(in, ReadLevel.values(), "read level"), in.readVarLong());
            case SUBSCRIBE -> new Request.Subscribe(in.readLong());
            case STATUS -> new Request.Status();
            case STATUS_WITH_CLIENTS -> new Request.Status(true);
            case ADD_MEMBER -> new Request.AddMember(readMember(in));
            case REMOVE_MEMBER -> new Request.RemoveMember(in.readString());
            case REPLACE_VOTER -> new Request.ReplaceVoter(in.readString());
            case RECOVER -> new Request.Recover();
            case TRANSFER -> new Request.Transfer(in.readString());
            case SNAPSHOT -> new Request.Snapshot(in.readString());
            case BACKUP -> new Request.Backup();
            case FETCH -> new Request.Fetch(in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readVarLong());
            case TOKEN -> new Request.Token(in.readString());
        };
    }

    private static void writeRead(ByteWriter out, Request.Read read) {
        out.writeLong(read.cacheId());
        Tags.write(out, read.level());
        out.writeVarLong(read.minIndex());
        writeList(out, read.keys(), ByteWriter::writeBytes);
    }

    private static Request.Read readRead(ByteReader in) {
        long cacheId = in.readLong();
        ReadLevel level = Tags.read(in, ReadLevel.values(), "read level");
        long minIndex = in.readVarLong();
        return new Request.Read(cacheId, readList(in, ByteReader::readBytes), level, minIndex);
    }

    private static Request.Append readAppend(ByteReader in, boolean wantsTerm) {
        String from = in.readString();
        return new Request.Append(CommandCodec.readRequest(in, 0), from, wantsTerm);
    }

    private static Request.Used readUsed(ByteReader in) {
        Map<Long, List<Bytes>> keys = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            long cacheId = in.readLong();
            keys.put(cacheId, readList(in, ByteReader::readBytes));
        }
        return new Request.Used(keys);
    }

    public static ByteBuffer encode(Response response) {
        ByteWriter out = new ByteWriter(SMALL);
        if (response instanceof Response.Done) {
            Tags.write(out, ResponseTag.DONE);
        } else if (response instanceof Response.NotLeader not) {
            Tags.write(out, ResponseTag.NOT_LEADER);
            writeOptional(out, not.leader(), RpcCodec::writeMember);
        } else if (response instanceof Response.Failed failed) {
            Tags.write(out, ResponseTag.FAILED);
            Tags.write(out, failed.kind());
            out.writeString(failed.reason());
            out.writeString(failed.message());
        } else if (response instanceof Response.Here here) {
            Response.Details details = here.details();
            if (details != null) {
                Tags.write(out, ResponseTag.HERE_WITH_DETAILS);
                writeClusterId(out, details.clusterId());
                out.writeVarLong(details.lastTerm());
            }
            boolean hasReplicas = !here.replicas().isEmpty();
            boolean tells = hasReplicas || here.status().clients() != null;
            Tags.write(
                    out,
                    hasReplicas
                            ? ResponseTag.HERE_WITH_REPLICAS
                            : tells ? ResponseTag.HERE_WITH_CLIENTS : ResponseTag.HERE);
            writeHere(out, here, tells ? RpcCodec::writeStatusWithClients : RpcCodec::writeStatus);
            if (hasReplicas) {
                writeList(out, here.replicas(), RpcCodec::writeMember);
            }
        } else if (response instanceof Response.Position position) {
            Tags.write(out, ResponseTag.POSITION);
            out.writeVarLong(position.lastIndex());
            out.writeVarLong(position.configurationIndex());
        } else if (response instanceof Response.Appended appended) {
            Tags.write(out, appended.term() == 0 ? ResponseTag.APPENDED : ResponseTag.APPENDED_IN_TERM);
            Tags.write(out, appended.applied().result());
            writeList(out, appended.applied().outcomes(), (to, each) -> writeList(to, each, OutcomeCodec::write));
            out.writeVarLong(appended.index());
            if (appended.term() != 0) {
                out.writeVarLong(appended.term());
            }
        } else if (response instanceof Response.Entries entries) {
            Tags.write(out, ResponseTag.ENTRIES);
            writeEntries(out, entries);
        } else if (response instanceof Response.Kept kept) {
            Tags.write(out, ResponseTag.KEPT);
            writeList(out, kept.kept(), (to, each) -> to.writeByte(each ? 1 : 0));
            writeEntries(out, kept.entries());
        } else if (response instanceof Response.Granted granted) {
            Tags.write(out, ResponseTag.GRANTED);
            out.writeLong(granted.lease());
            out.writeVarLong(granted.nanos());
            writeOptional(out, granted.surplus(), RpcCodec::writeDrop);
        } else if (response instanceof Response.Drop drop) {
            Tags.write(out, ResponseTag.DROP);
            writeDrop(out, drop);
        } else if (response instanceof Response.CacheList list) {
            Tags.write(out, ResponseTag.CACHE_LIST);
            writeList(out, list.caches(), (to, cache) -> {
                to.writeLong(cache.info().id());
                CommandCodec.writeDefinition(to, cache.info().definition());
                to.writeVarLong(cache.size());
            });
            out.writeVarLong(list.index());
            out.writeLong(list.nowMillis());
        } else if (response instanceof Response.Keys keys) {
            Tags.write(out, ResponseTag.KEYS);
            writeList(out, keys.keys(), ByteWriter::writeBytes);
        } else if (response instanceof Response.Changes changes) {
            Tags.write(out, ResponseTag.CHANGES);
            out.writeByte(changes.missed() ? 1 : 0);
            writeList(out, changes.changes(), RpcCodec::writeChange);
            out.writeVarLong(changes.index());
            out.writeLong(changes.nowMillis());
        } else if (response instanceof Response.Status status) {
            String id = status.status().id();
            if (id != null) {
                Tags.write(out, ResponseTag.STATUS_WITH_ID);
                out.writeString(id);
            }
            boolean tells = status.status().members().stream().anyMatch(member -> member.clients() != null);
            Tags.write(out, tells ? ResponseTag.STATUS_WITH_CLIENTS : ResponseTag.STATUS);
            out.writeString(status.status().cluster());
            writeOptional(out, status.status().leader(), ByteWriter::writeString);
            out.writeVarLong(status.status().term());
            writeList(out, status.status().members(), tells ? RpcCodec::writeStatusWithClients : RpcCodec::writeStatus);
        } else if (response instanceof Response.Chunk chunk) {
            Tags.write(out, ResponseTag.CHUNK);
            out.writeBytes(chunk.bytes());
        } else if (response instanceof Response.Piece piece) {
            Tags.write(out, ResponseTag.PIECE);
            out.writeVarLong(piece.term());
            out.writeVarLong(piece.index());
            out.writeVarLong(piece.length());
            out.writeBytes(piece.members());
            out.writeBytes(piece.content());
        } else {
            throw new IllegalStateException("a response without a codec: " + response.getClass());
        }
        return out.written();
    }

    /**
     * Reads a response.
     *
     * @throws CorruptDataException if these are not the bytes of a response
     */
    public static Response decodeResponse(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        Response response = readResponse(in);
        in.expectEnd();
        return response;
    }

    private static Response readResponse(ByteReader in) {
        ResponseTag tag = Tags.read(in, ResponseTag.values(), "response");
        return switch (tag) {
            case DONE -> new Response.Done();
            case NOT_LEADER -> new Response.NotLeader(readOptional(in, RpcCodec::readMember));
            case FAILED ->
                new Response.Failed(
                        Tags.read(in, Response.Failed.Kind.values(), "failure"), in.readString(), in.readString());
            case HERE, HERE_WITH_CLIENTS, HERE_WITH_REPLICAS -> readHere(in, tag, null);
            case HERE_WITH_DETAILS -> {
                Response.Details details = new Response.Details(readClusterId(in), in.readVarLong());
                yield readHere(in, Tags.read(in, ResponseTag.values(), "response"), details);
            }
            case POSITION -> new Response.Position(in.readVarLong(), in.readVarLong());
            case APPENDED -> new Response.Appended(readApplied(in), in.readVarLong(), 0);
            case APPENDED_IN_TERM -> new Response.Appended(readApplied(in), in.readVarLong(), in.readVarLong());
            case ENTRIES -> readEntries(in);
            case KEPT -> {
                List<Boolean> kept = readList(in, from -> from.readByte() != 0);
                yield new Response.Kept(readEntries(in), kept);
            }
            case GRANTED -> new Response.Granted(in.readLong(), in.readVarLong(), readOptional(in, RpcCodec::readDrop));
            case DROP -> readDrop(in);
            case CACHE_LIST ->
                new Response.CacheList(
                        readList(
                                in,
                                from -> new Response.SizedCache(
                                        new CacheInfo(from.readLong(), CommandCodec.readDefinition(from)),
                                        from.readVarLong())),
                        in.readVarLong(),
                        in.readLong());
            case KEYS -> new Response.Keys(readList(in, ByteReader::readBytes));
            case CHANGES ->
                new Response.Changes(
                        in.readByte() != 0, readList(in, RpcCodec::readChange), in.readVarLong(), in.readLong());
            case PIECE ->
                new Response.Piece(
                        in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readBytes(), in.readBytes());
            case STATUS, STATUS_WITH_CLIENTS -> readCluster(in, tag, null);
            case STATUS_WITH_ID -> {
                String id = in.readString();
                yield readCluster(in, Tags.read(in, ResponseTag.values(), "response"), id);
            }
            case CHUNK -> new Response.Chunk(in.readBytes());
        };
    }

    private static void writeEntries(ByteWriter out, Response.Entries entries) {
        writeList(out, entries.entries(), (to, entry) -> writeOptional(to, entry, RpcCodec::writeEntry));
        out.writeVarLong(entries.index());
        out.writeVarLong(entries.upTo());
        out.writeLong(entries.nowMillis());
    }

    private static Response.Entries readEntries(ByteReader in) {
        return new Response.Entries(
                readNullables(in, from -> readOptional(from, RpcCodec::readEntry)),
                in.readVarLong(),
                in.readVarLong(),
                in.readLong());
    }

    private static void writeDrop(ByteWriter out, Response.Drop drop) {
        out.writeLong(drop.lease());
        out.writeLong(drop.number());
        writeList(out, drop.keys(), (to, slot) -> {
            to.writeLong(slot.cacheId());
            to.writeBytes(slot.key());
        });
        writeList(out, drop.caches(), ByteWriter::writeLong);
        out.writeByte(drop.everything() ? 1 : 0);
    }

    private static Response.Drop readDrop(ByteReader in) {
        return new Response.Drop(
                in.readLong(),
                in.readLong(),
                readList(in, from -> new Slot(from.readLong(), from.readBytes())),
                readList(in, ByteReader::readLong),
                in.readByte() != 0);
    }

    private static Applied readApplied(ByteReader in) {
        Applied.Result result = Tags.read(in, Applied.Result.values(), "result");
        return new Applied(result, readList(in, from -> readList(from, OutcomeCodec::read)), List.of());
    }

    private static Response.Status readCluster(ByteReader in, ResponseTag tag, @Nullable String id) {
        if (tag != ResponseTag.STATUS && tag != ResponseTag.STATUS_WITH_CLIENTS) {
            throw new CorruptDataException("a cluster id precedes a response of kind " + tag);
        }
        return new Response.Status(new ClusterStatus(
                in.readString(),
                readOptional(in, ByteReader::readString),
                in.readVarLong(),
                readList(in, tag == ResponseTag.STATUS ? RpcCodec::readStatus : RpcCodec::readStatusWithClients),
                id));
    }

    private static void writeClusterId(ByteWriter out, ClusterId id) {
        out.writeLong(id.bootstrap());
        out.writeVarLong(id.epoch());
    }

    private static ClusterId readClusterId(ByteReader in) {
        return new ClusterId(in.readLong(), in.readVarLong());
    }

    private static void writeHere(ByteWriter out, Response.Here here, BiConsumer<ByteWriter, MemberStatus> writer) {
        writer.accept(out, here.status());
        out.writeLong(here.incarnation());
        out.writeLong(here.knows());
        out.writeByte(here.hasGroup() ? 1 : 0);
        out.writeVarLong(here.configurationIndex());
        writeList(out, here.members(), RpcCodec::writeMember);
        writeOptional(out, here.leader(), ByteWriter::writeString);
        writeList(out, here.list(), RpcCodec::writeMember);
    }

    private static Response.Here readHere(ByteReader in, ResponseTag tag, Response.@Nullable Details details) {
        boolean hasReplicas = tag == ResponseTag.HERE_WITH_REPLICAS;
        if (!hasReplicas && tag != ResponseTag.HERE && tag != ResponseTag.HERE_WITH_CLIENTS) {
            throw new CorruptDataException("member details precede a response of kind " + tag);
        }
        return new Response.Here(
                tag == ResponseTag.HERE ? readStatus(in) : readStatusWithClients(in),
                in.readLong(),
                in.readLong(),
                in.readByte() != 0,
                in.readVarLong(),
                readList(in, RpcCodec::readMember),
                readOptional(in, ByteReader::readString),
                readList(in, RpcCodec::readMember),
                hasReplicas ? readList(in, RpcCodec::readMember) : List.of(),
                details);
    }

    private static void writeStarting(ByteWriter out, Request.Starting starting) {
        writeMember(out, starting.self());
        out.writeLong(starting.incarnation());
        writeList(out, starting.members(), RpcCodec::writeMember);
    }

    private static Request.Starting readStarting(ByteReader in) {
        return new Request.Starting(readMember(in), in.readLong(), readList(in, RpcCodec::readMember));
    }

    private static void writeMember(ByteWriter out, Member member) {
        out.writeString(member.id());
        out.writeString(member.host());
        out.writeVarLong(member.port());
    }

    private static Member readMember(ByteReader in) {
        String id = in.readString();
        String host = in.readString();
        long port = in.readVarLong();
        try {
            return new Member(id, host, Math.toIntExact(port));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CorruptDataException("not a member: " + e.getMessage(), e);
        }
    }

    private static void writeStatus(ByteWriter out, MemberStatus status) {
        writeStatus(
                out, status, status.role() == Role.REPLICA ? Role.FOLLOWER : status.role()); // as older ones know it
    }

    private static void writeStatus(ByteWriter out, MemberStatus status, Role role) {
        writeMember(out, status.member());
        Tags.write(out, role);
        out.writeVarLong(status.term());
        out.writeVarLong(status.lastIndex());
        out.writeVarLong(status.appliedIndex());
        out.writeVarLong(status.snapshotIndex());
        out.writeVarLong(status.caches());
        out.writeVarLong(status.entries());
        writeOptional(out, status.problem(), ByteWriter::writeString);
    }

    private static MemberStatus readStatus(ByteReader in) {
        return new MemberStatus(
                readMember(in),
                Tags.read(in, Role.values(), "role"),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                (int) in.readVarLong(),
                in.readVarLong(),
                readOptional(in, ByteReader::readString));
    }

    private static void writeStatusWithClients(ByteWriter out, MemberStatus status) {
        writeStatus(out, status, status.role());
        writeOptional(out, status.clients(), (to, clients) -> {
            to.writeVarLong(clients.leases());
            to.writeVarLong(clients.copies());
            to.writeVarLong(clients.drops());
            to.writeVarLong(clients.waiting());
        });
    }

    private static MemberStatus readStatusWithClients(ByteReader in) {
        return readStatus(in)
                .withClients(readOptional(
                        in,
                        from -> new LeasedClients(
                                from.readVarLong(), from.readVarLong(), from.readVarLong(), from.readVarLong())));
    }

    private static void writeEntry(ByteWriter out, Entry entry) {
        out.writeBytes(entry.value());
        out.writeLong(entry.version());
        out.writeVarLong(entry.expiresAtMillis());
    }

    private static Entry readEntry(ByteReader in) {
        return Entry.of(in.readBytes(), in.readLong(), in.readVarLong());
    }

    private static void writeChange(ByteWriter out, Change change) {
        Tags.write(out, change.kind());
        out.writeLong(change.cacheId());
        out.writeBytes(change.key());
        writeOptional(out, change.before(), RpcCodec::writeEntry);
        writeOptional(out, change.after(), RpcCodec::writeEntry);
        out.writeLong(change.stamp());
    }

    private static Change readChange(ByteReader in) {
        return new Change(
                Tags.read(in, Change.Kind.values(), "change"),
                in.readLong(),
                in.readBytes(),
                readOptional(in, RpcCodec::readEntry),
                readOptional(in, RpcCodec::readEntry),
                in.readLong());
    }

    private static <T> void writeOptional(ByteWriter out, @Nullable T value, BiConsumer<ByteWriter, T> writer) {
        out.writeByte(value == null ? 0 : 1);
        if (value != null) {
            writer.accept(out, value);
        }
    }

    private static <T> @Nullable T readOptional(ByteReader in, Function<ByteReader, T> reader) {
        return in.readByte() == 0 ? null : reader.apply(in);
    }

    private static <T extends @Nullable Object> void writeList(
            ByteWriter out, List<T> list, BiConsumer<ByteWriter, T> writer) {
        out.writeVarLong(list.size());
        list.forEach(each -> writer.accept(out, each));
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.readCount();
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }

    private static List<@Nullable Entry> readNullables(ByteReader in, Function<ByteReader, @Nullable Entry> reader) {
        int count = in.readCount();
        List<@Nullable Entry> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }
}
