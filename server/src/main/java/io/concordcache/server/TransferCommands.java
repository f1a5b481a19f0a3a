package io.concordcache.server;

import io.concordcache.admin.EntryText;
import io.concordcache.admin.write.CacheUpdater;
import io.concordcache.admin.write.KeyLockedException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import io.concordcache.raft.tls.TextFile;
import java.io.BufferedWriter;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that export and import the entries of one cache as JSON lines; see {@link EntryLine}. */
final class TransferCommands {
    private static final int BATCH_SIZE = 500;

    private TransferCommands() {}

    @picocli.CommandLine.Command(
            name = "export",
            description =
                    "Writes the entries of a cache to a file, one JSON object per line. Not a point-in-time copy.",
            footerHeading = "%nExamples:%n",
            footer = "  concord export orders orders.jsonl")
    static final class Export extends CacheCommand {
        @Parameters(index = "1", paramLabel = "FILE", description = "the file; must not exist")
        private Path file;

        @Override
        void run(RoutingStore store, CacheInfo cache) {
            try {
                Files.createFile(file, PrivateFiles.fileAttributes(file));
                print("cache", cacheName, "exported", writeOrDelete(store, cache.id()));
            } catch (FileAlreadyExistsException e) {
                throw new IllegalArgumentException(file + " already exists; choose another name or remove it", e);
            } catch (IOException e) {
                throw new IllegalArgumentException(file + " cannot be written: " + e, e);
            }
        }

        /** Deletes the file after a failure, because a partial export looks like a complete one. */
        private long writeOrDelete(RoutingStore store, long id) throws IOException {
            long count = 0;
            try (BufferedWriter out = Files.newBufferedWriter(file);
                    Progress progress = Progress.of("export", store.size(id))) {
                Iterator<Bytes> keys = store.keys(id, ReadLevel.LINEARIZABLE);
                while (keys.hasNext()) {
                    count += write(store, id, next(keys), out);
                    progress.stepTo(count);
                }
            } catch (IOException | RuntimeException e) {
                Files.deleteIfExists(file);
                throw e;
            }
            return count;
        }

        private static List<Bytes> next(Iterator<Bytes> keys) {
            List<Bytes> some = new ArrayList<>();
            while (keys.hasNext() && some.size() < BATCH_SIZE) {
                some.add(keys.next());
            }
            return some;
        }

        private static long write(RoutingStore store, long id, List<Bytes> keys, BufferedWriter out)
                throws IOException {
            List<@Nullable Entry> entries = Suspension.hideAll(store.getAll(id, keys, ReadLevel.LINEARIZABLE));
            long written = 0;
            for (int i = 0; i < keys.size(); i++) {
                Entry entry = entries.get(i);
                if (entry != null) {
                    out.write(EntryLine.write(keys.get(i), entry.value(), millisLeft(store, entry)));
                    out.write('\n');
                    written++;
                }
            }
            return written;
        }

        private static @Nullable Long millisLeft(RoutingStore store, Entry entry) {
            return entry.expiresAtMillis() == Expiry.NEVER
                    ? null
                    : Long.valueOf(Math.max(1, entry.expiresAtMillis() - store.nowMillis()));
        }
    }

    @picocli.CommandLine.Command(
            name = "import",
            description = {
                "Loads entries from a JSON file, such as an export, into a cache.",
                "The file holds JSON objects, one per line or in an array:",
                "  {\"key\":\"order-17\",\"value\":{\"long\":42},\"ttl-ms\":60000}",
                "Keys and values are converted to the cache's declared types. An entry without ttl-ms gets the cache's TTL."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  concord import orders orders.jsonl", "  concord import visits visits.jsonl --key-type long"})
    static final class Import extends StoreCommand {
        private static final int MAX_FIELD_WARNINGS = 10;

        @Parameters(index = "0", paramLabel = "CACHE")
        private String cacheName;

        @Parameters(index = "1", paramLabel = "FILE")
        private Path file;

        @Option(
                names = "--key-type",
                description = "type of keys that are plain strings or numbers: string, long, int, uuid or hex;"
                        + " the cache's key type if not given")
        private EntryText.@Nullable KeyType keyType;

        private final Set<String> unknownFields = new HashSet<>();
        private boolean warnedOfPolicy;
        private long imported;

        @Override
        int run(RoutingStore store) {
            try (Reader text = TextFile.open(file)) {
                CacheInfo cache = ConnectionOptions.cache(store, cacheName);
                Map<Bytes, Command.Write> batch = new LinkedHashMap<>();
                EntryReader entries = new EntryReader(text, cache.definition(), keyType);
                for (EntryLine entry = next(entries); entry != null; entry = next(entries)) {
                    Mutation put = new Mutation.Put(entry.value(), expiry(entry, cache.definition()));
                    batch.put(entry.key(), new Command.Write(cache.id(), entry.key(), Condition.ANY, put));
                    if (batch.size() == BATCH_SIZE) {
                        send(store, cache, batch);
                    }
                }
                send(store, cache, batch);
                print("cache", cacheName, "imported", imported);
                return 0;
            } catch (NoSuchFileException | FileNotFoundException e) {
                throw new IllegalArgumentException("there is no file " + file, e);
            } catch (CharacterCodingException e) {
                throw new IllegalArgumentException(file + " " + TextFile.NOT_UTF_8 + soFar(), e);
            } catch (IOException e) {
                throw new IllegalArgumentException(file + " cannot be read: " + e + soFar(), e);
            }
        }

        /** Treats an imported entry as new, so it does not inherit the deadline of one that it replaces. */
        private Expiry expiry(EntryLine entry, CacheDefinition cache) {
            Long millisLeft = entry.millisLeft();
            if (millisLeft != null) {
                return Expiry.after(millisLeft);
            }
            Expiry expiry = cache.expiry().onCreation();
            if (!warnedOfPolicy && expiry.equals(Expiry.ETERNAL) && !ExpiryAttribute.isByRule(cache)) {
                warnedOfPolicy = true;
                target.printError(
                        "warning: cache '" + cacheName + "' has a custom ExpiryPolicy, which only applications"
                                + " can run; entries without ttl-ms do not expire");
            }
            return expiry;
        }

        private void warnOfField(String name, int line) {
            if (unknownFields.size() < MAX_FIELD_WARNINGS && unknownFields.add(name)) {
                target.printError("warning: " + file + ", line " + line + ": ignoring the unknown field "
                        + RecordPrinter.quote(name) + "; the known fields are key, value and ttl-ms");
            }
        }

        private @Nullable EntryLine next(EntryReader entries) throws IOException {
            try {
                return entries.next(field -> warnOfField(field, entries.line()));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        file + ", line " + entries.line() + ": " + e.getMessage() + soFar(), e);
            }
        }

        private String soFar() {
            return " (" + imported + " entries were imported)";
        }

        private void send(RoutingStore store, CacheInfo cache, Map<Bytes, Command.Write> batch) {
            String soFar = cache.definition().isPartitioned()
                    ? " (at least " + imported + " entries were imported; a batch is atomic per shard only)"
                    : soFar();
            try {
                imported += new CacheUpdater(store, cache)
                        .writeAll(new Command.Batch(cache.id(), List.copyOf(batch.values()))).stream()
                                .filter(Outcome::held)
                                .count();
            } catch (KeyLockedException e) {
                throw new KeyLockedException(e.getMessage() + soFar, e);
            } catch (RequestRejectedException e) {
                throw new RequestRejectedException(e.reason(), e.getMessage() + soFar);
            } catch (StoreUnavailableException e) {
                throw new StoreUnavailableException(e.getMessage() + soFar, e);
            } catch (OutcomeUnknownException e) {
                throw new OutcomeUnknownException(
                        e.getMessage() + soFar + "; the next " + batch.size() + " may or may not have been imported",
                        e);
            }
            batch.clear();
        }
    }
}
