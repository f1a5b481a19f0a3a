package io.concordcache.raft.core.value;

/**
 * A standard expiry policy as data (JSR-107 chapter 6: eternal, created, modified, accessed, touched), evaluated by the
 * replicas. No component may be {@link Expiry#BY_RULE}.
 *
 * @param onCreation the TTL of a new entry
 * @param onAccess the TTL after a read
 * @param onUpdate the TTL after an update
 */
public record ExpiryRule(Expiry onCreation, Expiry onAccess, Expiry onUpdate) {
    public static final ExpiryRule ETERNAL = new ExpiryRule(Expiry.ETERNAL, Expiry.UNCHANGED, Expiry.UNCHANGED);

    public ExpiryRule {
        if (onCreation.equals(Expiry.BY_RULE) || onAccess.equals(Expiry.BY_RULE) || onUpdate.equals(Expiry.BY_RULE)) {
            throw new IllegalArgumentException("an expiry rule cannot refer to itself");
        }
    }
}
