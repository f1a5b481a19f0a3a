package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes the bounds and expiry of caches that are in use. Existing entries keep their expiry time until they are
 * written again. See docs/adr/0016-changed-definitions.md. Thread-safe; methods that take a store may block for several
 * calls to it.
 */
public final class Definitions {
    /** How often to retry after losing to a concurrent change. */
    private static final int ATTEMPTS = 50;

    private Definitions() {}

    /**
     * The result of a change.
     *
     * @param now the cache with its current definition
     * @param before the previous definition
     */
    public record Changed(CacheInfo now, CacheDefinition before) {
        /** Describes the differences; empty if there are none. */
        public String what() {
            return differences(before, now.definition());
        }
    }

    /** The new effective definition, and the one requested by settings or code. */
    private record Next(CacheDefinition inForce, CacheDefinition asked) {}

    /**
     * Changes a cache manually. The change stays in effect until settings or code request a different value than
     * before.
     *
     * @param change maps the effective definition to the new one; must keep the name
     * @param by describes who makes the change; called only if something changes
     * @throws RequestRejectedException if there is no such cache, or the caller may not change it
     * @throws StoreException if the store does not respond
     */
    public static Changed change(
            CacheStore store, String name, UnaryOperator<CacheDefinition> change, Supplier<String> by) {
        return update(
                store, name, inForce -> new Next(change.apply(Amendment.plain(inForce)), Amendment.asked(inForce)), by);
    }

    /**
     * Applies the definition that a node's settings or code request. A value that differs from the last requested one
     * takes effect. A value that does not differ changes nothing, so a manual change made since then is kept.
     *
     * @param requested updates the last requested definition with the values that this node specifies, leaving the others
     *     unchanged
     * @param by describes who makes the change; called only if something changes
     * @throws RequestRejectedException if there is no such cache, or the caller may not change it
     * @throws StoreException if the store does not respond
     */
    public static Changed request(
            CacheStore store, String name, UnaryOperator<CacheDefinition> requested, Supplier<String> by) {
        return update(store, name, inForce -> applyRequested(inForce, requested), by);
    }

    /**
     * Sets an attribute of an existing cache, so that later changes keep it.
     *
     * @param by describes who makes the change; called only if something changes
     * @throws RequestRejectedException if there is no such cache, or the caller may not change it
     * @throws StoreException if the store does not respond
     */
    public static Changed setAttribute(
            CacheStore store, String name, String attribute, String value, Supplier<String> by) {
        UnaryOperator<CacheDefinition> set = from -> {
            TreeMap<String, String> attributes = new TreeMap<>(from.attributes());
            attributes.put(attribute, value);
            return new CacheDefinition(from.name(), from.expiry(), from.maxEntries(), from.maxBytes(), attributes);
        };
        return update(
                store,
                name,
                inForce -> new Next(set.apply(Amendment.plain(inForce)), set.apply(Amendment.asked(inForce))),
                by);
    }

    private static Next applyRequested(CacheDefinition inForce, UnaryOperator<CacheDefinition> requested) {
        CacheDefinition last = Amendment.asked(inForce);
        CacheDefinition asked = Amendment.plain(requested.apply(last));
        boolean expires = !asked.expiry().equals(last.expiry())
                || !CacheProperty.attributesWithoutOrigins(asked).equals(CacheProperty.attributesWithoutOrigins(last));
        CacheDefinition now = Amendment.plain(inForce);
        CacheDefinition next = new CacheDefinition(
                now.name(),
                expires ? asked.expiry() : now.expiry(),
                asked.maxEntries() == last.maxEntries() ? now.maxEntries() : asked.maxEntries(),
                asked.maxBytes() == last.maxBytes() ? now.maxBytes() : asked.maxBytes(),
                expires ? asked.attributes() : now.attributes());
        for (CacheProperty property : CacheProperty.values()) {
            // Record a new source of an unchanged value, but not a new line number in the same file, nor a first
            // origin.
            boolean isSame = property.isSame(asked, last);
            String before = property.origin(last);
            boolean isKept = isSame && (before == null || source(before).equals(source(property.origin(asked))));
            boolean isAltered = isSame && !property.isSame(last, now);
            next = property.withOrigin(next, property.origin(isKept || isAltered ? now : asked));
            asked = property.withOrigin(asked, property.origin(isKept ? last : asked));
        }
        return new Next(next, asked);
    }

    /** Strips the location in parentheses from an origin. */
    private static String source(@Nullable String origin) {
        return origin == null ? "" : origin.replaceFirst("(?s) \\(.*", "");
    }

    private interface Decision {
        Next next(CacheDefinition inForce);
    }

    private static Changed update(CacheStore store, String name, Decision decision, Supplier<String> by) {
        for (int i = 0; i < ATTEMPTS; i++) {
            CacheInfo now = existing(store, name);
            Next next = decision.next(now.definition());
            if (next.inForce().equals(Amendment.plain(now.definition()))
                    && next.asked().equals(Amendment.asked(now.definition()))) {
                return new Changed(now, now.definition());
            }
            CacheDefinition amendment = Amendment.next(now, next.inForce(), next.asked(), by.get());
            if (store.execute(new ControlCommand.CreateCache(amendment)).held()) {
                destroyAmendments(store, Amendment.ids(now.definition()));
                return new Changed(existing(store, name), now.definition());
            }
        }
        throw new StoreUnavailableException(
                "cache '" + name + "' was not changed because of repeated concurrent changes; retry");
    }

    private static CacheInfo existing(CacheStore store, String name) {
        CacheInfo info = store.cache(name);
        if (info == null) {
            throw new RequestRejectedException(
                    RequestRejectedException.Reason.NO_SUCH_CACHE, "there is no cache '" + name + "'");
        }
        return info;
    }

    /**
     * Resolves {@link Expiry#BY_RULE} in a put to an amended cache, because replicas evaluate it by the original
     * definition. Other writes are returned unchanged.
     */
    public static Command.Write resolveExpiry(CacheInfo cache, Command.Write write) {
        if (!Amendment.changesRule(cache.definition())
                || !(write.then() instanceof Mutation.Put put)
                || !put.expiry().equals(Expiry.BY_RULE)) {
            return write;
        }
        ExpiryRule rule = cache.definition().expiry();
        Mutation.Put then = new Mutation.Put(put.value(), rule.onUpdate(), rule.onCreation());
        return new Command.Write(write.cacheId(), write.key(), write.when(), then, write.returning(), write.lock());
    }

    /**
     * Describes this process as the author of a definition change.
     *
     * @param origins the settings or the code that requested the change
     */
    public static String self(CacheStore store, String origins) {
        StoreMetrics.MemberMetrics member = store.metrics().member();
        return (member == null ? "a client" : "member " + member.id()) + ", process "
                + ManagementFactory.getRuntimeMXBean().getName() + " (" + origins + ")";
    }

    /** Destroys a cache and its amendments. Returns the outcome of {@link ControlCommand.DestroyCache}. */
    public static Outcome destroy(CacheStore store, CacheInfo cache) {
        Outcome outcome = store.execute(new ControlCommand.DestroyCache(cache.id()));
        destroyAmendments(store, Amendment.ids(cache.definition()));
        return outcome;
    }

    static void destroyAmendments(CacheStore store, List<Long> amendments) {
        for (long id : amendments) {
            try {
                var _ = store.execute(new ControlCommand.DestroyCache(id));
            } catch (StoreException e) {
                return; // leftover amendments have no effect and take only a few bytes
            }
        }
    }

    /**
     * Describes how two definitions differ, as in {@code max-entries 10 -> 20, time-to-live 30m -> 20m}; empty if they
     * do not.
     */
    public static String differences(CacheDefinition from, CacheDefinition to) {
        List<String> all = new ArrayList<>();
        add(all, "max-entries", bound(from.maxEntries()), bound(to.maxEntries()));
        add(all, "max-bytes", bound(from.maxBytes()), bound(to.maxBytes()));
        add(all, "time-to-live", describeExpiry(from), describeExpiry(to));
        return String.join(", ", all);
    }

    private static void add(List<String> to, String what, String before, String after) {
        if (!before.equals(after)) {
            to.add(what + " " + before + " -> " + after);
        }
    }

    private static String bound(long limit) {
        return limit == CacheDefinition.UNBOUNDED ? "unlimited" : String.valueOf(limit);
    }

    /** Describes the expiry of a definition. */
    private static String describeExpiry(CacheDefinition definition) {
        if (!ExpiryAttribute.isByRule(definition)) {
            return ExpiryAttribute.of(definition);
        }
        ExpiryRule rule = definition.expiry();
        String creation = format(rule.onCreation());
        boolean isPlain = rule.onAccess().equals(Expiry.UNCHANGED)
                && (rule.onUpdate().equals(rule.onCreation()) || rule.equals(ExpiryRule.ETERNAL));
        return isPlain
                ? creation
                : creation + " (after an access " + format(rule.onAccess()) + ", after an update "
                        + format(rule.onUpdate()) + ")";
    }

    private static String format(Expiry expiry) {
        if (expiry.equals(Expiry.UNCHANGED)) {
            return "unchanged";
        }
        return expiry.equals(Expiry.ETERNAL)
                ? "none"
                : Duration.ofMillis(expiry.millis()).toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
