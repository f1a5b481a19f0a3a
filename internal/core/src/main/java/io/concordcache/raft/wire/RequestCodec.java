package io.concordcache.raft.wire;

import static io.concordcache.raft.wire.FieldCodec.readClusterId;
import static io.concordcache.raft.wire.FieldCodec.readList;
import static io.concordcache.raft.wire.FieldCodec.readMember;
import static io.concordcache.raft.wire.FieldCodec.readOptional;
import static io.concordcache.raft.wire.FieldCodec.writeClusterId;
import static io.concordcache.raft.wire.FieldCodec.writeList;
import static io.concordcache.raft.wire.FieldCodec.writeMember;
import static io.concordcache.raft.wire.FieldCodec.writeOptional;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.admin.ShardChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes a {@link Request}, which starts with the protocol version and the cluster name. */
public final class RequestCodec {
    /** The newest protocol version that this release reads and writes. */
    public static final int VERSION = 1;

    /** Explains the refusal of a message that no supported release sends. */
    public static final String RETIRED = "the sender runs a release of Concord older than 0.7.0; upgrade it";

    /**
     * Marks a {@link #traced} request, and precedes the version. No version is this large, so a member that does not
     * know the marker rejects the request as an unknown version, without executing it.
     */
    private static final int TRACED = 0x80;

    /** Marks an {@link Envelope} in the same way. */
    private static final int ENVELOPED = 0x81;

    private static final int SMALL = 128;

    /** The ordinals are the wire format, so a retired tag keeps its place. */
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
        ACCESS_SAMPLE,
        FENCE,
        BACKUP,
        FETCH,
        TOKEN,
        APPEND_AND_TELL_TERM,
        LEASE,
        READ_UNDER_LEASE,
        INVALIDATION_ACK,
        PROBE_WITH_CLIENTS,
        STATUS_WITH_CLIENTS,
        RECOVER,
        REPLACE_VOTER,
        RAISE_LEVEL,
        MEMORY,
        FORWARD,
        SERVER_DEFINITION,
        SHARD,
        EXPORT,
        RESUMABLE_LEASE,
        CONDITIONAL_READ,
        APPEND_AND_READ,
        ACTIVITY,
        STATUS_WITH_ACTIVITY,
        PROGRESS,
        CACHES_PROBE,
        REPORTING_PROBE,
        SHARD_WITH_DETAILS,
        CHANGE_SHARDS,
        RELAY,
        PREVIEW_RECOVERY,
        PREVIEW_REMOVAL,
        STARTING,
        OPEN_STREAM,
        STREAM_CREDIT,
        CANCEL_STREAM,
        WATCH_HISTORY,
        RESUME,
        WATCH,
        READ_CHANGES,
        USAGE_REPORT,
        USAGE,
        RELEASES,
        READINESS,
        ABSENCE_CAUSE,
        PREFER_LEADER,
        SOME_CACHES,
        SOME_CACHES_PROBE,
        INTRODUCTION,
        DIAGNOSTICS
    }

    private RequestCodec() {}

    /**
     * A decoded request with its headers.
     *
     * @param trace the caller's trace context, null if there is none
     * @param envelope null if the caller has sent none
     */
    public record DecodedRequest(
            String cluster,
            Request request,
            @Nullable String trace,
            @Nullable Envelope envelope) {}

    /** Encodes a request for any member. */
    public static ByteBuffer encode(String cluster, Request request) {
        return encode(cluster, Envelope.ANY, request);
    }

    public static ByteBuffer encode(String cluster, Envelope envelope, Request request) {
        ByteWriter out = new ByteWriter(SMALL + entryCapacity(request));
        out.writeByte(ENVELOPED);
        writeClusterId(out, envelope.clusterId());
        out.writeString(envelope.addressee());
        out.writeByte(VERSION);
        out.writeString(cluster);
        writeRequest(out, request);
        return out.written();
    }

    private static void writeRequest(ByteWriter out, Request request) {
        if (request instanceof PeerRequest.Probe probe) {
            EnumCodec.write(out, probe.wantsClients() ? RequestTag.PROBE_WITH_CLIENTS : RequestTag.PROBE);
            writeOptional(out, probe.from(), RequestCodec::writePeerIdentity);
        } else if (request instanceof PeerRequest.Position position) {
            EnumCodec.write(out, RequestTag.POSITION);
            out.writeString(position.from());
        } else if (request instanceof Request.Append append) {
            EnumCodec.write(out, append.wantsTerm() ? RequestTag.APPEND_AND_TELL_TERM : RequestTag.APPEND);
            out.writeString(append.from());
            CommandCodec.writeRequest(out, append.entry());
        } else if (request instanceof Request.Forward forward) {
            EnumCodec.write(out, RequestTag.FORWARD);
            CommandCodec.writeRequest(out, forward.entry());
        } else if (request instanceof Request.Read read) {
            EnumCodec.write(out, RequestTag.READ);
            writeRead(out, read);
        } else if (request instanceof Request.ResumableLease lease) {
            EnumCodec.write(out, RequestTag.RESUMABLE_LEASE);
            out.writeString(lease.client());
            out.writeLong(lease.lease());
            out.writeVarLong(lease.localHits());
            writeAccessSample(out, lease.hits());
        } else if (request instanceof Request.ConditionalRead read) {
            EnumCodec.write(out, RequestTag.CONDITIONAL_READ);
            writeConditionalRead(out, read);
        } else if (request instanceof Request.AppendAndRead both) {
            EnumCodec.write(out, RequestTag.APPEND_AND_READ);
            writeList(out, both.reads(), RequestCodec::writeConditionalRead);
            CommandCodec.writeRequest(out, both.entry());
        } else if (request instanceof Request.InvalidationAck ack) {
            EnumCodec.write(out, RequestTag.INVALIDATION_ACK);
            out.writeLong(ack.lease());
            out.writeLong(ack.number());
            out.writeByte(ack.served() ? 1 : 0);
        } else if (request instanceof Request.AccessSample sample) {
            EnumCodec.write(out, RequestTag.ACCESS_SAMPLE);
            writeAccessSample(out, sample);
        } else if (request instanceof Request.Fence) {
            EnumCodec.write(out, RequestTag.FENCE);
        } else if (request instanceof CatalogRequest.CachesProbe probe) {
            EnumCodec.write(out, RequestTag.CACHES_PROBE);
            out.writeLong(probe.digest());
        } else if (request instanceof Request.Relay relay) {
            EnumCodec.write(out, RequestTag.RELAY);
            out.writeString(relay.address());
        } else if (request instanceof CatalogRequest.Caches) {
            EnumCodec.write(out, RequestTag.CACHES);
        } else if (request instanceof StreamRequest.Keys keys) {
            EnumCodec.write(out, RequestTag.KEYS);
            out.writeLong(keys.cacheId());
            EnumCodec.write(out, keys.level());
            out.writeVarLong(keys.minIndex());
        } else if (request instanceof StreamRequest.Subscribe subscribe) {
            EnumCodec.write(out, RequestTag.SUBSCRIBE);
            out.writeLong(subscribe.cacheId());
        } else if (request instanceof StatusRequest.ReportingProbe probe) {
            EnumCodec.write(out, RequestTag.REPORTING_PROBE);
            ActivityCodec.writeRegions(out, probe.regions());
        } else if (request instanceof StatusRequest.UsageReport report) {
            EnumCodec.write(out, RequestTag.USAGE_REPORT);
            UsageCodec.writeReport(out, report);
        } else if (request instanceof StatusRequest.Usage) {
            EnumCodec.write(out, RequestTag.USAGE);
        } else if (request instanceof Request.PreferLeader) {
            EnumCodec.write(out, RequestTag.PREFER_LEADER);
        } else if (request instanceof CatalogRequest.SomeCaches some) {
            EnumCodec.write(out, RequestTag.SOME_CACHES);
            writeList(out, some.names(), ByteWriter::writeString);
            writeList(out, some.ids(), ByteWriter::writeLong);
        } else if (request instanceof CatalogRequest.SomeCachesProbe probe) {
            EnumCodec.write(out, RequestTag.SOME_CACHES_PROBE);
            writeList(out, probe.ids(), ByteWriter::writeLong);
            out.writeLong(probe.digest());
        } else if (request instanceof StatusRequest.Introduction introduction) {
            EnumCodec.write(out, RequestTag.INTRODUCTION);
            DiagnosticsCodec.writeIntroduction(out, introduction);
        } else if (request instanceof StatusRequest.Diagnostics diagnostics) {
            EnumCodec.write(out, RequestTag.DIAGNOSTICS);
            writeList(out, diagnostics.ids(), ByteWriter::writeString);
        } else if (request instanceof StatusRequest.AbsenceCause absence) {
            EnumCodec.write(out, RequestTag.ABSENCE_CAUSE);
            out.writeLong(absence.cacheId());
            out.writeBytes(absence.key());
        } else if (request instanceof PeerRequest.Readiness readiness) {
            EnumCodec.write(out, RequestTag.READINESS);
            out.writeLong(readiness.index());
        } else if (request instanceof StatusRequest.Releases releases) {
            EnumCodec.write(out, RequestTag.RELEASES);
            writeList(out, releases.ids(), ByteWriter::writeString);
        } else if (request instanceof StatusRequest.Activity) {
            EnumCodec.write(out, RequestTag.ACTIVITY);
        } else if (request instanceof StatusRequest.Status) {
            EnumCodec.write(out, RequestTag.STATUS_WITH_ACTIVITY);
        } else if (request instanceof StreamRequest.Resume resume) {
            EnumCodec.write(out, RequestTag.RESUME);
            out.writeLong(resume.cacheId());
            writeOptional(out, resume.after(), FieldCodec::writeCursor);
        } else if (request instanceof StreamRequest.Watch watch) {
            EnumCodec.write(out, RequestTag.WATCH);
            writeList(out, watch.cacheIds(), ByteWriter::writeLong);
        } else if (request instanceof StreamRequest.ReadChanges read) {
            EnumCodec.write(out, RequestTag.READ_CHANGES);
            out.writeLong(read.cacheId());
            FieldCodec.writeCursor(out, read.after());
            writeOptional(out, read.until(), FieldCodec::writeCursor);
        } else if (request instanceof StreamRequest.Progress progress) {
            EnumCodec.write(out, RequestTag.PROGRESS);
            out.writeLong(progress.streamId());
            out.writeVarLong(progress.index());
            out.writeVarLong(progress.millis());
        } else if (request instanceof AdminRequest.AddMember add) {
            EnumCodec.write(out, RequestTag.ADD_MEMBER);
            writeMember(out, add.member());
        } else if (request instanceof AdminRequest.RemoveMember remove) {
            EnumCodec.write(out, RequestTag.REMOVE_MEMBER);
            out.writeString(remove.id());
        } else if (request instanceof AdminRequest.ReplaceVoter replace) {
            EnumCodec.write(out, RequestTag.REPLACE_VOTER);
            out.writeString(replace.id());
        } else if (request instanceof AdminRequest.RaiseLevel raise) {
            EnumCodec.write(out, RequestTag.RAISE_LEVEL);
            out.writeByte(raise.target());
        } else if (request instanceof StatusRequest.Memory) {
            EnumCodec.write(out, RequestTag.MEMORY);
        } else if (request instanceof CatalogRequest.ServerDefinition definition) {
            EnumCodec.write(out, RequestTag.SERVER_DEFINITION);
            out.writeString(definition.cache());
        } else if (request instanceof CatalogRequest.Shard) {
            EnumCodec.write(out, RequestTag.SHARD_WITH_DETAILS);
        } else if (request instanceof AdminRequest.ChangeShards asked) {
            EnumCodec.write(out, RequestTag.CHANGE_SHARDS);
            EnumCodec.write(out, asked.change().kind());
            out.writeString(asked.change().name());
            FieldCodec.writeList(out, asked.change().servers(), ByteWriter::writeString);
            out.writeByte(asked.change().isDryRun() ? 1 : 0);
        } else if (request instanceof AdminRequest.Export export) {
            EnumCodec.write(out, RequestTag.EXPORT);
            out.writeLong(export.partitionId());
            out.writeLong(export.move());
            FieldCodec.writeOptional(out, export.after(), ByteWriter::writeBytes);
        } else if (request instanceof AdminRequest.Recover) {
            EnumCodec.write(out, RequestTag.RECOVER);
        } else if (request instanceof AdminRequest.PreviewRecovery) {
            EnumCodec.write(out, RequestTag.PREVIEW_RECOVERY);
        } else if (request instanceof AdminRequest.PreviewRemoval removal) {
            EnumCodec.write(out, RequestTag.PREVIEW_REMOVAL);
            out.writeString(removal.id());
        } else if (request instanceof PeerRequest.Starting starting) {
            EnumCodec.write(out, RequestTag.STARTING);
            writeMember(out, starting.self());
        } else if (request instanceof AdminRequest.Transfer transfer) {
            EnumCodec.write(out, RequestTag.TRANSFER);
            out.writeString(transfer.id());
        } else if (request instanceof AdminRequest.Snapshot snapshot) {
            EnumCodec.write(out, RequestTag.SNAPSHOT);
            out.writeString(snapshot.id());
        } else if (request instanceof StreamRequest.Backup) {
            EnumCodec.write(out, RequestTag.BACKUP);
        } else if (request instanceof PeerRequest.Fetch fetch) {
            EnumCodec.write(out, RequestTag.FETCH);
            out.writeVarLong(fetch.from());
            out.writeVarLong(fetch.term());
            out.writeVarLong(fetch.index());
            out.writeVarLong(fetch.offset());
        } else if (request instanceof StreamRequest.OpenStream open) {
            EnumCodec.write(out, RequestTag.OPEN_STREAM);
            writeOpenStream(out, open);
        } else if (request instanceof StreamRequest.StreamCredit credit) {
            EnumCodec.write(out, RequestTag.STREAM_CREDIT);
            out.writeVarLong(credit.bytes());
        } else if (request instanceof StreamRequest.CancelStream) {
            EnumCodec.write(out, RequestTag.CANCEL_STREAM);
        } else if (request instanceof StreamRequest.WatchHistory) {
            EnumCodec.write(out, RequestTag.WATCH_HISTORY);
        } else if (request instanceof Request.Token token) {
            EnumCodec.write(out, RequestTag.TOKEN);
            out.writeString(token.text());
        } else {
            throw new IllegalStateException("no codec for request " + request.getClass());
        }
    }

    private static int entryCapacity(Request request) {
        if (request instanceof Request.Append append) {
            return CommandCodec.capacity(append.entry());
        }
        if (request instanceof Request.AppendAndRead both) {
            return SMALL + CommandCodec.capacity(both.entry());
        }
        return request instanceof Request.Forward forward ? CommandCodec.capacity(forward.entry()) : 0;
    }

    /** Prefixes an encoded request with the caller's trace context. */
    public static ByteBuffer traced(ByteBuffer request, String context) {
        ByteWriter out = new ByteWriter(SMALL + request.remaining());
        out.writeByte(TRACED);
        out.writeString(context);
        out.writeRest(request.duplicate());
        return out.written();
    }

    /**
     * Decodes a request.
     *
     * @throws CorruptDataException if the bytes are malformed or have another protocol version
     */
    public static DecodedRequest decode(ByteBuffer bytes) {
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
        Request request = readRequest(in, EnumCodec.read(in, RequestTag.values(), "request"));
        in.expectEnd();
        return new DecodedRequest(cluster, request, trace, envelope);
    }

    private static Request readRequest(ByteReader in, RequestTag tag) {
        return switch (tag) {
            case PROBE -> new PeerRequest.Probe(readOptional(in, RequestCodec::readPeerIdentity));
            case PROBE_WITH_CLIENTS -> new PeerRequest.Probe(readOptional(in, RequestCodec::readPeerIdentity), true);
            case POSITION -> new PeerRequest.Position(in.readString());
            case APPEND -> readAppend(in, false);
            case APPEND_AND_TELL_TERM -> readAppend(in, true);
            case FORWARD -> new Request.Forward(CommandCodec.readRequest(in, 0));
            case READ -> readRead(in);
            case READ_UNDER_LEASE -> { // from release 0.7.0 while its lease moves; it accepts a result that it may not
                // cache
                long unusedLease = in.readLong();
                yield readRead(in);
            }
            case RESUMABLE_LEASE ->
                new Request.ResumableLease(in.readString(), in.readLong(), in.readVarLong(), readAccessSample(in));
            case CONDITIONAL_READ -> readConditionalRead(in);
            case APPEND_AND_READ -> {
                List<Request.ConditionalRead> reads = readList(in, RequestCodec::readConditionalRead);
                yield new Request.AppendAndRead(CommandCodec.readRequest(in, 0), reads);
            }
            case INVALIDATION_ACK -> new Request.InvalidationAck(in.readLong(), in.readLong(), in.readByte() != 0);
            case ACCESS_SAMPLE -> readAccessSample(in);
            case FENCE -> new Request.Fence();
            case CACHES_PROBE -> new CatalogRequest.CachesProbe(in.readLong());
            case RELAY -> new Request.Relay(in.readString());
            case CACHES -> new CatalogRequest.Caches();
            case KEYS ->
                new StreamRequest.Keys(
                        in.readLong(), EnumCodec.read(in, ReadLevel.values(), "read level"), in.readVarLong());
            case SUBSCRIBE -> new StreamRequest.Subscribe(in.readLong());
            case RESUME -> new StreamRequest.Resume(in.readLong(), readOptional(in, FieldCodec::readCursor));
            case WATCH -> new StreamRequest.Watch(readList(in, ByteReader::readLong));
            case READ_CHANGES ->
                new StreamRequest.ReadChanges(
                        in.readLong(), FieldCodec.readCursor(in), readOptional(in, FieldCodec::readCursor));
            case PROGRESS -> new StreamRequest.Progress(in.readLong(), in.readVarLong(), in.readVarLong());
            // Release 0.7.0 repeats a rejected request with the first tag, and must get the same rejection.
            case STATUS_WITH_CLIENTS, STATUS_WITH_ACTIVITY -> new StatusRequest.Status();
            case REPORTING_PROBE -> new StatusRequest.ReportingProbe(ActivityCodec.readRegions(in));
            case USAGE_REPORT -> UsageCodec.readReport(in);
            case USAGE -> new StatusRequest.Usage();
            case ABSENCE_CAUSE -> new StatusRequest.AbsenceCause(in.readLong(), in.readBytes());
            case PREFER_LEADER -> new Request.PreferLeader();
            case SOME_CACHES ->
                new CatalogRequest.SomeCaches(readList(in, ByteReader::readString), readList(in, ByteReader::readLong));
            case SOME_CACHES_PROBE ->
                new CatalogRequest.SomeCachesProbe(readList(in, ByteReader::readLong), in.readLong());
            case INTRODUCTION -> DiagnosticsCodec.readIntroduction(in);
            case DIAGNOSTICS -> new StatusRequest.Diagnostics(readList(in, ByteReader::readString));
            case READINESS -> new PeerRequest.Readiness(in.readLong());
            case RELEASES -> new StatusRequest.Releases(readList(in, ByteReader::readString));
            case ACTIVITY -> new StatusRequest.Activity();
            case ADD_MEMBER -> new AdminRequest.AddMember(readMember(in));
            case REMOVE_MEMBER -> new AdminRequest.RemoveMember(in.readString());
            case REPLACE_VOTER -> new AdminRequest.ReplaceVoter(in.readString());
            case RAISE_LEVEL -> new AdminRequest.RaiseLevel(in.readByte());
            case MEMORY -> new StatusRequest.Memory();
            case SERVER_DEFINITION -> new CatalogRequest.ServerDefinition(in.readString());
            case SHARD_WITH_DETAILS -> new CatalogRequest.Shard();
            case CHANGE_SHARDS ->
                new AdminRequest.ChangeShards(new ShardChange(
                        EnumCodec.read(in, ShardChange.Kind.values(), "shard change"),
                        in.readString(),
                        FieldCodec.readList(in, ByteReader::readString),
                        in.readByte() != 0));
            case EXPORT ->
                new AdminRequest.Export(
                        in.readLong(), in.readLong(), FieldCodec.readOptional(in, ByteReader::readBytes));
            case RECOVER -> new AdminRequest.Recover();
            case PREVIEW_RECOVERY -> new AdminRequest.PreviewRecovery();
            case PREVIEW_REMOVAL -> new AdminRequest.PreviewRemoval(in.readString());
            case STARTING -> new PeerRequest.Starting(readMember(in));
            case TRANSFER -> new AdminRequest.Transfer(in.readString());
            case SNAPSHOT -> new AdminRequest.Snapshot(in.readString());
            case BACKUP -> new StreamRequest.Backup();
            case FETCH -> new PeerRequest.Fetch(in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readVarLong());
            case OPEN_STREAM -> readOpenStream(in);
            case STREAM_CREDIT -> new StreamRequest.StreamCredit(in.readVarLong());
            case CANCEL_STREAM -> new StreamRequest.CancelStream();
            case WATCH_HISTORY -> new StreamRequest.WatchHistory();
            case TOKEN -> new Request.Token(in.readString());
            case STATUS, LEASE, SHARD -> throw new CorruptDataException(RETIRED);
        };
    }

    private static void writeOpenStream(ByteWriter out, StreamRequest.OpenStream open) {
        writeRequest(out, open.request());
        out.writeByte(open.needsValues() ? 1 : 0);
        writeOptional(out, open.filter(), (to, filter) -> {
            to.writeLong(filter.streamId());
            writeList(to, filter.kinds().stream().sorted().toList(), EnumCodec::write);
            to.writeByte(filter.countsEvictions() ? 1 : 0);
        });
        out.writeVarLong(open.window());
    }

    private static StreamRequest.OpenStream readOpenStream(ByteReader in) {
        RequestTag tag = EnumCodec.read(in, RequestTag.values(), "request");
        if (tag != RequestTag.KEYS
                && tag != RequestTag.SUBSCRIBE
                && tag != RequestTag.RESUME
                && tag != RequestTag.BACKUP) {
            throw new CorruptDataException("a request of kind " + tag + " has no stream");
        }
        return new StreamRequest.OpenStream(
                readRequest(in, tag), in.readByte() != 0, readOptional(in, RequestCodec::readFilter), in.readVarLong());
    }

    private static StreamFilter readFilter(ByteReader in) {
        return new StreamFilter(
                in.readLong(),
                Set.copyOf(readList(in, from -> EnumCodec.read(from, Change.Kind.values(), "change"))),
                in.readByte() != 0);
    }

    private static void writeRead(ByteWriter out, Request.Read read) {
        out.writeLong(read.cacheId());
        EnumCodec.write(out, read.level());
        out.writeVarLong(read.minIndex());
        writeList(out, read.keys(), ByteWriter::writeBytes);
    }

    private static Request.Read readRead(ByteReader in) {
        long cacheId = in.readLong();
        ReadLevel level = EnumCodec.read(in, ReadLevel.values(), "read level");
        long minIndex = in.readVarLong();
        return new Request.Read(cacheId, readList(in, ByteReader::readBytes), level, minIndex);
    }

    private static void writeConditionalRead(ByteWriter out, Request.ConditionalRead read) {
        out.writeLong(read.cacheId());
        writeList(out, read.keys(), ByteWriter::writeBytes);
        writeList(out, read.versions(), ByteWriter::writeVarLong);
        out.writeVarLong(read.wanted());
        out.writeLong(read.lease());
    }

    private static Request.ConditionalRead readConditionalRead(ByteReader in) {
        try {
            return new Request.ConditionalRead(
                    in.readLong(),
                    readList(in, ByteReader::readBytes),
                    readList(in, ByteReader::readVarLong),
                    Math.toIntExact(in.readVarLong()),
                    in.readLong());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CorruptDataException("not a conditional read: " + e.getMessage(), e);
        }
    }

    private static Request.Append readAppend(ByteReader in, boolean wantsTerm) {
        String from = in.readString();
        return new Request.Append(CommandCodec.readRequest(in, 0), from, wantsTerm);
    }

    private static void writeAccessSample(ByteWriter out, Request.AccessSample sample) {
        writeList(out, List.copyOf(sample.keys().entrySet()), (to, cache) -> {
            to.writeLong(cache.getKey());
            writeList(to, cache.getValue(), ByteWriter::writeBytes);
        });
    }

    private static Request.AccessSample readAccessSample(ByteReader in) {
        Map<Long, List<Bytes>> keys = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            long cacheId = in.readLong();
            keys.put(cacheId, readList(in, ByteReader::readBytes));
        }
        return new Request.AccessSample(keys);
    }

    private static void writePeerIdentity(ByteWriter out, PeerRequest.PeerIdentity starting) {
        writeMember(out, starting.self());
        out.writeLong(starting.incarnation());
        writeList(out, starting.members(), FieldCodec::writeMember);
    }

    private static PeerRequest.PeerIdentity readPeerIdentity(ByteReader in) {
        return new PeerRequest.PeerIdentity(readMember(in), in.readLong(), readList(in, FieldCodec::readMember));
    }
}
