package io.concordcache.hibernate.registry;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry's entries in the store: the roster, each declaration under its hash, and for each member a heartbeat that expires. All methods block, and
 * throw the store's exceptions. Confined to one thread.
 */
final class RegistryCache implements AutoCloseable {
    private static final Bytes ROSTER = key("roster");

    /**
     * One reading of the registry.
     *
     * @param version that of the roster; 0 if there is none
     * @param live the members that have a heartbeat
     */
    record Reading(Roster roster, long version, Set<UUID> live, Map<UUID, Declaration> declarations) {}

    private final CacheStore store;
    private final String name;
    private final Runnable onChange;
    private final Map<UUID, Declaration> declarations = new HashMap<>();
    private CacheStore.@Nullable Subscription subscription;
    private long cacheId;

    /** @param onChange must not block */
    RegistryCache(CacheStore store, String name, Runnable onChange) {
        this.store = store;
        this.name = name;
        this.onChange = onChange;
    }

    /** Returns the id of a cache, which it creates if necessary. */
    static long findOrCreate(CacheStore store, String name, Supplier<CacheDefinition> definition) {
        CacheInfo existing = store.cache(name);
        return existing != null
                ? existing.id()
                : store.execute(new ControlCommand.CreateCache(definition.get()))
                        .afterVersion();
    }

    private void open() {
        long current = findOrCreate(store, name, () -> CacheDefinition.named(name));
        if (subscription == null || current != cacheId) {
            close();
            cacheId = current;
            subscription = store.subscribe(current, new Listener());
        }
    }

    /** Reads the heartbeats last, because a member writes its own before it enters the roster. */
    Reading read() {
        open();
        Entry entry = get(ROSTER);
        Roster roster = entry == null ? Roster.EMPTY : RegistryCodec.decodeRoster(entry.value());
        declarations.keySet().retainAll(roster.declarations().keySet());
        for (UUID id : roster.declarations().keySet()) {
            Entry stored = declarations.containsKey(id) ? null : get(declarationKey(id));
            if (stored != null) {
                declarations.put(id, RegistryCodec.decodeDeclaration(stored.value()));
            } else if (!declarations.containsKey(id) && !Objects.equals(get(ROSTER), entry)) {
                return read(); // it has just left the roster, perhaps to a successor
            }
        }
        return new Reading(roster, entry == null ? 0 : entry.version(), liveOf(roster), Map.copyOf(declarations));
    }

    private Set<UUID> liveOf(Roster roster) {
        List<UUID> members = List.copyOf(roster.members().keySet());
        Set<UUID> live = new HashSet<>();
        if (!members.isEmpty()) {
            List<@Nullable Entry> heartbeats = store.getAll(
                    cacheId, members.stream().map(RegistryCache::memberKey).toList(), ReadLevel.LINEARIZABLE);
            for (int i = 0; i < members.size(); i++) {
                if (heartbeats.get(i) != null) {
                    live.add(members.get(i));
                }
            }
        }
        return live;
    }

    /**
     * Replaces the roster unless it has changed. A declaration is stored before it is listed. It is removed afterwards, unless another member has stored it
     * again.
     *
     * @param own the only declaration that may be new, encoded
     */
    boolean replace(Reading before, Roster after, Bytes own) {
        Set<UUID> listed = before.roster.declarations().keySet();
        if (!listed.containsAll(after.declarations().keySet())) {
            var _ = write(declarationKey(idOf(own)), Condition.ANY, new Mutation.Put(own, Expiry.ETERNAL));
        }
        Map<Bytes, Long> dropped = new HashMap<>();
        for (UUID id : listed) {
            Entry stored = after.declarations().containsKey(id) ? null : get(declarationKey(id));
            if (stored != null) {
                dropped.put(declarationKey(id), stored.version());
            }
        }
        boolean isReplaced = write(
                ROSTER,
                before.version == 0 ? Condition.ABSENT : new Condition.VersionIs(before.version),
                new Mutation.Put(RegistryCodec.encode(after), Expiry.ETERNAL));
        if (isReplaced) {
            dropped.forEach((key, version) -> {
                var _ = write(key, new Condition.VersionIs(version), Mutation.REMOVE);
            });
        }
        return isReplaced;
    }

    static UUID idOf(Bytes declaration) {
        return UUID.nameUUIDFromBytes(declaration.unwrap());
    }

    /** Creates a heartbeat, and returns the new member's id. */
    UUID enter(Duration ttl) {
        UUID member = UUID.randomUUID();
        var _ = write(memberKey(member), Condition.ANY, new Mutation.Put(Bytes.EMPTY, Expiry.after(ttl.toMillis())));
        return member;
    }

    /** Returns false if the heartbeat has expired. It must not come back, because another member may be removing its owner. */
    boolean renew(UUID member, Duration ttl) {
        return write(memberKey(member), Condition.PRESENT, new Mutation.Touch(Expiry.after(ttl.toMillis())));
    }

    void leave(UUID member) {
        var _ = write(memberKey(member), Condition.PRESENT, Mutation.REMOVE);
    }

    private @Nullable Entry get(Bytes key) {
        return store.get(cacheId, key, ReadLevel.LINEARIZABLE);
    }

    private boolean write(Bytes key, Condition when, Mutation then) {
        return store.execute(new Command.Write(cacheId, key, when, then)).held();
    }

    private static Bytes memberKey(UUID id) {
        return key("member " + id);
    }

    private static Bytes declarationKey(UUID id) {
        return key("declaration " + id);
    }

    private static Bytes key(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        CacheStore.Subscription ending = subscription;
        subscription = null;
        if (ending != null) {
            ending.close();
        }
    }

    /** Only speeds things up: a member that misses a change finds it at its next renewal. */
    private final class Listener implements ChangeListener {
        @Override
        public void changed(Change change) {
            if (kinds().contains(change.kind())) {
                onChange.run();
            }
        }

        @Override
        public void missed() {
            onChange.run();
        }

        @Override
        public boolean isAwaited() {
            return false;
        }

        @Override
        public boolean needsValues() {
            return false;
        }

        @Override
        public Set<Change.Kind> kinds() {
            return EnumSet.of(
                    Change.Kind.UPDATED,
                    Change.Kind.REMOVED,
                    Change.Kind.EXPIRED,
                    Change.Kind.CLEARED,
                    Change.Kind.DESTROYED);
        }
    }
}
