package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates an {@link ExpiryPolicy} (JSR-107 chapter 6). Standard policies become rules that the store evaluates; a
 * custom policy is called in this JVM, and only the callback that applies.
 *
 * <p>If a policy throws, a new entry does not expire and an existing one keeps its deadline, as in the reference
 * implementation.
 */
public final class ExpiryEvaluator {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryEvaluator.class);
    private static final Set<Class<?>> STANDARD = Set.of(
            EternalExpiryPolicy.class,
            CreatedExpiryPolicy.class,
            ModifiedExpiryPolicy.class,
            AccessedExpiryPolicy.class,
            TouchedExpiryPolicy.class);

    /** A refusal may be temporary, because an added shard learns of an amendment after the home shard. Longer than the delay of a retry. */
    private static final long FALLBACK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final UserCallback<ExpiryPolicy> policy;
    private final boolean standard;
    private final ExpiryRule rule;
    private final boolean accessCounts;
    /**
     * Overrides the policy after the cache's definition was changed: replicas apply only the rule of the first
     * definition.
     */
    private volatile @Nullable ExpiryRule amended;

    /** Until then, accesses use the replicas' rule. */
    private volatile long fallbackEndNanos = System.nanoTime();

    private ExpiryEvaluator(UserCallback<ExpiryPolicy> policy, boolean standard, ExpiryRule rule) {
        this.policy = policy;
        this.standard = standard;
        this.rule = rule;
        this.accessCounts = !standard || !rule.onAccess().equals(Expiry.UNCHANGED);
    }

    /** Creates an instance for a configured policy. */
    public static ExpiryEvaluator of(UserCallback<ExpiryPolicy> configured) {
        ExpiryPolicy policy = configured.object();
        return STANDARD.contains(policy.getClass())
                ? new ExpiryEvaluator(
                        configured,
                        true,
                        new ExpiryRule(
                                expiry(policy.getExpiryForCreation()),
                                expiry(policy.getExpiryForAccess()),
                                expiry(policy.getExpiryForUpdate())))
                : new ExpiryEvaluator(configured, false, ExpiryRule.ETERNAL);
    }

    /** Creates an instance for a stored rule, which the configuration presents as {@code shown}. */
    public static ExpiryEvaluator of(ExpiryRule rule, ExpiryPolicy shown) {
        return new ExpiryEvaluator(new UserCallback<>(shown), true, rule);
    }

    /** Returns the policy as a rule; eternal for a custom policy. */
    public ExpiryRule rule() {
        return rule;
    }

    /** Returns whether the policy is one of the JSR-107 standard policies. */
    public boolean isStandard() {
        return standard;
    }

    /** Overrides the policy with this rule; null restores the policy. */
    public void overrideWith(@Nullable ExpiryRule now) {
        amended = now;
        fallbackEndNanos = System.nanoTime();
    }

    /**
     * Returns whether the expiry of each write must be computed here, which requires knowing whether the entry exists.
     */
    public boolean isEvaluatedLocally() {
        ExpiryRule now = amended;
        return now == null ? !standard : !now.onUpdate().equals(now.onCreation()) && !now.equals(ExpiryRule.ETERNAL);
    }

    /**
     * Returns the expiry for a write that does not know whether the entry exists. Valid only if {@link #isEvaluatedLocally} is
     * false.
     */
    Expiry forAny() {
        ExpiryRule now = amended;
        return now == null ? Expiry.BY_RULE : now.onUpdate();
    }

    /** Returns the policy, which is closed with the cache. */
    public UserCallback<ExpiryPolicy> policy() {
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
            LOG.warn(
                    "the expiry policy {} failed; the new entry does not expire",
                    policy.object(),
                    ExceptionTranslator.userCause(e));
            return Expiry.ETERNAL;
        }
    }

    /** A refreshed value gets the TTL of a new entry, even under a policy that ignores updates. */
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
            LOG.warn(
                    "the expiry policy {} failed; the entry keeps its deadline",
                    policy.object(),
                    ExceptionTranslator.userCause(e));
            return Expiry.UNCHANGED;
        }
    }

    /**
     * Returns the expiry for an update that read the value first: if updates leave the deadline unchanged, the access
     * expiry applies.
     */
    Expiry forUpdateAfterAccess() {
        if (standard && amended == null) {
            return rule.onUpdate().equals(Expiry.UNCHANGED) ? rule.onAccess() : Expiry.BY_RULE;
        }
        Expiry update = forUpdate();
        return update.equals(Expiry.UNCHANGED) ? forAccess() : update;
    }

    /** Returns whether an access may change the deadline of an entry. */
    boolean expiresOnAccess() {
        ExpiryRule now = amended;
        return now == null ? accessCounts : !now.onAccess().equals(Expiry.UNCHANGED);
    }

    /** Returns the rule in force; null under a custom policy. */
    @Nullable
    ExpiryRule currentRule() {
        ExpiryRule now = amended;
        return now == null && standard ? rule : now;
    }

    /** Returns how a command states a TTL from {@link #forAccess}. {@link Expiry#BY_RULE} needs only read permission. */
    Expiry toSend(Expiry access) {
        return isEvaluatedLocally() || (amended != null && !isFallingBack()) ? access : Expiry.BY_RULE;
    }

    /** Like {@link #toSend}, for an extension. That shortens no TTL, so the replicas' rule is always better than a refusal. */
    Expiry toExtendBy(Expiry access) {
        return amended != null && isFallingBack() ? Expiry.BY_RULE : toSend(access);
    }

    private boolean isFallingBack() {
        return System.nanoTime() - fallbackEndNanos < 0;
    }

    static boolean isForbidden(@Nullable Throwable failure) {
        return failure instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.FORBIDDEN;
    }

    /** Returns whether an access failed because this client may not state an amended TTL; later ones then use the replicas' rule for a while. */
    boolean fallBackToRule(Expiry sent, @Nullable Throwable failure) {
        if (amended == null || sent.equals(Expiry.BY_RULE) || !isForbidden(failure)) {
            return false;
        }
        fallbackEndNanos = System.nanoTime() + FALLBACK_NANOS;
        return true;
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
            LOG.warn(
                    "the expiry policy {} failed; the entry keeps its deadline",
                    policy.object(),
                    ExceptionTranslator.userCause(e));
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
        // Round a positive duration up to at least one millisecond.
        long millis = duration.getTimeUnit().toMillis(duration.getDurationAmount());
        return Expiry.after(duration.isZero() ? 0 : Math.max(1, millis));
    }

    /** Returns the TTL of a new entry; {@link Expiry#NEVER} for none. */
    public long ttlMillis() {
        long millis = forRefresh().millis();
        return millis < 0 ? Expiry.NEVER : millis;
    }
}
