package io.concordcache.raft.wire;

import static io.concordcache.raft.wire.FieldCodec.readList;
import static io.concordcache.raft.wire.FieldCodec.readOptional;
import static io.concordcache.raft.wire.FieldCodec.writeList;
import static io.concordcache.raft.wire.FieldCodec.writeOptional;

import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.metrics.ClientActivity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes client activity and the use of regions, as a member's response and as a prefix of the cluster status. */
final class ActivityCodec {

    private record Prefix(
            @Nullable ClientActivity activity, @Nullable String warning, Map<String, RegionUse> regions) {}

    private ActivityCodec() {}

    static void write(ByteWriter out, Response.Activity activity) {
        writeClients(out, activity.clients());
        writeList(out, List.copyOf(activity.slowFollowers().entrySet()), (to, follower) -> {
            to.writeString(follower.getKey());
            to.writeVarLong(follower.getValue());
        });
        writeRegions(out, activity.regions());
    }

    static Response.Activity read(ByteReader in) {
        ClientActivity clients = readClients(in);
        Map<String, Long> slow = new HashMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            slow.put(in.readString(), in.readVarLong());
        }
        return new Response.Activity(clients, slow, readRegions(in));
    }

    static boolean isInStatus(ClusterStatus status) {
        return status.members().stream()
                .anyMatch(member -> member.activity() != null
                        || member.warning() != null
                        || !member.regions().isEmpty());
    }

    static void writePrefix(ByteWriter out, ClusterStatus status) {
        writeList(out, status.members(), (to, member) -> {
            writeOptional(to, member.activity(), ActivityCodec::writeClients);
            writeOptional(to, member.warning(), ByteWriter::writeString);
            writeRegions(to, member.regions());
        });
    }

    /** @param rest reads the status that follows the prefix */
    static Response.Status readPrefixed(ByteReader in, Supplier<Response.Status> rest) {
        List<Prefix> prefixes = readList(
                in,
                from -> new Prefix(
                        readOptional(from, ActivityCodec::readClients),
                        readOptional(from, ByteReader::readString),
                        readRegions(from)));
        ClusterStatus status = rest.get().status();
        if (prefixes.size() != status.members().size()) {
            throw new CorruptDataException(
                    "status has " + status.members().size() + " members but client activity for " + prefixes.size());
        }
        List<MemberStatus> members = new ArrayList<>();
        for (int i = 0; i < prefixes.size(); i++) {
            Prefix prefix = prefixes.get(i);
            members.add(status.members().get(i).withActivity(prefix.activity, prefix.warning, prefix.regions));
        }
        return new Response.Status(status.withMembers(members));
    }

    static void writeRegions(ByteWriter out, Map<String, RegionUse> regions) {
        out.writeVarLong(regions.size());
        new TreeMap<>(regions).forEach((cache, use) -> {
            out.writeString(cache);
            out.writeVarLong(use.localHits());
            out.writeVarLong(use.remoteHits());
            out.writeVarLong(use.misses());
            out.writeVarLong(use.waits());
            out.writeVarLong(use.waitedNanos());
        });
    }

    static Map<String, RegionUse> readRegions(ByteReader in) {
        Map<String, RegionUse> regions = new HashMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            regions.put(in.readString(), readUse(in));
        }
        return regions;
    }

    private static RegionUse readUse(ByteReader in) {
        try {
            return new RegionUse(
                    in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readVarLong());
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("a region has a negative count", e);
        }
    }

    private static void writeClients(ByteWriter out, ClientActivity clients) {
        out.writeVarLong(clients.connected());
        out.writeVarLong(clients.localHits());
        out.writeVarLong(clients.remoteReads());
        out.writeVarLong(clients.lapsedLeases());
    }

    private static ClientActivity readClients(ByteReader in) {
        return new ClientActivity(in.readVarLong(), in.readVarLong(), in.readVarLong(), in.readVarLong());
    }
}
