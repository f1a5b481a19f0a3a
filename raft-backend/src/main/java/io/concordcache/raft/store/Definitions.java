package io.concordcache.raft.store;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes how caches are defined while they are in use: bounds and expiry. Entries stay, and keep the end of their life until
 * they are written again. See docs/adr/0016-changed-definitions.md. For any thread; each method blocks for some calls to the
 * store.
 */
public final class Definitions {
    /** Each time somebody else was quicker. */
    private static final int ATTEMPTS = 50;

    private Definitions() {}

    /**
     * A cache after it was asked for a change.
     *
     * @param now as it is defined now
     * @param before as it was defined before
     */
    public record Changed(CacheInfo now, CacheDefinition before) {
        /** What is different, in words; empty if nothing is. */
        public String what() {
            return differences(before, now.definition());
        }
    }

    /** What is to be in force, and what was asked for by settings or code. */
    private record Next(CacheDefinition inForce, CacheDefinition asked) {}

    /**
     * Changes a cache by hand. That counts until settings or code ask for something else than they did before.
     *
     * @param change makes the new definition of the one in force; its name must stay
     * @param by who changes it, as others are to read it; asked if it is changed
     * @throws RequestRejectedException if there is no such cache, or the caller may not change it
     * @throws StoreException if the store does not answer
     */
    public static Changed change(
            CacheStore store, String name, UnaryOperator<CacheDefinition> change, Supplier<String> by) {
        return changed(
                store, name, inForce -> new Next(change.apply(Amendment.plain(inForce)), Amendment.asked(inForce)), by);
    }

    /**
     * Tells what the settings or the code of a node say of a cache. What differs from what nodes said last is newer, and
     * counts from now on; what does not changes nothing, though the cache may have been changed by hand since.
     *
     * @param say puts what they say into the definition that nodes asked for last, and leaves alone what they do not mention
     * @param by who says it, as others are to read it; asked if something changes
     * @throws RequestRejectedException if there is no such cache, or the caller may not change it
     * @throws StoreException if the store does not answer
     */
    public static Changed say(CacheStore store, String name, UnaryOperator<CacheDefinition> say, Supplier<String> by) {
        return changed(store, name, inForce -> said(inForce, say), by);
    }

    private static Next said(CacheDefinition inForce, UnaryOperator<CacheDefinition> say) {
        CacheDefinition last = Amendment.asked(inForce);
        CacheDefinition asked = Amendment.plain(say.apply(last));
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
            // Another source of the same value is recorded, but not another line of its file, nor a first origin.
            boolean isSame = property.isSame(asked, last);
            String before = property.origin(last);
            boolean isKept = isSame && (before == null || source(before).equals(source(property.origin(asked))));
            boolean isAltered = isSame && !property.isSame(last, now);
            next = property.withOrigin(next, property.origin(isKept || isAltered ? now : asked));
            asked = property.withOrigin(asked, property.origin(isKept ? last : asked));
        }
        return new Next(next, asked);
    }

    /** An origin without the place in parentheses. */
    private static String source(@Nullable String origin) {
        return origin == null ? "" : origin.replaceFirst("(?s) \\(.*", "");
    }

    private interface Decision {
        Next next(CacheDefinition inForce);
    }

    private static Changed changed(CacheStore store, String name, Decision decision, Supplier<String> by) {
        for (int i = 0; i < ATTEMPTS; i++) {
            CacheInfo now = existing(store, name);
            Next next = decision.next(now.definition());
            if (next.inForce().equals(Amendment.plain(now.definition()))
                    && next.asked().equals(Amendment.asked(now.definition()))) {
                return new Changed(now, now.definition());
            }
            CacheDefinition amendment = Amendment.next(now, next.inForce(), next.asked(), by.get());
            if (store.execute(new Command.CreateCache(amendment)).held()) {
                drop(store, Amendment.ids(now.definition()));
                return new Changed(existing(store, name), now.definition());
            }
        }
        throw new StoreUnavailableException(
                "not changed: others change the cache '" + name + "' all the time; call again");
    }

    private static CacheInfo existing(CacheStore store, String name) {
        CacheInfo info = store.cache(name);
        if (info == null) {
            throw new RequestRejectedException(
                    RequestRejectedException.Reason.NO_SUCH_CACHE, "there is no cache '" + name + "' (any more)");
        }
        return info;
    }

    /**
     * A write as it has to be for the cache as it is defined now: if it leaves it to the cache how long its value lives, and
     * replicas know another rule, that is put in. Asks the store whether there is a value then.
     *
     * @throws StoreException if the store does not answer
     */
    public static Command.Write living(CacheStore store, CacheInfo cache, Command.Write write) {
        if (!Amendment.isIn(cache.definition())
                || !(write.then() instanceof Mutation.Put put)
                || !put.expiry().equals(Expiry.BY_RULE)) {
            return write;
        }
        boolean exists = store.get(cache.id(), write.key(), ReadLevel.LINEARIZABLE) != null;
        Mutation then = new Mutation.Put(put.value(), Amendment.life(cache.definition(), exists));
        return new Command.Write(write.cacheId(), write.key(), write.when(), then, write.returning(), write.lock());
    }

    /**
     * This process, as others are to read it who look at a definition that it has changed.
     *
     * @param origins the settings or the code that asked for the change
     */
    public static String self(CacheStore store, String origins) {
        StoreMetrics.MemberMetrics member = store.metrics().member();
        return (member == null ? "a client" : "member " + member.id()) + ", process "
                + ManagementFactory.getRuntimeMXBean().getName() + " (" + origins + ")";
    }

    /** Ends a cache, and what is kept of its definitions. The outcome is that of {@link Command.DestroyCache}. */
    public static Outcome destroy(CacheStore store, CacheInfo cache) {
        Outcome outcome = store.execute(new Command.DestroyCache(cache.id()));
        drop(store, Amendment.ids(cache.definition()));
        return outcome;
    }

    private static void drop(CacheStore store, List<Long> amendments) {
        for (long id : amendments) {
            try {
                var unused = store.execute(new Command.DestroyCache(id));
            } catch (StoreException e) {
                return; // what is left behind counts for nothing, and takes a few bytes
            }
        }
    }

    /** How two definitions of a cache differ, as {@code max-entries 10 -> 20, time-to-live 30m -> 20m}; empty if not. */
    public static String differences(CacheDefinition from, CacheDefinition to) {
        List<String> all = new ArrayList<>();
        add(all, "max-entries", bound(from.maxEntries()), bound(to.maxEntries()));
        add(all, "max-bytes", bound(from.maxBytes()), bound(to.maxBytes()));
        add(all, "time-to-live", life(from), life(to));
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

    /** What a definition says of the life of entries, in words. */
    private static String life(CacheDefinition definition) {
        String policy = definition.attributes().get("expiry");
        if (policy != null && policy.startsWith("by policy")) {
            return policy;
        }
        ExpiryRule rule = definition.expiry();
        String creation = shown(rule.onCreation());
        boolean isPlain = rule.onAccess().equals(Expiry.UNCHANGED)
                && (rule.onUpdate().equals(rule.onCreation()) || rule.equals(ExpiryRule.ETERNAL));
        return isPlain
                ? creation
                : creation + " (after an access " + shown(rule.onAccess()) + ", after an update "
                        + shown(rule.onUpdate()) + ")";
    }

    private static String shown(Expiry expiry) {
        if (expiry.equals(Expiry.UNCHANGED)) {
            return "unchanged";
        }
        return expiry.equals(Expiry.ETERNAL)
                ? "none"
                : Duration.ofMillis(expiry.millis()).toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
