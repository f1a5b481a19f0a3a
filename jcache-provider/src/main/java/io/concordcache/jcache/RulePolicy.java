package io.concordcache.jcache;

import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Presents a cache's stored expiry rule as an {@link ExpiryPolicy}, for nodes that open the cache without a
 * configuration. Compared by value, like configurations. Do not rename it: serialized configurations contain its name.
 */
final class RulePolicy implements ExpiryPolicy, Serializable {
    private static final long serialVersionUID = 1;

    private final @Nullable Duration onCreation;
    private final @Nullable Duration onAccess;
    private final @Nullable Duration onUpdate;

    private RulePolicy(ExpiryRule rule) {
        onCreation = duration(rule.onCreation());
        onAccess = duration(rule.onAccess());
        onUpdate = duration(rule.onUpdate());
    }

    /** Returns the equivalent standard policy if there is one, since the cache was most likely configured with it. */
    static ExpiryPolicy of(ExpiryRule rule) {
        RulePolicy shown = new RulePolicy(rule);
        Duration time = shown.onCreation;
        if (time == null) {
            return shown;
        }
        return List.of(
                        new EternalExpiryPolicy(),
                        new CreatedExpiryPolicy(time),
                        new AccessedExpiryPolicy(time),
                        new ModifiedExpiryPolicy(time),
                        new TouchedExpiryPolicy(time))
                .stream()
                .filter(shown::isEquivalentTo)
                .findFirst()
                .orElse(shown);
    }

    private boolean isEquivalentTo(ExpiryPolicy other) {
        return Objects.equals(onCreation, other.getExpiryForCreation())
                && Objects.equals(onAccess, other.getExpiryForAccess())
                && Objects.equals(onUpdate, other.getExpiryForUpdate());
    }

    @Override
    public @Nullable Duration getExpiryForCreation() {
        return onCreation;
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for an unchanged expiry
    public Duration getExpiryForAccess() {
        return onAccess;
    }

    @Override
    @SuppressWarnings("NullAway") // the interface specifies null for an unchanged expiry
    public Duration getExpiryForUpdate() {
        return onUpdate;
    }

    private static @Nullable Duration duration(Expiry expiry) {
        if (expiry.equals(Expiry.UNCHANGED)) {
            return null;
        }
        return expiry.equals(Expiry.ETERNAL) ? Duration.ETERNAL : new Duration(TimeUnit.MILLISECONDS, expiry.millis());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RulePolicy that && isEquivalentTo(that);
    }

    @Override
    public int hashCode() {
        return Objects.hash(onCreation, onAccess, onUpdate);
    }
}
