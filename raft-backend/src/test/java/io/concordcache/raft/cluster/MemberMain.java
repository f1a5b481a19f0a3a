package io.concordcache.raft.cluster;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A member or client process that executes commands as a {@link Child}. */
final class MemberMain {
    /** System property: the read lease, as a {@link Duration}. */
    static final String READ_LEASE = "member.read-lease";

    /** System property: the loopback port of a member whose advertised address is that of a proxy. */
    static final String LISTEN_PORT = "member.listen-port";

    /** System property: a directory that {@link TestCa#write} has filled. */
    static final String TLS_DIRECTORY = "member.tls-directory";

    /** 20,000 such keys just fit into one log entry. A larger command would invalidate the cache instead of its keys. */
    private static final int BULK_KEY_BYTES = 800;

    private static final int KEYS_PER_READ = 1000;

    private final CacheStore store;
    private long cache;
    private EntryReader near;
    private EntryReader leased;

    private MemberMain(CacheStore store) {
        this.store = store;
    }

    /** Arguments: member, join or client; its id; all members; directory; operation timeout in milliseconds. */
    public static void main(String[] args) throws IOException {
        List<Member> members =
                Arrays.stream(args[2].split(",")).map(Member::parse).toList();
        Duration timeout = Duration.ofMillis(Long.parseLong(args[4]));
        CacheStore store;
        try {
            store = open(args[0], args[1], members, Path.of(args[3]), timeout);
        } catch (StartException e) {
            Child.refuse(e.getMessage());
            return;
        }
        Child.answer(new MemberMain(store)::answer);
        store.close();
        System.exit(0);
    }

    private static CacheStore open(String role, String id, List<Member> members, Path directory, Duration timeout) {
        Map<String, Object> changes = new HashMap<>(Map.of("operationTimeout", timeout));
        property(READ_LEASE).ifPresent(lease -> changes.put("readLease", Duration.parse(lease)));
        Optional<TlsSettings> tls = property(TLS_DIRECTORY)
                .map(Path::of)
                .map(files -> TestCa.pemSettings(
                        files.resolve("certificate.pem"), files.resolve("key.pem"), files.resolve("trust.pem")));
        if (role.equals("client")) {
            // On a slow host, the first handshake of a JVM outlasts the short operation timeout.
            tls.ifPresent(files -> changes.putAll(Map.of("tls", files, "startWithoutServers", true)));
            return ClientStore.connect(RecordCopier.with(ClientSettings.of("concord", members), changes));
        }
        Member self = members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
        MemberSettings s = MemberSettings.member(
                Durability.DISK, directory, new ClusterSettings(self, members, role.equals("join")));
        changes.put("snapshots.entries", 1000L); // so that a lagging member needs a snapshot
        property(LISTEN_PORT)
                .ifPresent(port -> changes.put("listen", new InetSocketAddress("127.0.0.1", Integer.parseInt(port))));
        SecuritySettings security =
                tls.map(SecuritySettings::of).orElse(SecuritySettings.PLAINTEXT); // the network is isolated
        return MemberStore.start(RecordCopier.with(s.with(security), changes));
    }

    private static Optional<String> property(String name) {
        return Optional.ofNullable(System.getProperty(name));
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(Entry entry) {
        return entry == null ? "none" : new String(entry.value().unwrap(), StandardCharsets.UTF_8);
    }

    private String answer(String[] words) {
        try {
            return switch (words[1]) {
                case "put" -> put(words[2], words[3], Condition.ANY).status().name();
                case "cas" ->
                    put(words[2], words[3], new Condition.VersionIs(Long.parseLong(words[4])))
                            .status()
                            .name();
                case "get" -> text(store.get(cache(), bytes(words[2]), ReadLevel.valueOf(words[3])));
                case "near" -> near(words[2], ReadLevel.valueOf(words[3]), Long.parseLong(words[4]));
                case "leased" -> leased(words[2]);
                case "tally" -> tally(words[2], Long.parseLong(words[3]));
                case "put-large" ->
                    put(words[2], "x".repeat(Integer.parseInt(words[3])), Condition.ANY)
                            .status()
                            .name();
                case "submit-get-and-put" -> submitGetAndPut(words[2], words[3]);
                case "put-bulk" -> writeBulk(Integer.parseInt(words[2]), new Mutation.Put(bytes("v"), Expiry.ETERNAL));
                case "remove-bulk" -> writeBulk(Integer.parseInt(words[2]), new Mutation.Remove());
                case "read-bulk" -> readBulk(Integer.parseInt(words[2]));
                case "writes" -> writes(words[2], Integer.parseInt(words[3]), Long.parseLong(words[4]));
                case "reads" -> reads(words[2].split(","), Long.parseLong(words[3]), ReadLevel.valueOf(words[4]));
                case "fill" -> fill(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                case "batch" -> batch(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
                case "gc" -> {
                    System.gc();
                    yield "ok";
                }
                case "term" -> String.valueOf(store.admin().status().term());
                case "version" -> version(words[2]);
                case "all" -> all(ReadLevel.valueOf(words[2]));
                case "status" -> status();
                case "transfer" -> {
                    store.admin().transferLeadership(words.length > 2 ? words[2] : null);
                    yield "ok";
                }
                case "add" -> {
                    store.admin().addMember(Member.parse(words[2]));
                    yield "ok";
                }
                case "remove" -> {
                    store.admin().removeMember(words[2]);
                    yield "ok";
                }
                case "close" -> {
                    store.close();
                    yield "ok";
                }
                default -> "unknown command " + words[1];
            };
        } catch (OutcomeUnknownException e) {
            return "unknown " + e.getMessage();
        } catch (StoreException e) {
            return "unavailable " + e.getMessage();
        } catch (RuntimeException e) {
            return "broken " + e;
        }
    }

    /** Reads through a near cache, and reports whether it was a hit. Not thread-safe. */
    private String near(String key, ReadLevel level, long boundMillis) {
        if (near == null) {
            near = store.reader(cache(), new NearBounds(100, Duration.ofMillis(boundMillis)));
        }
        long before = near.copyHits();
        String found = text(near.get(bytes(key), level));
        return (near.copyHits() > before ? "copy " : "asked ") + found;
    }

    private synchronized EntryReader leasedReader() {
        if (leased == null) {
            leased = store.reader(cache(), new NearBounds(NearBounds.DEFAULT_MAX_ENTRIES, Duration.ofSeconds(1)));
        }
        return leased;
    }

    /** Makes a linearizable read, and reports a hit if a member had a lease, or if the near cache of a client served it. */
    private String leased(String key) {
        EntryReader reader = leasedReader();
        long hits = reader.copyHits();
        boolean hasLease =
                store instanceof MemberStore && store.metrics().member().leased();
        String found = text(reader.get(bytes(key), ReadLevel.LINEARIZABLE));
        return (hasLease || reader.copyHits() > hits ? "hit " : "miss ") + found;
    }

    /** Makes linearizable reads for this duration, at least one, and counts them by result, as in {@code {failed=1, v=20}}. */
    private String tally(String key, long millis) {
        Map<String, Long> counts = new TreeMap<>();
        EntryReader reader = leasedReader();
        long end = System.nanoTime() + millis * 1_000_000;
        do {
            try {
                counts.merge(text(reader.get(bytes(key), ReadLevel.LINEARIZABLE)), 1L, Long::sum);
            } catch (StoreException e) {
                counts.merge("failed", 1L, Long::sum);
            }
        } while (System.nanoTime() - end < 0);
        return counts.toString();
    }

    /** Sends the write without waiting for its outcome. */
    private String submitGetAndPut(String key, String value) {
        var _ = store.submit(new Command.Write(
                cache(),
                bytes(key),
                Condition.ANY,
                new Mutation.Put(bytes(value), Expiry.ETERNAL),
                Command.Returning.VALUE_BEFORE,
                0));
        return "ok";
    }

    private static List<Bytes> bulkKeys(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(Integer::toString)
                .map(number -> bytes("0".repeat(BULK_KEY_BYTES - number.length()) + number))
                .toList();
    }

    /** Changes this many long keys in one command. */
    private String writeBulk(int count, Mutation mutation) {
        long id = cache();
        var _ = store.executeAll(new Command.Batch(
                id,
                bulkKeys(0, count).stream()
                        .map(key -> new Command.Write(id, key, Condition.ANY, mutation))
                        .toList()));
        return "ok";
    }

    /** Reads the keys of {@link #writeBulk} on a client; returns how many it found, and how many reads were hits. */
    private String readBulk(int count) {
        EntryReader reader = leasedReader();
        long hits = reader.copyHits();
        long found = 0;
        for (int from = 0; from < count; from += KEYS_PER_READ) {
            List<Bytes> keys = bulkKeys(from, Math.min(count, from + KEYS_PER_READ));
            List<Entry> entries = Objects.requireNonNullElseGet(
                    reader.getAll(keys, ReadLevel.LINEARIZABLE),
                    () -> store.getAll(cache(), keys, ReadLevel.LINEARIZABLE));
            found += entries.stream().filter(Objects::nonNull).count();
        }
        return "found=" + found + " hits=" + (reader.copyHits() - hits);
    }

    private synchronized long cache() {
        if (cache == 0) {
            Outcome created = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")));
            cache = created.afterVersion();
        }
        return cache;
    }

    private Outcome put(String key, String value, Condition when) {
        return store.execute(
                new Command.Write(cache(), bytes(key), when, new Mutation.Put(bytes(value), Expiry.ETERNAL)));
    }

    private String fill(int count, int size) {
        String value = "x".repeat(size);
        for (int i = 0; i < count; i++) {
            var _ = put("fill" + i % 50, value + i, Condition.ANY);
        }
        return "ok";
    }

    /** Writes numbered keys with empty values in one command. */
    private String batch(int from, int count) {
        long id = cache();
        Mutation put = new Mutation.Put(Bytes.EMPTY, Expiry.ETERNAL);
        var _ = store.execute(new Command.Batch(
                id,
                IntStream.range(from, from + count)
                        .mapToObj(key -> new Command.Write(id, bytes("batch" + key), Condition.ANY, put))
                        .toList()));
        return "ok";
    }

    /** Writes increasing numbers to a key for this duration; returns the {@link Register} of the writes. */
    private String writes(String key, int first, long millis) {
        Register register = new Register();
        long end = System.nanoTime() + millis * 1_000_000;
        for (int i = first; System.nanoTime() < end; i++) {
            long began = System.nanoTime();
            try {
                if (put(key, String.valueOf(i), Condition.ANY).status() == Outcome.Status.HELD) {
                    register.saw(i, began, System.nanoTime());
                }
            } catch (StoreException e) {
                register.saw(i, began, Long.MAX_VALUE); // the outcome is unknown
            }
        }
        return register.toString();
    }

    /** Caches one key like a near cache: the entry is reused while its revision is valid. */
    private static final class CachedRead {
        private final EntryReader reader;
        private final Bytes key;
        private long revision = EntryReader.NO_REVISION;
        private Entry entry;

        CachedRead(EntryReader reader, Bytes key) {
            this.reader = reader;
            this.key = key;
        }

        Entry get(ReadLevel level) {
            if (entry == null || !reader.isAt(key, revision, entry.expiresAtMillis(), level)) {
                entry = null; // in case the read fails
                revision = reader.revision(key);
                entry = reader.get(key, level);
            }
            return entry;
        }
    }

    /** Reads the keys in turn for this duration; returns a {@link Register} for each. */
    private String reads(String[] keys, long millis, ReadLevel level) {
        Register[] registers = new Register[keys.length];
        CachedRead[] remembered = new CachedRead[keys.length];
        EntryReader reader = store.reader(cache(), null);
        for (int i = 0; i < keys.length; i++) {
            registers[i] = new Register();
            remembered[i] = new CachedRead(reader, bytes(keys[i]));
        }
        long end = System.nanoTime() + millis * 1_000_000;
        while (System.nanoTime() < end) {
            for (int i = 0; i < keys.length; i++) {
                long began = System.nanoTime();
                try {
                    Entry entry = remembered[i].get(level);
                    registers[i].saw(entry == null ? 0 : Integer.parseInt(text(entry)), began, System.nanoTime());
                } catch (StoreException e) {
                    // failed reads are not recorded
                }
            }
        }
        return Arrays.stream(registers).map(Register::toString).collect(Collectors.joining(";"));
    }

    private String version(String key) {
        Entry entry = store.get(cache(), bytes(key), ReadLevel.LINEARIZABLE);
        return entry == null ? "none 0" : text(entry) + " " + entry.version();
    }

    /** Keys and values, sorted. */
    private String all(ReadLevel level) {
        TreeMap<String, String> found = new TreeMap<>();
        List<CacheInfo> caches = store.caches();
        for (Iterator<Bytes> keys = store.keys(caches.get(0).id(), level); keys.hasNext(); ) {
            Bytes key = keys.next();
            found.put(
                    new String(key.unwrap(), StandardCharsets.UTF_8),
                    text(store.get(caches.get(0).id(), key, level)));
        }
        return found.toString();
    }

    private String status() {
        ClusterStatus status = store.admin().status();
        return "leader=" + status.leader() + " "
                + status.members().stream()
                        .map(member -> member.member().id() + "=" + member.role())
                        .collect(Collectors.joining(" "));
    }
}
