package io.concordcache.raft.wire;

import static io.concordcache.raft.wire.FieldCodec.readClusterId;
import static io.concordcache.raft.wire.FieldCodec.readList;
import static io.concordcache.raft.wire.FieldCodec.readMember;
import static io.concordcache.raft.wire.FieldCodec.readOptional;
import static io.concordcache.raft.wire.FieldCodec.writeClusterId;
import static io.concordcache.raft.wire.FieldCodec.writeList;
import static io.concordcache.raft.wire.FieldCodec.writeMember;
import static io.concordcache.raft.wire.FieldCodec.writeOptional;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes a {@link Response}. */
public final class ResponseCodec {
    private static final int SMALL = 128;
    private static final int ENTRY_OVERHEAD = 32;
    private static final int CHANGE_OVERHEAD = 80;
    private static final int MAX_PRESIZE = 64 << 20;

    /** The ordinals are the wire format, so a retired tag keeps its place. */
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
        STATUS_WITH_ID,
        ENTRIES_WITH_STAMP,
        KEPT_WITH_STAMP,
        HERE_WITH_LEVEL,
        STATUS_WITH_LEVEL,
        MEMORY,
        STATUS_WITH_MEMORY,
        SERVER_DEFINITION,
        SHARD,
        EXPORTED,
        CONDITIONAL_ENTRIES,
        APPENDED_AND_READ,
        ACTIVITY,
        STATUS_WITH_ACTIVITY,
        EVICTED,
        SHARD_WITH_DETAILS,
        SHARD_EFFECTS,
        PREVIEW,
        FRAGMENT,
        HISTORY,
        CHANGE_PAGE,
        WATCHED,
        USAGE,
        RELEASES,
        READINESS,
        ABSENCE_CAUSE,
        DIAGNOSTICS
    }

    private ResponseCodec() {}

    /** Returns an upper bound on the encoded size of a response that carries entries or changes; 0 for any other. */
    public static long sizeBound(Response response) {
        long bytes = SMALL;
        if (response instanceof Response.ConditionalEntries found) {
            return sizeBound(found.entries()) + found.cacheable().size() + SMALL;
        } else if (response instanceof Response.Entries entries) {
            for (Entry entry : entries.entries()) {
                bytes += sizeBound(entry);
            }
            return bytes;
        } else if (response instanceof Response.ChangePage page) {
            for (Change change : page.changes()) {
                bytes += sizeBound(change);
            }
            return bytes;
        } else if (response instanceof Response.Changes changes) {
            for (Change change : changes.changes()) {
                bytes += sizeBound(change);
            }
            return bytes;
        }
        return 0;
    }

    /** Returns an upper bound on the encoded size of a stream's message, apart from the text of a failure. */
    public static long streamedSizeBound(Response response) {
        if (response instanceof Response.Keys some) {
            return SMALL
                    + some.keys().stream()
                            .mapToLong(key -> (long) Long.BYTES + key.length())
                            .sum();
        }
        return response instanceof Response.BackupChunk chunk
                ? (long) SMALL + chunk.bytes().length()
                : Math.max(SMALL, sizeBound(response));
    }

    /** Returns an upper bound on the encoded size of a change, which also approximates its heap use. */
    public static long sizeBound(Change change) {
        return CHANGE_OVERHEAD + change.key().length() + sizeBound(change.before()) + sizeBound(change.after());
    }

    private static long sizeBound(@Nullable Entry entry) {
        return entry == null ? 1 : (long) ENTRY_OVERHEAD + entry.value().length();
    }

    public static ByteBuffer encode(Response response) {
        ByteWriter out = new ByteWriter((int) Math.min(MAX_PRESIZE, Math.max(SMALL, sizeBound(response))));
        if (response instanceof Response.Done) {
            EnumCodec.write(out, ResponseTag.DONE);
        } else if (response instanceof Response.Fragment fragment) {
            EnumCodec.write(out, ResponseTag.FRAGMENT);
            out.writeVarLong(fragment.totalBytes());
            out.writeBytes(fragment.bytes());
        } else if (response instanceof Response.History history) {
            EnumCodec.write(out, ResponseTag.HISTORY);
            writeClusterId(out, history.clusterId());
            history.epochs().writeTo(out);
            out.writeVarLong(history.index());
        } else if (response instanceof Response.Preview preview) {
            EnumCodec.write(out, ResponseTag.PREVIEW);
            out.writeString(preview.effect());
        } else if (response instanceof Response.NotLeader not) {
            EnumCodec.write(out, ResponseTag.NOT_LEADER);
            writeOptional(out, not.leader(), FieldCodec::writeMember);
        } else if (response instanceof Response.Failed failed) {
            EnumCodec.write(out, ResponseTag.FAILED);
            EnumCodec.write(out, failed.kind());
            out.writeString(failed.reason());
            out.writeString(failed.message());
        } else if (response instanceof Response.ProbeResult here) {
            writeDetails(out, here.details());
            boolean hasReplicas = !here.replicas().isEmpty();
            boolean tells = hasReplicas || here.status().clients() != null;
            EnumCodec.write(
                    out,
                    hasReplicas
                            ? ResponseTag.HERE_WITH_REPLICAS
                            : tells ? ResponseTag.HERE_WITH_CLIENTS : ResponseTag.HERE);
            writeProbeResult(out, here, tells ? ResponseCodec::writeStatusWithClients : ResponseCodec::writeStatus);
            if (hasReplicas) {
                writeList(out, here.replicas(), FieldCodec::writeMember);
            }
        } else if (response instanceof Response.Position position) {
            EnumCodec.write(out, ResponseTag.POSITION);
            out.writeVarLong(position.lastIndex());
            out.writeVarLong(position.configurationIndex());
        } else if (response instanceof Response.Appended appended) {
            EnumCodec.write(out, appended.term() == 0 ? ResponseTag.APPENDED : ResponseTag.APPENDED_IN_TERM);
            writeApplied(out, appended.applied());
            out.writeVarLong(appended.index());
            if (appended.term() != 0) {
                out.writeVarLong(appended.term());
            }
        } else if (response instanceof Response.Entries entries) {
            writeTagAndStamp(out, entries);
            writeEntries(out, entries);
        } else if (response instanceof Response.ConditionalEntries found) {
            EnumCodec.write(out, ResponseTag.CONDITIONAL_ENTRIES);
            writeConditionalEntries(out, found);
        } else if (response instanceof Response.AppendedAndRead both) {
            EnumCodec.write(out, ResponseTag.APPENDED_AND_READ);
            writeApplied(out, both.appended().applied());
            out.writeVarLong(both.appended().index());
            writeList(out, both.reads(), ResponseCodec::writeConditionalEntries);
        } else if (response instanceof Response.LeaseGrant granted) {
            EnumCodec.write(out, ResponseTag.GRANTED);
            out.writeLong(granted.lease());
            out.writeVarLong(granted.nanos());
            writeOptional(out, granted.surplus(), ResponseCodec::writeInvalidate);
        } else if (response instanceof Response.Invalidate drop) {
            EnumCodec.write(out, ResponseTag.DROP);
            writeInvalidate(out, drop);
        } else if (response instanceof Response.CacheList list) {
            EnumCodec.write(out, ResponseTag.CACHE_LIST);
            writeList(out, list.caches(), (to, cache) -> {
                to.writeLong(cache.info().id());
                CoreValueCodec.writeDefinition(to, cache.info().definition());
                to.writeVarLong(cache.size());
            });
            out.writeVarLong(list.index());
            out.writeLong(list.nowMillis());
        } else if (response instanceof Response.Keys keys) {
            EnumCodec.write(out, ResponseTag.KEYS);
            writeList(out, keys.keys(), ByteWriter::writeBytes);
        } else if (response instanceof Response.Changes changes) {
            EnumCodec.write(out, ResponseTag.CHANGES);
            out.writeByte(changes.missed() ? 1 : 0);
            writeList(out, changes.changes(), ResponseCodec::writeChange);
            out.writeVarLong(changes.index());
            out.writeLong(changes.nowMillis());
        } else if (response instanceof Response.Status status) {
            if (ActivityCodec.isInStatus(status.status())) {
                EnumCodec.write(out, ResponseTag.STATUS_WITH_ACTIVITY);
                ActivityCodec.writePrefix(out, status.status());
            }
            writeMemoryOfMembers(out, status.status().members());
            String id = status.status().id();
            if (status.status().featureLevel() != FeatureLevel.INITIAL) {
                EnumCodec.write(out, ResponseTag.STATUS_WITH_LEVEL);
                out.writeByte(status.status().featureLevel());
                writeOptional(out, id, ByteWriter::writeString);
            } else if (id != null) {
                EnumCodec.write(out, ResponseTag.STATUS_WITH_ID);
                out.writeString(id);
            }
            boolean tells = status.status().members().stream().anyMatch(member -> member.clients() != null);
            EnumCodec.write(out, tells ? ResponseTag.STATUS_WITH_CLIENTS : ResponseTag.STATUS);
            out.writeString(status.status().cluster());
            writeOptional(out, status.status().leader(), ByteWriter::writeString);
            out.writeVarLong(status.status().term());
            writeList(
                    out,
                    status.status().members(),
                    tells ? ResponseCodec::writeStatusWithClients : ResponseCodec::writeStatus);
        } else if (response instanceof Response.Usage usage) {
            EnumCodec.write(out, ResponseTag.USAGE);
            UsageCodec.writeUsage(out, usage.usage());
        } else if (response instanceof Response.AbsenceCause absence) {
            EnumCodec.write(out, ResponseTag.ABSENCE_CAUSE);
            FieldCodec.writeOptional(out, absence.cause(), EnumCodec::write);
        } else if (response instanceof Response.Diagnostics diagnostics) {
            EnumCodec.write(out, ResponseTag.DIAGNOSTICS);
            DiagnosticsCodec.write(out, diagnostics);
        } else if (response instanceof Response.Readiness readiness) {
            EnumCodec.write(out, ResponseTag.READINESS);
            out.writeByte(readiness.isReady() ? 1 : 0);
        } else if (response instanceof Response.Releases releases) {
            EnumCodec.write(out, ResponseTag.RELEASES);
            writeList(out, List.copyOf(new TreeMap<>(releases.versions()).entrySet()), (to, version) -> {
                to.writeString(version.getKey());
                to.writeString(version.getValue());
            });
        } else if (response instanceof Response.Activity activity) {
            EnumCodec.write(out, ResponseTag.ACTIVITY);
            ActivityCodec.write(out, activity);
        } else if (response instanceof Response.Memory memory) {
            EnumCodec.write(out, ResponseTag.MEMORY);
            writeMemory(out, memory.use());
            out.writeVarLong(memory.bounds().baseBytes());
            out.writeVarLong(memory.bounds().ceilingBytes());
            out.writeVarLong(memory.bounds().peakBytes());
        } else if (response instanceof Response.ServerDefinition server) {
            EnumCodec.write(out, ResponseTag.SERVER_DEFINITION);
            CoreValueCodec.writeDefinition(out, server.definition());
        } else if (response instanceof Response.Shard shard) {
            boolean hasDetails = !shard.state().details().equals(ShardState.Details.NONE);
            EnumCodec.write(out, hasDetails ? ResponseTag.SHARD_WITH_DETAILS : ResponseTag.SHARD);
            ShardCodec.writeState(out, shard.state());
            if (hasDetails) {
                RecoveryCodec.writeDetails(out, shard.state().details());
            }
            out.writeLong(shard.index());
        } else if (response instanceof Response.ShardEffects checked) {
            EnumCodec.write(out, ResponseTag.SHARD_EFFECTS);
            FieldCodec.writeList(out, checked.effects(), ByteWriter::writeString);
        } else if (response instanceof Response.ChangePage page) {
            EnumCodec.write(out, ResponseTag.CHANGE_PAGE);
            out.writeByte(page.missed() ? 1 : 0);
            writeList(out, page.changes(), ResponseCodec::writeChange);
            FieldCodec.writeCursor(out, page.end());
            out.writeLong(page.nowMillis());
        } else if (response instanceof Response.Watched watched) {
            EnumCodec.write(out, ResponseTag.WATCHED);
            writeList(out, watched.cacheIds(), ByteWriter::writeLong);
        } else if (response instanceof Response.Evicted evicted) {
            EnumCodec.write(out, ResponseTag.EVICTED);
            out.writeVarLong(evicted.count());
            out.writeLong(evicted.lastStamp());
        } else if (response instanceof Response.Exported exported) {
            EnumCodec.write(out, ResponseTag.EXPORTED);
            FieldCodec.writeOptional(out, exported.chunk(), ShardCodec::writeChunk);
        } else if (response instanceof Response.BackupChunk chunk) {
            EnumCodec.write(out, ResponseTag.CHUNK);
            out.writeBytes(chunk.bytes());
        } else if (response instanceof Response.SnapshotChunk piece) {
            EnumCodec.write(out, ResponseTag.PIECE);
            out.writeVarLong(piece.term());
            out.writeVarLong(piece.index());
            out.writeVarLong(piece.length());
            out.writeBytes(piece.members());
            out.writeBytes(piece.content());
        } else {
            throw new IllegalStateException("no codec for response " + response.getClass());
        }
        return out.written();
    }

    /**
     * Decodes a response.
     *
     * @throws CorruptDataException if the bytes are malformed
     */
    public static Response decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        Response response = readResponse(in);
        in.expectEnd();
        return response;
    }

    private static Response readResponse(ByteReader in) {
        ResponseTag tag = EnumCodec.read(in, ResponseTag.values(), "response");
        return switch (tag) {
            case DONE -> new Response.Done();
            case FRAGMENT -> new Response.Fragment(in.readVarLong(), in.readBytes());
            case HISTORY -> new Response.History(readClusterId(in), Epochs.readFrom(in), in.readVarLong());
            case PREVIEW -> new Response.Preview(in.readString());
            case NOT_LEADER -> new Response.NotLeader(readOptional(in, FieldCodec::readMember));
            case FAILED ->
                new Response.Failed(
                        EnumCodec.read(in, Response.Failed.Kind.values(), "failure"), in.readString(), in.readString());
            // The first three are valid only after the details.
            case HERE, HERE_WITH_CLIENTS, HERE_WITH_REPLICAS, KEPT, KEPT_WITH_STAMP ->
                throw new CorruptDataException(RequestCodec.RETIRED);
            case HERE_WITH_DETAILS -> {
                Response.Details details = new Response.Details(readClusterId(in), in.readVarLong());
                yield readProbeResult(in, EnumCodec.read(in, ResponseTag.values(), "response"), details);
            }
            case HERE_WITH_LEVEL -> {
                Response.Details details =
                        new Response.Details(readClusterId(in), in.readVarLong(), in.readByte(), in.readLong());
                yield readProbeResult(in, EnumCodec.read(in, ResponseTag.values(), "response"), details);
            }
            case POSITION -> new Response.Position(in.readVarLong(), in.readVarLong());
            case APPENDED -> new Response.Appended(readApplied(in), in.readVarLong(), 0);
            case APPENDED_IN_TERM -> new Response.Appended(readApplied(in), in.readVarLong(), in.readVarLong());
            case ENTRIES -> readEntries(in, Stamp.ZERO);
            case ENTRIES_WITH_STAMP -> readEntries(in, in.readLong());
            case CONDITIONAL_ENTRIES -> readConditionalEntries(in);
            case APPENDED_AND_READ ->
                new Response.AppendedAndRead(
                        new Response.Appended(readApplied(in), in.readVarLong(), 0),
                        readList(in, ResponseCodec::readConditionalEntries));
            case GRANTED ->
                new Response.LeaseGrant(
                        in.readLong(), in.readVarLong(), readOptional(in, ResponseCodec::readInvalidate));
            case DROP -> readInvalidate(in);
            case CACHE_LIST ->
                new Response.CacheList(
                        readList(
                                in,
                                from -> new Response.SizedCache(
                                        new CacheInfo(from.readLong(), CoreValueCodec.readDefinition(from)),
                                        from.readVarLong())),
                        in.readVarLong(),
                        in.readLong());
            case KEYS -> new Response.Keys(readList(in, ByteReader::readBytes));
            case CHANGES ->
                new Response.Changes(
                        in.readByte() != 0, readList(in, ResponseCodec::readChange), in.readVarLong(), in.readLong());
            case CHANGE_PAGE ->
                new Response.ChangePage(
                        in.readByte() != 0,
                        readList(in, ResponseCodec::readChange),
                        FieldCodec.readCursor(in),
                        in.readLong());
            case WATCHED -> new Response.Watched(readList(in, ByteReader::readLong));
            case PIECE ->
                new Response.SnapshotChunk(
                        in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readBytes(), in.readBytes());
            case STATUS, STATUS_WITH_CLIENTS, STATUS_WITH_ID, STATUS_WITH_LEVEL -> readCluster(in, tag);
            case STATUS_WITH_MEMORY -> readClusterWithMemory(in);
            case STATUS_WITH_ACTIVITY ->
                ActivityCodec.readPrefixed(in, () -> {
                    ResponseTag next = EnumCodec.read(in, ResponseTag.values(), "response");
                    return next == ResponseTag.STATUS_WITH_MEMORY ? readClusterWithMemory(in) : readCluster(in, next);
                });
            case USAGE -> new Response.Usage(UsageCodec.readUsage(in));
            case ABSENCE_CAUSE ->
                new Response.AbsenceCause(
                        FieldCodec.readOptional(in, from -> EnumCodec.read(from, Change.Kind.values(), "change")));
            case READINESS -> new Response.Readiness(in.readByte() != 0);
            case DIAGNOSTICS -> DiagnosticsCodec.read(in);
            case RELEASES -> readReleases(in);
            case ACTIVITY -> ActivityCodec.read(in);
            case MEMORY ->
                new Response.Memory(
                        readMemory(in), new DataBounds(in.readVarLong(), in.readVarLong(), in.readVarLong()));
            case SERVER_DEFINITION -> new Response.ServerDefinition(CoreValueCodec.readDefinition(in));
            case SHARD -> new Response.Shard(ShardCodec.readState(in), in.readLong());
            case SHARD_WITH_DETAILS ->
                new Response.Shard(ShardCodec.readState(in).withDetails(RecoveryCodec.readDetails(in)), in.readLong());
            case SHARD_EFFECTS -> new Response.ShardEffects(FieldCodec.readList(in, ByteReader::readString));
            case EVICTED -> new Response.Evicted(in.readVarLong(), in.readLong());
            case EXPORTED -> new Response.Exported(FieldCodec.readOptional(in, ShardCodec::readChunk));
            case CHUNK -> new Response.BackupChunk(in.readBytes());
        };
    }

    private static void writeMemory(ByteWriter out, MemoryUse use) {
        out.writeVarLong(use.maxBytes());
        out.writeVarLong(use.dataLimitBytes());
        out.writeVarLong(use.dataBytes());
        out.writeVarLong(use.nearCacheBytes());
        out.writeVarLong(use.bufferBytes());
        out.writeVarLong(use.evictions());
        out.writeVarLong(use.refusedWrites());
        out.writeVarLong(use.evictableBytes());
    }

    private static MemoryUse readMemory(ByteReader in) {
        return new MemoryUse(
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong(),
                in.readVarLong());
    }

    private static void writeDetails(ByteWriter out, Response.Details details) {
        boolean hasLevel = details.maxLevel() != FeatureLevel.INITIAL || details.loadStamp() != Stamp.ZERO;
        EnumCodec.write(out, hasLevel ? ResponseTag.HERE_WITH_LEVEL : ResponseTag.HERE_WITH_DETAILS);
        writeClusterId(out, details.clusterId());
        out.writeVarLong(details.lastTerm());
        if (hasLevel) {
            out.writeByte(details.maxLevel());
            out.writeLong(details.loadStamp());
        }
    }

    private static void writeTagAndStamp(ByteWriter out, Response.Entries entries) {
        if (entries.loadStamp() == Stamp.ZERO) {
            EnumCodec.write(out, ResponseTag.ENTRIES);
        } else {
            EnumCodec.write(out, ResponseTag.ENTRIES_WITH_STAMP);
            out.writeLong(entries.loadStamp());
        }
    }

    private static void writeEntries(ByteWriter out, Response.Entries entries) {
        writeList(out, entries.entries(), (to, entry) -> writeOptional(to, entry, ResponseCodec::writeEntry));
        out.writeVarLong(entries.index());
        out.writeVarLong(entries.upTo());
        out.writeLong(entries.nowMillis());
    }

    private static Response.Entries readEntries(ByteReader in, long loadStamp) {
        return new Response.Entries(
                readNullables(in, from -> readOptional(from, ResponseCodec::readEntry)),
                in.readVarLong(),
                in.readVarLong(),
                in.readLong(),
                loadStamp);
    }

    private static void writeInvalidate(ByteWriter out, Response.Invalidate drop) {
        out.writeLong(drop.lease());
        out.writeLong(drop.number());
        writeList(out, drop.keys(), (to, slot) -> {
            to.writeLong(slot.cacheId());
            to.writeBytes(slot.key());
        });
        writeList(out, drop.caches(), ByteWriter::writeLong);
        out.writeByte(drop.everything() ? 1 : 0);
    }

    private static Response.Invalidate readInvalidate(ByteReader in) {
        return new Response.Invalidate(
                in.readLong(),
                in.readLong(),
                readList(in, from -> new Slot(from.readLong(), from.readBytes())),
                readList(in, ByteReader::readLong),
                in.readByte() != 0);
    }

    private static void writeConditionalEntries(ByteWriter out, Response.ConditionalEntries found) {
        out.writeLong(found.entries().loadStamp());
        writeEntries(out, found.entries());
        writeList(out, found.cacheable(), (to, each) -> to.writeByte(each ? 1 : 0));
        out.writeLong(found.sequence());
    }

    private static Response.ConditionalEntries readConditionalEntries(ByteReader in) {
        return new Response.ConditionalEntries(
                readEntries(in, in.readLong()), readList(in, from -> from.readByte() != 0), in.readLong());
    }

    private static void writeApplied(ByteWriter out, Applied applied) {
        EnumCodec.write(out, applied.result());
        writeList(out, applied.outcomes(), (to, each) -> writeList(to, each, OutcomeCodec::write));
    }

    private static Applied readApplied(ByteReader in) {
        Applied.Result result = EnumCodec.read(in, Applied.Result.values(), "result");
        return new Applied(result, readList(in, from -> readList(from, OutcomeCodec::read)), List.of());
    }

    /** Writes the members' memory use, in member order, as a prefix of the status; omitted if none is known. */
    private static void writeMemoryOfMembers(ByteWriter out, List<MemberStatus> members) {
        if (members.stream().anyMatch(member -> member.memory() != null)) {
            EnumCodec.write(out, ResponseTag.STATUS_WITH_MEMORY);
            writeList(out, members, (to, member) -> writeOptional(to, member.memory(), ResponseCodec::writeMemory));
        }
    }

    private static Response.Status readClusterWithMemory(ByteReader in) {
        List<Optional<MemoryUse>> uses =
                readList(in, from -> Optional.ofNullable(readOptional(from, ResponseCodec::readMemory)));
        ClusterStatus status = readCluster(in, EnumCodec.read(in, ResponseTag.values(), "response"))
                .status();
        if (uses.size() != status.members().size()) {
            throw new CorruptDataException(
                    "status has " + status.members().size() + " members but memory use for " + uses.size());
        }
        List<MemberStatus> members = new ArrayList<>();
        for (int i = 0; i < uses.size(); i++) {
            members.add(status.members().get(i).withMemory(uses.get(i).orElse(null)));
        }
        return new Response.Status(status.withMembers(members));
    }

    private static Response.Status readCluster(ByteReader in, ResponseTag tag) {
        if (tag != ResponseTag.STATUS_WITH_ID && tag != ResponseTag.STATUS_WITH_LEVEL) {
            return readCluster(in, tag, null, FeatureLevel.INITIAL);
        }
        boolean hasLevel = tag == ResponseTag.STATUS_WITH_LEVEL;
        int level = hasLevel ? in.readByte() : FeatureLevel.INITIAL;
        String id = hasLevel ? readOptional(in, ByteReader::readString) : in.readString();
        return readCluster(in, EnumCodec.read(in, ResponseTag.values(), "response"), id, level);
    }

    private static Response.Status readCluster(ByteReader in, ResponseTag tag, @Nullable String id, int level) {
        if (tag != ResponseTag.STATUS && tag != ResponseTag.STATUS_WITH_CLIENTS) {
            throw new CorruptDataException("details of a status precede a response of kind " + tag);
        }
        return new Response.Status(new ClusterStatus(
                in.readString(),
                readOptional(in, ByteReader::readString),
                in.readVarLong(),
                readList(
                        in,
                        tag == ResponseTag.STATUS ? ResponseCodec::readStatus : ResponseCodec::readStatusWithClients),
                id,
                level));
    }

    private static void writeProbeResult(
            ByteWriter out, Response.ProbeResult here, BiConsumer<ByteWriter, MemberStatus> writer) {
        writer.accept(out, here.status());
        out.writeLong(here.incarnation());
        out.writeLong(here.callerIncarnation());
        out.writeByte(here.hasGroup() ? 1 : 0);
        out.writeVarLong(here.configurationIndex());
        writeList(out, here.members(), FieldCodec::writeMember);
        writeOptional(out, here.leader(), ByteWriter::writeString);
        writeList(out, here.configuredMembers(), FieldCodec::writeMember);
    }

    private static Response.ProbeResult readProbeResult(ByteReader in, ResponseTag tag, Response.Details details) {
        boolean hasReplicas = tag == ResponseTag.HERE_WITH_REPLICAS;
        if (!hasReplicas && tag != ResponseTag.HERE && tag != ResponseTag.HERE_WITH_CLIENTS) {
            throw new CorruptDataException("member details precede a response of kind " + tag);
        }
        return new Response.ProbeResult(
                tag == ResponseTag.HERE ? readStatus(in) : readStatusWithClients(in),
                in.readLong(),
                in.readLong(),
                in.readByte() != 0,
                in.readVarLong(),
                readList(in, FieldCodec::readMember),
                readOptional(in, ByteReader::readString),
                readList(in, FieldCodec::readMember),
                hasReplicas ? readList(in, FieldCodec::readMember) : List.of(),
                details);
    }

    private static void writeStatus(ByteWriter out, MemberStatus status) {
        writeStatus(
                out,
                status,
                status.role() == Role.REPLICA ? Role.FOLLOWER : status.role()); // this form has no learners
    }

    private static void writeStatus(ByteWriter out, MemberStatus status, Role role) {
        writeMember(out, status.member());
        EnumCodec.write(out, role);
        out.writeVarLong(status.term());
        out.writeVarLong(status.lastIndex());
        out.writeVarLong(status.appliedIndex());
        out.writeVarLong(status.snapshotIndex());
        out.writeVarLong(status.caches());
        out.writeVarLong(status.entries());
        writeOptional(out, status.problem(), ByteWriter::writeString);
    }

    /** Reads the form that has no learners. */
    private static MemberStatus readStatus(ByteReader in) {
        MemberStatus status = readAnyStatus(in);
        if (status.role() == Role.REPLICA) {
            throw new CorruptDataException("role REPLICA is not valid in this status format");
        }
        return status;
    }

    private static MemberStatus readAnyStatus(ByteReader in) {
        return new MemberStatus(
                readMember(in),
                EnumCodec.read(in, Role.values(), "role"),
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
        return readAnyStatus(in)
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
        EnumCodec.write(out, change.kind());
        out.writeLong(change.cacheId());
        out.writeBytes(change.key());
        writeOptional(out, change.before(), ResponseCodec::writeEntry);
        writeOptional(out, change.after(), ResponseCodec::writeEntry);
        out.writeLong(change.stamp());
    }

    private static Change readChange(ByteReader in) {
        return new Change(
                EnumCodec.read(in, Change.Kind.values(), "change"),
                in.readLong(),
                in.readBytes(),
                readOptional(in, ResponseCodec::readEntry),
                readOptional(in, ResponseCodec::readEntry),
                in.readLong());
    }

    private static List<@Nullable Entry> readNullables(ByteReader in, Function<ByteReader, @Nullable Entry> reader) {
        int count = in.readCount();
        List<@Nullable Entry> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }

    private static Response.Releases readReleases(ByteReader in) {
        Map<String, String> versions = new TreeMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            versions.put(in.readString(), in.readString());
        }
        return new Response.Releases(versions);
    }
}
