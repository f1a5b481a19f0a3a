package io.concordcache.hibernate.access;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.read.CachedRole;
import io.concordcache.hibernate.read.HiddenReferences;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.hibernate.region.RegionWriter;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.transaction.PendingWrites;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Sends the state that a session has loaded for one key. Each method returns whether it was sent, or will be after the commit. */
record LoadWriter(
        BaseRegion region,
        Role role,
        long tag,
        SharedSessionContractImplementor session,
        Bytes key,
        boolean isMinimal) {
    /** Returns false if a load may show the transaction's own changes. The store rejects it if the key is locked later. */
    static boolean isUnchanged(SharedSessionContractImplementor session, RoleHandle role, Bytes key) {
        PendingWrites pending = TransactionSync.of(session).pending();
        return !pending.exist()
                || (session.isTransactionInProgress() && !pending.cover(role, key) && !pending.haveInserts(role));
    }

    /** See {@link RegionWriter#offerLoad}. */
    boolean put(
            Object value,
            long rowVersion,
            Predicate<Object> replaces,
            Function<Outcome, @Nullable CompletableFuture<Void>> followUp) {
        if (isMinimal && region.reader().containsLocally(key, tag)) {
            return false;
        }
        if (region.writer().encoder().skips(key, value)) {
            region.writer().discard(key);
            return false;
        }
        Bytes state = encode(value);
        return state != null
                && !(isMinimal && region.writer().wasSent(key, state, transaction()))
                && offer(state, rowVersion, replaces, followUp);
    }

    /** Replaces the entry, or evicts it if the loaded state is not trusted (null) or cannot be stored now. */
    boolean replace(@Nullable Object value, long rowVersion) {
        Bytes state = value == null
                        || transaction().pending().exist()
                        || region.writer().encoder().skips(key, value)
                ? null
                : encode(value);
        if (state == null
                || transaction().mayReadOwnChanges()
                || region.context().freshness().watches(role)) {
            region.writer().discardRefreshed(key);
        }
        return state != null && send(state, () -> region.writer().refresh(key, state, rowVersion, transaction()));
    }

    private boolean offer(
            Bytes state,
            long rowVersion,
            Predicate<Object> replaces,
            Function<Outcome, @Nullable CompletableFuture<Void>> followUp) {
        boolean isSent =
                send(state, () -> region.writer().offerLoad(key, state, rowVersion, transaction(), replaces, followUp));
        if (isSent) {
            region.limiter().onSent(session, key, state);
        }
        return isSent;
    }

    private boolean send(Bytes state, BooleanSupplier sending) {
        FreshnessGate freshness = region.context().freshness();
        if (freshness.watches(role)) {
            return freshness.allowsLoad(role, key, session) && defer(state, sending);
        }
        return transaction().mayReadOwnChanges() ? defer(state, sending) : sending.getAsBoolean();
    }

    private boolean defer(Bytes state, BooleanSupplier sending) {
        boolean isDeferred = transaction().sendAfterCommit(state, sending);
        if (isDeferred) {
            transaction().reads().recordDeferred(region, key);
        }
        return isDeferred;
    }

    private @Nullable Bytes encode(Object value) {
        if (CacheMapping.access(session.getFactory(), role) instanceof CachedRole cached
                && HiddenReferences.inLoad(cached, session).mayExist(role, value)) {
            region.context()
                    .warnOnce(
                            role,
                            role.name()
                                    + " is read from the database where a missing row may have left a reference null or an element out. To cache it, add a validated foreign key");
            return null;
        }
        return region.writer().encoder().encode(key, tag, value);
    }

    private TransactionSync transaction() {
        return TransactionSync.of(session);
    }
}
