package io.concordcache.hibernate.access;

import io.concordcache.hibernate.codec.IdSpellings;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.database.RoleTraits;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.KeyEquality;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.SessionLocks;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Locks and evicts the entries of one role, under all keys that a row may have: for other tenants, and in other spellings. Thread-safe. */
public final class RoleInvalidator {
    private final RegionContext context;
    private final Role role;
    private final RoleHandle handle;
    private final boolean hasTenants;
    private final boolean hasMarkers;
    private volatile @Nullable KnownEquality equality;

    /** Valid until the schema is read again. */
    private record KnownEquality(RoleTraits traits, KeyEquality value) {}

    RoleInvalidator(BaseRegion region, Role role) {
        this.context = region.context();
        this.role = role;
        boolean isAlone = context.mapping().cachedRoles().stream()
                .filter(other -> !other.equals(role))
                .noneMatch(other -> Objects.requireNonNull(CacheMapping.access(context.sessionFactory(), other))
                        .getRegion()
                        .getName()
                        .equals(region.getName()));
        handle = new RoleHandle(region, role.label(), context.keys().prefix(role), isAlone);
        hasTenants = CacheMapping.hasTenants(context.sessionFactory());
        DependencyGraph graph = context.mapping().graph();
        hasMarkers = role.kind() != Role.Kind.NATURAL_ID
                && graph.tables().stream()
                        .flatMap(table -> graph.dependenciesOn(table).stream())
                        .anyMatch(each -> each.role().equals(role) && each.hasMarkers());
    }

    public RoleHandle handle() {
        return handle;
    }

    /** Returns false for a key that writers of its row would not find. */
    boolean isReachable(RegionKey key) {
        KeyEquality equality = equality();
        return equality.collation() == Collation.EXACT || IdSpellings.isCacheable(key.parts(), equality);
    }

    /** Locks a key whose change Hibernate reports. */
    void lock(SharedSessionContractImplementor session, RegionKey key) {
        SessionLocks locks = TransactionSync.of(session).locks();
        if (!locks.mayWrite()
                || (key.isCacheable()
                        && equality().collation() == Collation.EXACT
                        && !hasEqualForms(key.parts())
                        && !isShared(session))) {
            locks.lock(handle, key.bytes());
        } else if (!key.isCacheable()) {
            locks.lockAll(handle, ClearCause.UNKNOWN_KEY);
        } else if (!isShared(session)
                && isReachable(key)
                && !spellings(key.parts()).isEmpty()) {
            locks.lock(handle, key.bytes());
            locks.lockAliases(handle, keysOf(session, spellings(key.parts())));
        } else {
            lockId(session, key.parts());
        }
    }

    /** Locks the entries of a disassembled identifier. */
    public void lockId(SharedSessionContractImplementor session, Object parts) {
        List<Object> spellings = spellings(parts);
        if (spellings.isEmpty() || isShared(session)) {
            lockIdOfAllTenants(session, parts);
        } else {
            TransactionSync.of(session).locks().lockUnreported(handle, keysOf(session, spellings));
        }
    }

    public void lockIdOfAllTenants(SharedSessionContractImplementor session, Object parts) {
        SessionLocks locks = TransactionSync.of(session).locks();
        List<Object> spellings = spellings(parts);
        if (spellings.isEmpty()) {
            locks.lockAll(handle, ClearCause.AMBIGUOUS_ID);
        } else {
            locks.lockPart(handle, ofAllTenants(spellings));
        }
    }

    /** Returns a check that fails if another transaction has locked the entries of a disassembled identifier. */
    public ConflictCheck checkOf(SharedSessionContractImplementor session, Object parts, long since) {
        Object spelling = spellings(parts).stream().findFirst().orElse(parts);
        return new ConflictCheck(handle, context.keys().ofParts(spelling, role, session.getTenantIdentifier()), since);
    }

    /** Hibernate evicts single natural ids only for a delete, which also locks them. */
    void evict(RegionKey key) {
        if (hasMarkers) {
            handle.region()
                    .invalidate(handle.marker()); // a session may still hold a row from before the outside change
        }
        List<Object> spellings = spellings(key.parts());
        if (role.kind() == Role.Kind.NATURAL_ID) {
            handle.region().invalidate(key.bytes());
        } else if (spellings.isEmpty()) {
            context.store().evict(handle, RoleLock.ALL, ClearCause.AMBIGUOUS_ID);
        } else if (!hasTenants && equality().collation() != Collation.LOOSE) {
            handle.region().invalidate(key.bytes());
            spellings.stream()
                    .filter(each -> !Objects.deepEquals(each, key.parts()))
                    .forEach(each -> handle.region().invalidate(context.keys().ofParts(each, role, null)));
        } else {
            context.store().evict(handle, ofAllTenants(spellings), ClearCause.EVICTION);
        }
    }

    private List<Bytes> keysOf(SharedSessionContractImplementor session, List<Object> spellings) {
        List<Bytes> keys = new ArrayList<>(spellings.size());
        spellings.forEach(each -> keys.add(context.keys().ofParts(each, role, session.getTenantIdentifier())));
        return keys;
    }

    private RoleLock ofAllTenants(List<Object> spellings) {
        return RoleLock.ofIds(spellings.stream().map(context.keys()::suffix).toList());
    }

    /** Includes the given form, under which a store of release 0.4.0 may hold the row. */
    private List<Object> spellings(Object parts) {
        if (hasEqualForms(parts)) {
            return List.of();
        }
        KeyEquality equality = equality();
        if (equality.collation() == Collation.EXACT) {
            return List.of(parts);
        }
        List<Object> forms = IdSpellings.of(parts, equality);
        return forms.isEmpty() || forms.stream().anyMatch(form -> Objects.deepEquals(form, parts))
                ? forms
                : Stream.concat(forms.stream(), Stream.of(parts)).toList();
    }

    /** Returns whether a part is of an application's class whose {@code equals} converts a field, so that equal ids have different keys. */
    private static boolean hasEqualForms(Object parts) {
        KeyConversion conversion = KeyMarshaller.findConversion(parts);
        return conversion != null && conversion.field() != null;
    }

    private KeyEquality equality() {
        RoleTraits traits = context.database().roles();
        KnownEquality known = equality;
        if (known == null || !known.traits.equals(traits)) {
            known = new KnownEquality(traits, traits.keyEquality(role));
            equality = known;
        }
        return known.value;
    }

    private boolean isShared(SharedSessionContractImplementor session) {
        return ((session.getTenantIdentifierValue() != null || hasTenants)
                        && !context.database().roles().isPerTenant(role))
                || TransactionSync.of(session).isRootTenant();
    }
}
