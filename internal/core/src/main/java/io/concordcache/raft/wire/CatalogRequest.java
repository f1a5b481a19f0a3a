package io.concordcache.raft.wire;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.CacheInfo;
import java.util.List;

/** A request for the caches that exist, their definitions or their partitions. */
public sealed interface CatalogRequest extends Request {

    /** Lists all caches with their sizes. Linearizable. */
    record Caches() implements CatalogRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Lists only the caches with these names or ids, with their effective definitions and their sizes. Linearizable. */
    record SomeCaches(List<String> names, List<Long> ids) implements CatalogRequest {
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

    /** Asks whether the caches are still the same. A member responds with {@link Response.Done} if they are and it knows a leader. */
    record CachesProbe(long digest) implements CatalogRequest {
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

    /** A {@link CachesProbe} of only the caches with these ids, in this order. */
    record SomeCachesProbe(List<Long> ids, long digest) implements CatalogRequest {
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

    /** Requests the definition that a member's settings give this cache, as a {@link Response.ServerDefinition}. */
    record ServerDefinition(String cache) implements CatalogRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the group's {@link Response.Shard}. Linearizable. */
    record Shard() implements CatalogRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }
}
