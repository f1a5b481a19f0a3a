package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.log.Log;
import java.util.Set;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What an {@link ExpiryPolicy} says (JSR-107 chapter 6). The standard ones are data, evaluated where the entry lives;
 * any other is asked here, exactly the callback that applies.
 *
 * <p>A policy that throws: a new entry does not expire, an existing one keeps its deadline, as in the reference
 * implementation.
 */
public final class ExpiryDecisions {
    private static final Logger LOG = Log.of(ExpiryDecisions.class);
    private static final Set<Class<?>> STANDARD = Set.of(
            EternalExpiryPolicy.class,
            CreatedExpiryPolicy.class,
            ModifiedExpiryPolicy.class,
            AccessedExpiryPolicy.class,
            TouchedExpiryPolicy.class);

    private final UserObject<ExpiryPolicy> policy;
    private final boolean standard;
    private final ExpiryRule rule;
    private final boolean accessCounts;
    /** In place of the policy, since the cache was defined anew: replicas know its first definition only. */
    private volatile @Nullable ExpiryRule amended;

    private ExpiryDecisions(UserObject<ExpiryPolicy> policy, boolean standard, ExpiryRule rule) {
        this.policy = policy;
        this.standard = standard;
        this.rule = rule;
        this.accessCounts = !standard || !rule.onAccess().equals(Expiry.UNCHANGED);
    }

    /** A policy as it was configured. */
    public static ExpiryDecisions of(UserObject<ExpiryPolicy> configured) {
        ExpiryPolicy policy = configured.object();
        return STANDARD.contains(policy.getClass())
                ? new ExpiryDecisions(
                        configured,
                        true,
                        new ExpiryRule(
                                expiry(policy.getExpiryForCreation()),
                                expiry(policy.getExpiryForAccess()),
                                expiry(policy.getExpiryForUpdate())))
                : new ExpiryDecisions(configured, false, ExpiryRule.ETERNAL);
    }

    /** A policy that is data, as the store has it, and how it is shown. */
    public static ExpiryDecisions of(ExpiryRule rule, ExpiryPolicy shown) {
        return new ExpiryDecisions(new UserObject<>(shown), true, rule);
    }

    /** The policy as data; eternal for one that is asked each time. */
    public ExpiryRule rule() {
        return rule;
    }

    /** Whether it is a policy of the standard. */
    public boolean isStandard() {
        return standard;
    }

    /** From now on entries live as this rule says, whatever the policy; null for the policy again. */
    public void follow(@Nullable ExpiryRule now) {
        amended = now;
    }

    /** Whether it has to be known for each write if there is a value, and what the policy says then. */
    public boolean isAsked() {
        ExpiryRule now = amended;
        return now == null ? !standard : !now.onUpdate().equals(now.onCreation()) && !now.equals(ExpiryRule.ETERNAL);
    }

    /** For a write that does not know if there is a value; only if the policy is not {@link #isAsked asked}. */
    Expiry forAny() {
        ExpiryRule now = amended;
        return now == null ? Expiry.BY_RULE : now.onUpdate();
    }

    /** The policy itself, to be closed with the cache. */
    public UserObject<ExpiryPolicy> policy() {
        return policy;
    }

    Expiry forCreation() {
        ExpiryRule now = amended;
        if (now != null) {
            return now.onCreation();
        }
        if (standard) {
            return Expiry.BY_RULE;
        }
        try {
            Duration duration = policy.call(ExpiryPolicy::getExpiryForCreation);
            return duration == null ? Expiry.ETERNAL : expiry(duration);
        } catch (Throwable e) {
            LOG.warn("the expiry policy {} failed; the new entry does not expire", policy.object(), Failures.ofUser(e));
            return Expiry.ETERNAL;
        }
    }

    /** A refreshed value lives as long as a new one, also under a policy that ignores updates. */
    Expiry forRefresh() {
        return standard && amended == null ? rule.onCreation() : forCreation();
    }

    Expiry forUpdate() {
        ExpiryRule now = amended;
        if (now != null) {
            return now.onUpdate();
        }
        if (standard) {
            return Expiry.BY_RULE;
        }
        try {
            return expiry(policy.call(ExpiryPolicy::getExpiryForUpdate));
        } catch (Throwable e) {
            LOG.warn("the expiry policy {} failed; the entry keeps its deadline", policy.object(), Failures.ofUser(e));
            return Expiry.UNCHANGED;
        }
    }

    /** For an update by who has read the value before: where an update leaves the deadline, the access counts. */
    Expiry forUpdateAfterAccess() {
        if (standard && amended == null) {
            return rule.onUpdate().equals(Expiry.UNCHANGED) ? rule.onAccess() : Expiry.BY_RULE;
        }
        Expiry update = forUpdate();
        return update.equals(Expiry.UNCHANGED) ? forAccess() : update;
    }

    /** Whether an access may move the deadline of an entry. */
    boolean accessCounts() {
        ExpiryRule now = amended;
        return now == null ? accessCounts : !now.onAccess().equals(Expiry.UNCHANGED);
    }

    Expiry forAccess() {
        ExpiryRule now = amended;
        if (now != null) {
            return now.onAccess();
        }
        if (standard) {
            return rule.onAccess();
        }
        try {
            return expiry(policy.call(ExpiryPolicy::getExpiryForAccess));
        } catch (Throwable e) {
            LOG.warn("the expiry policy {} failed; the entry keeps its deadline", policy.object(), Failures.ofUser(e));
            return Expiry.UNCHANGED;
        }
    }

    private static Expiry expiry(@Nullable Duration duration) {
        if (duration == null) {
            return Expiry.UNCHANGED;
        }
        if (duration.isEternal()) {
            return Expiry.ETERNAL;
        }
        // A time below the clock's resolution is still a time.
        long millis = duration.getTimeUnit().toMillis(duration.getDurationAmount());
        return Expiry.after(duration.isZero() ? 0 : Math.max(1, millis));
    }
}
