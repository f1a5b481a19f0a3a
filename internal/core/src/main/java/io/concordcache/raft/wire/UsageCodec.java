package io.concordcache.raft.wire;

import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.admin.MemberUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes the counts of reads and of Hibernate roles. Miss reasons are text, so that a later release can add some. */
final class UsageCodec {
    private static final int MAX_REASONS = 256;

    private UsageCodec() {}

    static void writeReport(ByteWriter out, StatusRequest.UsageReport report) {
        out.writeVarLong(report.nearReads().size());
        new TreeMap<>(report.nearReads()).forEach((cacheId, reads) -> {
            out.writeLong(cacheId);
            writeReads(out, reads);
        });
        FieldCodec.writeList(out, report.roles(), UsageCodec::writeRole);
    }

    static StatusRequest.UsageReport readReport(ByteReader in) {
        Map<Long, ReadCounts> nearReads = new HashMap<>();
        for (int left = readSize(in, StatusRequest.UsageReport.MAX_ITEMS); left > 0; left--) {
            nearReads.put(in.readLong(), readReads(in));
        }
        List<RoleUse> roles = new ArrayList<>();
        for (int left = readSize(in, StatusRequest.UsageReport.MAX_ITEMS); left > 0; left--) {
            roles.add(readRole(in));
        }
        return new StatusRequest.UsageReport(nearReads, roles);
    }

    static void writeUsage(ByteWriter out, MemberUsage usage) {
        out.writeVarLong(usage.caches().size());
        new TreeMap<>(usage.caches()).forEach((cache, reads) -> {
            out.writeString(cache);
            writeReads(out, reads);
        });
        FieldCodec.writeList(out, usage.roles(), UsageCodec::writeRole);
    }

    static MemberUsage readUsage(ByteReader in) {
        Map<String, ReadCounts> caches = new HashMap<>();
        for (int left = in.readCount(); left > 0; left--) {
            caches.put(in.readString(), readReads(in));
        }
        return new MemberUsage(caches, FieldCodec.readList(in, UsageCodec::readRole));
    }

    private static void writeReads(ByteWriter out, ReadCounts reads) {
        out.writeVarLong(reads.hits());
        out.writeVarLong(reads.misses());
    }

    private static ReadCounts readReads(ByteReader in) {
        return new ReadCounts(readCounter(in), readCounter(in));
    }

    private static void writeRole(ByteWriter out, RoleUse use) {
        out.writeString(use.cacheName());
        out.writeString(use.role());
        out.writeVarLong(use.hits());
        out.writeVarLong(use.misses().size());
        use.misses().forEach((reason, count) -> {
            out.writeString(reason);
            out.writeVarLong(count);
        });
        out.writeVarLong(use.verifiedHits());
        out.writeVarLong(use.wrongHits());
    }

    private static RoleUse readRole(ByteReader in) {
        String cache = in.readString();
        String role = in.readString();
        long hits = readCounter(in);
        Map<String, Long> misses = new HashMap<>();
        for (int left = readSize(in, MAX_REASONS); left > 0; left--) {
            misses.put(in.readString(), readCounter(in));
        }
        return new RoleUse(cache, role, hits, misses, readCounter(in), readCounter(in));
    }

    private static int readSize(ByteReader in, int max) {
        int size = in.readCount();
        if (size > max) {
            throw new CorruptDataException("a usage report has a list of " + size + " items; the limit is " + max);
        }
        return size;
    }

    private static long readCounter(ByteReader in) {
        long count = in.readVarLong();
        if (count < 0) {
            throw new CorruptDataException("a usage report has a negative count");
        }
        return count;
    }
}
