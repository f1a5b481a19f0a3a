package io.concordcache.raft.access;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import io.concordcache.raft.wire.Request;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of clients, and the access decisions that follow from them. Immutable and free of side effects.
 *
 * @param certificates grants by host name or common name, in lower case
 * @param tokens tokens by their holder's name
 * @param toTokens grants by the token holder's name
 */
public record Grants(
        Map<String, List<Grant>> certificates, Map<String, Token> tokens, Map<String, List<Grant>> toTokens) {
    /** The prefix of a name in {@code certificates} that matches only a common name. */
    static final String COMMON_NAME = "cn=";

    private static final String ALL = "*";
    private static final CacheLookup UNKNOWN = new CacheLookup() {
        @Override
        public @Nullable CacheInfo cache(long cacheId) {
            return null;
        }

        @Override
        public @Nullable Command completedBy(Command.Part last) {
            return null;
        }
    };

    public Grants {
        certificates = Map.copyOf(certificates);
        tokens = Map.copyOf(tokens);
        toTokens = Map.copyOf(toTokens);
    }

    /**
     * Roles on a set of caches.
     *
     * @param pattern matches the cache names, see {@link Glob}
     */
    public record Grant(Set<Role> roles, String pattern) {
        public Grant {
            roles = Set.copyOf(roles);
        }
    }

    /** Looks up the state that access decisions depend on. */
    public interface CacheLookup {
        /** Returns the cache with this id, or null if none is known. */
        @Nullable
        CacheInfo cache(long cacheId);

        /** Returns the command that this chunk completes, or null. */
        @Nullable
        Command completedBy(Command.Part last);
    }

    /** Returns the name of the token's holder, or null if the token is unknown. */
    private @Nullable String holder(Token shown) {
        String found = null;
        for (Map.Entry<String, Token> each : tokens.entrySet()) {
            if (each.getValue().is(shown)) { // no early exit, so that timing reveals nothing
                found = each.getKey();
            }
        }
        return found;
    }

    /** Returns the caller's name for logs. */
    public String name(CallerIdentity who) {
        Token shown = who.token();
        String holder = shown == null ? null : holder(shown);
        return holder == null ? who.peer().toString() : "token " + holder;
    }

    /** Returns all grants of a caller. */
    public List<Grant> of(CallerIdentity who) {
        List<Grant> all = new ArrayList<>();
        for (String name : who.peer().identities()) {
            all.addAll(certificates.getOrDefault(name.toLowerCase(Locale.ROOT), List.of()));
        }
        for (String name : who.peer().commonNames()) {
            // 'CN=shop,O=Acme' in the file is a whole subject, which no common name may imitate.
            if (name.indexOf('=') < 0 && name.indexOf(',') < 0) {
                all.addAll(certificates.getOrDefault(COMMON_NAME + name.toLowerCase(Locale.ROOT), List.of()));
            }
        }
        Token shown = who.token();
        String holder = shown == null ? null : holder(shown);
        if (holder != null) {
            all.addAll(toTokens.getOrDefault(holder, List.of()));
        }
        return all;
    }

    /**
     * Authorizes a request.
     *
     * @throws RequestRejectedException if it is denied or names an unknown cache; the message says which role is
     *     missing
     * @throws RuntimeException if {@code caches} throws
     */
    public void require(CallerIdentity who, Request request, CacheLookup caches) {
        request.needs(new Check(who, caches));
    }

    /**
     * Authorizes an operation that refers to caches only by name.
     *
     * @param asked declares the roles that the operation requires
     * @throws RequestRejectedException if it is denied; the message says which role is missing
     */
    public void require(CallerIdentity who, Consumer<Needs> asked) {
        asked.accept(new Check(who, UNKNOWN));
    }

    /** Returns the caller's roles on the cache of this name. */
    public Set<Role> roles(CallerIdentity who, String cacheName) {
        return new Check(who, UNKNOWN).roles(cacheName);
    }

    /**
     * Returns whether a read may cause this change of a TTL. A member cannot run a custom policy, and may know another amendment than the
     * reader, so in those cases it accepts other extensions too. A reader never shortens a TTL by its own choice.
     */
    private static boolean isAccessExpiry(CacheInfo cache, Mutation change) {
        CacheDefinition definition = cache.definition();
        if (!ExpiryAttribute.isByRule(definition)) {
            return change instanceof Mutation.Extend;
        }
        Expiry onAccess = definition.expiry().onAccess();
        boolean mayDiffer = Amendment.changesRule(definition) || Partition.isPartitionId(cache.id());
        if (onAccess.equals(Expiry.UNCHANGED) || !(mayDiffer || Amendment.isIn(definition))) {
            return false;
        }
        return change instanceof Mutation.Extend extend
                ? extend.expiry().equals(onAccess)
                        || (mayDiffer && !extend.expiry().equals(Expiry.ETERNAL))
                : change.equals(new Mutation.Touch(onAccess));
    }

    private final class Check implements Needs {
        private final CallerIdentity who;
        private final CacheLookup caches;
        private final List<Grant> grants;
        private final Map<Long, Set<Role>> known = new HashMap<>();

        Check(CallerIdentity who, CacheLookup caches) {
            this.who = who;
            this.caches = caches;
            this.grants = of(who);
        }

        @Override
        public void role(Role role, long cacheId) {
            if (!known.computeIfAbsent(cacheId, this::roles).contains(role)) {
                CacheInfo cache = caches.cache(cacheId);
                if (cache == null) {
                    anyRole();
                    throw RequestRejectedException.noSuchCache(cacheId);
                }
                throw refused(missing(role, cache.definition().name()));
            }
        }

        @Override
        public void ttlChange(long cacheId, Mutation change) {
            boolean mayWrite = known.computeIfAbsent(cacheId, this::roles).contains(Role.WRITE);
            CacheInfo cache = mayWrite ? null : caches.cache(cacheId);
            role(cache != null && isAccessExpiry(cache, change) ? Role.READ : Role.WRITE, cacheId);
        }

        private Set<Role> roles(long cacheId) {
            CacheInfo cache = caches.cache(cacheId);
            return cache == null
                    ? roles(grant -> grant.pattern().equals(ALL))
                    : roles(cache.definition().name());
        }

        private Set<Role> roles(String cacheName) {
            return roles(grant -> Glob.matches(grant.pattern(), cacheName));
        }

        private Set<Role> roles(Predicate<Grant> which) {
            return grants.stream()
                    .filter(which)
                    .flatMap(grant -> grant.roles().stream())
                    .collect(Collectors.toCollection(() -> EnumSet.noneOf(Role.class)));
        }

        @Override
        public void role(Role role, String cacheName) {
            if (!roles(cacheName).contains(role)) {
                throw refused(missing(role, cacheName));
            }
        }

        private String missing(Role role, String cacheName) {
            return "lacks role '" + role.name().toLowerCase(Locale.ROOT) + "' on cache '" + LogEscaper.escape(cacheName)
                    + "'";
        }

        @Override
        public void anyRole() {
            if (grants.isEmpty()) {
                throw refused("has no role");
            }
        }

        @Override
        public void cluster() {
            boolean granted = roles(grant -> grant.pattern().equals(ALL)).contains(Role.ADMIN);
            if (!granted) {
                throw refused("lacks role 'admin' on all caches (*), which cluster administration requires");
            }
        }

        @Override
        public void membership() {
            throw refused("is not a member; only members may send this request");
        }

        @Override
        public void whole(Command.Part last) {
            Command whole = caches.completedBy(last);
            if (whole != null) {
                whole.needs(this);
            }
        }

        private RequestRejectedException refused(String why) {
            if (who.isAnonymous()) {
                return new RequestRejectedException(
                        Reason.UNAUTHENTICATED, "a client without a certificate or token " + why);
            }
            Token shown = who.token();
            if (shown != null && holder(shown) == null) {
                return new RequestRejectedException(
                        Reason.UNAUTHENTICATED, "the token is not known to this member; without it the caller " + why);
            }
            return new RequestRejectedException(
                    Reason.FORBIDDEN, LogEscaper.escape(name(who)) + " " + why + " (see the member's access.file)");
        }
    }
}
