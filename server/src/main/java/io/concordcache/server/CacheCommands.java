package io.concordcache.server;

import io.concordcache.admin.CacheText;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.PartitioningResolver;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code concord cache} commands. */
final class CacheCommands {

    private CacheCommands() {}

    @Command(
            name = "cache",
            description = "Lists, describes, creates, alters, clears and destroys caches.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord cache list", "  concord cache describe orders"})
    static final class Caches extends ClusterCommands.CommandGroup {}

    private static @Nullable Object bound(long limit) {
        return limit == CacheDefinition.UNBOUNDED ? "unlimited" : limit;
    }

    @Command(
            name = "list",
            description = "Lists the caches.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache list --output json")
    static final class CacheList extends StoreCommand {
        private boolean isShardDown;

        @Override
        int run(RoutingStore store) {
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            for (CacheInfo info : store.caches()) {
                rows.add(RecordPrinter.row(
                        "cache", info.definition().name(),
                        "entries", size(store, info),
                        "max-entries", bound(info.definition().maxEntries()),
                        "max-bytes", bound(info.definition().maxBytes()),
                        "partitioned", info.definition().isPartitioned(),
                        "ttl", CacheText.timeToLive(info.definition())));
            }
            target.output().printRecords(rows, "no caches");
            return 0;
        }

        /** Returns null for the partitioned caches if a shard is down, and waits for that shard only once. */
        private @Nullable Long size(RoutingStore store, CacheInfo cache) {
            if (!cache.definition().isPartitioned()) {
                return store.size(cache.id());
            }
            try {
                return isShardDown ? null : store.size(cache.id());
            } catch (StoreUnavailableException e) {
                isShardDown = true;
                target.printError("warning: partitioned caches cannot be counted: " + e.getMessage());
                return null;
            }
        }
    }

    @Command(
            name = "describe",
            description = "Shows a cache's definition and the origin of each value.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache describe orders")
    static final class CacheDescribe extends CacheCommand {
        @Override
        void run(RoutingStore store, CacheInfo cache) {
            ExpiryRule expiry = cache.definition().expiry();
            Map<String, @Nullable Object> row = RecordPrinter.row(
                    "cache", cacheName,
                    "created", Instant.ofEpochMilli(Stamp.millis(cache.id())).toString(),
                    "max-entries", bound(cache.definition().maxEntries()),
                    "max-bytes", bound(cache.definition().maxBytes()),
                    "expiry-after-creation", CacheText.shown(expiry.onCreation()),
                    "expiry-after-access", CacheText.shown(expiry.onAccess()),
                    "expiry-after-update", CacheText.shown(expiry.onUpdate()));
            row.putAll(Amendment.plain(cache.definition()).attributes());
            row.put("partitioned", cache.definition().isPartitioned());
            String by = Amendment.by(cache.definition());
            if (by != null) {
                row.put("changed-by", by);
            }
            target.output().printRecord(row);
        }
    }

    @Command(
            name = "stats",
            description = "Shows the number of entries. Each application counts its own hits and misses.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache stats orders")
    static final class CacheStats extends CacheCommand {
        @Override
        void run(RoutingStore store, CacheInfo cache) {
            print("cache", cacheName, "entries", store.size(cache.id()));
        }
    }

    @Command(
            name = "create",
            description = "Creates a cache for keys and values of any type.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache create orders --max-entries 100000 --ttl 30m")
    static final class CacheCreate extends StoreCommand {
        @Parameters(paramLabel = "CACHE")
        private String name;

        @Option(
                names = "--max-entries",
                description = "maximum number of entries (default: the server's setting, else unlimited)")
        private @Nullable Long maxEntries;

        @Option(
                names = "--max-bytes",
                description = "maximum total bytes of keys and values (default: the server's setting, else unlimited)")
        private @Nullable Long maxBytes;

        @Option(
                names = "--ttl",
                description = "TTL after creation or update, such as 30m (default: the server's setting, else none)")
        private @Nullable Duration timeToLive;

        @Option(names = "--partitioned", description = "spread the entries over the shards; cannot be changed later")
        private boolean partitioned;

        @Override
        int run(RoutingStore store) {
            CacheDefinition given = CacheText.definition(name, maxEntries, maxBytes, timeToLive);
            CacheDefinition merged = CacheResolver.merge(given, store.serverDefinition(name));
            Outcome created = store.execute(new io.concordcache.raft.core.ControlCommand.CreateCache(
                    partitioned ? PartitioningResolver.setByCommand(merged, true) : merged));
            if (!created.held()) {
                throw new IllegalArgumentException("cache '" + name + "' already exists");
            }
            print("created", name);
            return 0;
        }
    }

    @Command(
            name = "alter",
            description = {
                "Changes the bounds or the TTL of a cache for all its users.",
                "Existing entries keep their expiry until they are written again. The new values apply until an"
                        + " application's settings or code change them."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  concord cache alter orders --max-entries 500000",
                "  concord cache alter orders --ttl 20m --max-bytes unlimited"
            })
    static final class CacheAlter extends CacheCommand {
        private static final String UNLIMITED = "unlimited";
        private static final String NONE = "none";

        @Option(names = "--max-entries", description = "maximum number of entries, or unlimited")
        private @Nullable String maxEntries;

        @Option(names = "--max-bytes", description = "maximum total bytes of keys and values, or unlimited")
        private @Nullable String maxBytes;

        @Option(names = "--ttl", description = "TTL after creation or update, such as 30m, or none")
        private @Nullable String timeToLive;

        @Override
        public Integer call() {
            if (maxEntries == null && maxBytes == null && timeToLive == null) {
                throw new IllegalArgumentException("nothing to change; specify --max-entries, --max-bytes or --ttl");
            }
            CacheDefinition wanted = wanted(); // validates the options before connecting
            if (CacheDefinition.isTimestampsRegion(cacheName)
                    && (wanted.isBounded() || !wanted.expiry().equals(ExpiryRule.ETERNAL))) {
                throw new IllegalArgumentException(
                        "Hibernate's timestamps never expire and are never evicted; alter the query region instead");
            }
            return super.call();
        }

        private CacheDefinition wanted() {
            return CacheText.definition(
                    cacheName,
                    bound("--max-entries", maxEntries),
                    bound("--max-bytes", maxBytes),
                    timeToLive == null || timeToLive.equals(NONE) ? null : CacheText.duration(timeToLive));
        }

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            Definitions.Changed changed = Definitions.change(
                    store, cache.definition().name(), now -> altered(now, wanted()), CacheAlter::self);
            String what = changed.what();
            print("altered", cacheName, "changes", what.isEmpty() ? NONE : what);
        }

        private CacheDefinition altered(CacheDefinition now, CacheDefinition wanted) {
            CacheDefinition next = alter(CacheProperty.MAX_ENTRIES, maxEntries, wanted, now);
            next = alter(CacheProperty.MAX_BYTES, maxBytes, wanted, next);
            return alter(CacheProperty.TIME_TO_LIVE, timeToLive, wanted, next);
        }

        private static CacheDefinition alter(
                CacheProperty property, @Nullable String given, CacheDefinition wanted, CacheDefinition now) {
            return given == null || property.isSame(wanted, now)
                    ? now
                    : property.withOrigin(property.copy(wanted, now), CacheResolver.ALTERED);
        }

        private static @Nullable Long bound(String option, @Nullable String text) {
            if (text == null || text.equals(UNLIMITED)) {
                return null;
            }
            try {
                return Long.parseLong(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        option + " takes a number or " + UNLIMITED + ", not '" + text + "'", e);
            }
        }

        private static String self() {
            return "concord cache alter, process "
                    + ManagementFactory.getRuntimeMXBean().getName() + " of user " + System.getProperty("user.name");
        }
    }

    @Command(
            name = "destroy",
            description = "Destroys a cache and all its entries, for all its users.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache destroy orders --yes")
    static final class CacheDestroy extends CacheCommand {
        @Mixin
        private DestructiveOptions options;

        @Override
        boolean isApproved(RoutingStore store, CacheInfo cache) {
            return options.approve(target, () -> "destroy " + describeLoss(store, cache));
        }

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            new CacheUpdater(store, cache).destroy();
            print("destroyed", cacheName);
        }
    }

    @Command(
            name = "clear",
            description = "Removes all entries of a cache.",
            footerHeading = "%nExamples:%n",
            footer = "  concord cache clear orders --yes")
    static final class CacheClear extends CacheCommand {
        @Mixin
        private DestructiveOptions options;

        @Override
        boolean isApproved(RoutingStore store, CacheInfo cache) {
            return options.approve(target, () -> "clear " + describeLoss(store, cache));
        }

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            new CacheUpdater(store, cache).clear();
            print("cleared", cacheName);
        }
    }

    private static String describeLoss(RoutingStore store, CacheInfo cache) {
        String loss = "the cache '" + cache.definition().name() + "' and lose ";
        try {
            return loss + "its " + store.size(cache.id()) + " entries";
        } catch (StoreUnavailableException e) {
            return loss + "all its entries, which cannot be counted: " + e.getMessage();
        }
    }
}
