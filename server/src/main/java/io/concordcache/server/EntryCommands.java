package io.concordcache.server;

import io.concordcache.admin.EntryText;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.admin.write.DeclaredValueType;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read and write single entries. Keys and values are marshalled as JCache marshals them. */
final class EntryCommands {
    private EntryCommands() {}

    /** A command that operates on one key of a cache. */
    abstract static class KeyCommand extends CacheCommand {
        @Option(
                names = "--key-type",
                description =
                        "string, long, int, uuid, or hex for raw bytes; if not given, the cache's key type if it is"
                                + " one of these, else string")
        private EntryText.@Nullable KeyType keyType;

        @Parameters(index = "1", paramLabel = "KEY")
        protected String key;

        protected Bytes key(CacheInfo cache) {
            return EntryText.key(cache.definition(), keyType, key);
        }

        NotFoundException notFound() {
            return new NotFoundException("there is no entry for key '" + key + "' in cache '" + cacheName + "'");
        }
    }

    private static @Nullable Object millisLeft(RoutingStore store, Entry entry) {
        return entry.expiresAtMillis() == Expiry.NEVER
                ? null
                : Math.max(0, entry.expiresAtMillis() - store.nowMillis());
    }

    private static Map<String, @Nullable Object> row(RoutingStore store, Bytes key, Entry entry) {
        return RecordPrinter.row(
                "key", EntryText.shown(key),
                "value", EntryText.shown(entry.value()),
                "version", entry.version(),
                "ttl-ms", millisLeft(store, entry));
    }

    @picocli.CommandLine.Command(
            name = "get",
            description = "Shows an entry.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord get orders order-17", "  concord get --key-type long visits 42 --output json"})
    static final class Get extends KeyCommand {
        @Override
        void run(RoutingStore store, CacheInfo cache) {
            Entry entry = Suspension.hide(store.get(cache.id(), key(cache), ReadLevel.LINEARIZABLE));
            if (entry == null) {
                throw notFound();
            }
            target.output().printRecord(row(store, key(cache), entry));
        }
    }

    @picocli.CommandLine.Command(
            name = "put",
            description = "Stores a string, or a value of the cache's value type such as Long or Boolean.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord put orders order-17 shipped", "  concord put orders order-17 shipped --ttl 10m"})
    static final class Put extends KeyCommand {
        @Parameters(index = "2", paramLabel = "VALUE")
        private String value;

        @Option(names = "--ttl", description = "TTL of the entry, such as 10m (default: the cache's TTL)")
        private @Nullable Duration timeToLive;

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            Expiry expiry = timeToLive == null ? Expiry.BY_RULE : Expiry.after(timeToLive.toMillis());
            Bytes bytes = EntryText.value(DeclaredValueType.parse(cache.definition(), value, value));
            Outcome outcome =
                    new CacheUpdater(store, cache).write(key(cache), Condition.ANY, new Mutation.Put(bytes, expiry));
            print("key", key, "version", outcome.afterVersion());
        }
    }

    @picocli.CommandLine.Command(
            name = "remove",
            description = "Removes an entry.",
            footerHeading = "%nExamples:%n",
            footer = "  concord remove orders order-17")
    static final class Remove extends KeyCommand {
        @Override
        void run(RoutingStore store, CacheInfo cache) {
            Outcome outcome = new CacheUpdater(store, cache).write(key(cache), Condition.PRESENT, Mutation.REMOVE);
            if (!outcome.held()) {
                throw notFound();
            }
            print("removed", key);
        }
    }

    @picocli.CommandLine.Command(
            name = "ttl",
            description = "Shows or sets the remaining TTL of an entry.",
            footerHeading = "%nExamples:%n",
            footer = {"  concord ttl orders order-17", "  concord ttl orders order-17 --set 10m"})
    static final class Ttl extends KeyCommand {
        @Option(names = "--set", description = "the new TTL, such as 10m")
        private @Nullable Duration timeToLive;

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            if (timeToLive != null) {
                Mutation touch = new Mutation.Touch(Expiry.after(timeToLive.toMillis()));
                if (!new CacheUpdater(store, cache)
                        .write(key(cache), Condition.PRESENT, touch)
                        .held()) {
                    throw notFound();
                }
            }
            Entry entry = Suspension.hide(store.get(cache.id(), key(cache), ReadLevel.LINEARIZABLE));
            if (entry == null) {
                throw notFound();
            }
            print("key", key, "ttl-ms", millisLeft(store, entry));
        }
    }

    @picocli.CommandLine.Command(
            name = "scan",
            description = "Shows entries of a cache, in no particular order.",
            footerHeading = "%nExamples:%n",
            footer = "  concord scan orders --limit 10")
    static final class Scan extends CacheCommand {
        @Option(names = "--limit", defaultValue = "100", description = "maximum number of entries (${DEFAULT-VALUE})")
        private int limit;

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            List<Bytes> keys = new ArrayList<>();
            for (Iterator<Bytes> all = store.keys(cache.id(), ReadLevel.LINEARIZABLE);
                    all.hasNext() && keys.size() < limit; ) {
                keys.add(all.next());
            }
            List<@Nullable Entry> entries = Suspension.hideAll(store.getAll(cache.id(), keys, ReadLevel.LINEARIZABLE));
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                Entry entry = entries.get(i);
                if (entry != null) {
                    rows.add(row(store, keys.get(i), entry));
                }
            }
            target.output().printRecords(rows, "no entries");
        }
    }
}
