package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives puts the TTL of a creation or of an update, without a condition that could fail for a part of a batch. Thread-safe; blocks.
 *
 * <p>A custom policy is asked only for the case that a read predicts, as the TCK requires. If an entry appears or disappears before the
 * write, its TTL is corrected afterwards.
 */
final class PolicyPuts {
    /** After this many lost races, a correction locks its key. */
    private static final int OPTIMISTIC_ATTEMPTS = 3;

    /** A new entry's provisional deadline, and the TTL that replaces it. */
    private record Provisional(Bytes key, long deadlineMillis, Expiry ttl) {}

    private final CacheClient client;
    private final ExpiryEvaluator expiry;

    PolicyPuts(CacheClient client, ExpiryEvaluator expiry) {
        this.client = client;
        this.expiry = expiry;
    }

    /** Returns a put whose TTL is right whether or not the entry exists; null if there is none. */
    Mutation.@Nullable Put withoutRead(Bytes value) {
        if (!expiry.isEvaluatedLocally()) {
            return new Mutation.Put(value, expiry.forAny());
        }
        ExpiryRule rule = expiry.currentRule();
        return rule != null ? new Mutation.Put(value, rule.onUpdate(), rule.onCreation()) : null;
    }

    /** Passes one write for each value to a single call of {@code batch}, and returns its outcomes. */
    List<Outcome> putAll(Map<Bytes, Bytes> values, Condition when, Function<List<Command.Write>, List<Outcome>> batch) {
        if (values.isEmpty()) {
            return List.of();
        }
        List<Command.Write> writes = new ArrayList<>(values.size());
        Mutation.Put ttls = withoutRead(Bytes.EMPTY);
        if (ttls != null) {
            values.forEach((key, value) ->
                    writes.add(write(key, when, new Mutation.Put(value, ttls.expiry(), ttls.onCreation()))));
            return batch.apply(writes);
        }
        List<@Nullable Entry> seen = client.getAll(List.copyOf(values.keySet()));
        values.forEach((key, value) -> writes.add(write(key, when, predicted(value, seen.get(writes.size()) != null))));
        return CacheClient.uninterruptibly(() -> {
            List<Outcome> outcomes = batch.apply(writes);
            correct(writes, i -> seen.get(i) != null, outcomes);
            return outcomes;
        });
    }

    private Mutation predicted(Bytes value, boolean exists) {
        if (exists) {
            return expectingUpdate(new Mutation.Put(value, expiry.forUpdate()));
        }
        return new Mutation.Put(value, Expiry.UNCHANGED, expiry.forCreation());
    }

    /** Adds a provisional TTL for a creation, which lasts until its correction, and makes no entry eternal if that fails. */
    Mutation expectingUpdate(Mutation.Put update) {
        return expiry.isEvaluatedLocally()
                ? new Mutation.Put(update.value(), update.expiry(), Expiry.after(provisionalMillis()))
                : update;
    }

    private long provisionalMillis() {
        return 2 * client.lockMillis();
    }

    /** Corrects the TTLs of the puts that met another case than expected. {@code existed} takes an index of the lists. */
    void correct(List<Command.Write> writes, IntPredicate existed, List<Outcome> outcomes) {
        List<Command.Write> corrections = new ArrayList<>();
        List<Provisional> created = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            Outcome outcome = outcomes.get(i);
            if (!outcome.held() || outcome.afterVersion() == 0 || outcome.existed() == existed.test(i)) {
                continue;
            }
            Expiry ttl = outcome.existed() ? expiry.forUpdate() : expiry.forCreation();
            Bytes key = writes.get(i).key();
            if (!outcome.existed()) {
                Entry stored = writes.get(i).then().applyTo(null, expiry.rule(), outcome.afterVersion());
                created.add(new Provisional(key, Objects.requireNonNull(stored).expiresAtMillis(), ttl));
            } else if (!ttl.equals(Expiry.UNCHANGED)) {
                corrections.add(touch(key, outcome.afterVersion(), ttl, 0));
            }
        }
        try {
            var _ = client.writeAll(corrections);
            for (int attempt = 0; attempt < OPTIMISTIC_ATTEMPTS && !created.isEmpty(); attempt++) {
                created = replaceDeadlines(created, 0);
            }
            created.forEach(this::replaceUnderLock);
        } catch (CacheUnavailableException e) {
            throw new CacheOutcomeUnknownException(
                    "the values are stored, but some may have the wrong TTL; remove their keys: " + e.getMessage(), e);
        }
    }

    /**
     * Corrects the entries that still have their provisional deadline: an update may have inherited it, or set its own. Returns those that
     * were written in the meantime.
     */
    private List<Provisional> replaceDeadlines(List<Provisional> created, long lock) {
        List<Bytes> keys = created.stream().map(Provisional::key).toList();
        List<@Nullable Entry> entries = client.getAll(keys, ReadLevel.LINEARIZABLE);
        List<Provisional> due = new ArrayList<>();
        List<Command.Write> touches = new ArrayList<>();
        for (int i = 0; i < created.size(); i++) {
            Provisional each = created.get(i);
            Entry entry = entries.get(i);
            if (entry != null && entry.expiresAtMillis() == each.deadlineMillis) {
                due.add(each);
                touches.add(touch(each.key, entry.version(), each.ttl, lock));
            }
        }
        List<Outcome> outcomes = client.writeAll(touches);
        return IntStream.range(0, due.size())
                .filter(i -> !outcomes.get(i).held())
                .mapToObj(due::get)
                .toList();
    }

    private void replaceUnderLock(Provisional created) {
        long lock = client.lock(created.key).afterVersion();
        try {
            var _ = replaceDeadlines(List.of(created), lock);
        } finally {
            client.unlock(created.key, lock);
        }
    }

    private Command.Write touch(Bytes key, long version, Expiry ttl, long lock) {
        Condition when = new Condition.VersionIs(version);
        return new Command.Write(client.cacheId(), key, when, new Mutation.Touch(ttl), Command.Returning.NOTHING, lock);
    }

    private Command.Write write(Bytes key, Condition when, Mutation then) {
        return new Command.Write(client.cacheId(), key, when, then);
    }
}
