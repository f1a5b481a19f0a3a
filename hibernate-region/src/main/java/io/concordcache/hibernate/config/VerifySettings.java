package io.concordcache.hibernate.config;

import io.concordcache.raft.text.Switches;

/**
 * The comparison of hits with the database.
 *
 * @param share the share of hits that read the database instead, from 0 to 1
 * @param isPaced whether every thousandth hit of a role does, but at most one each second, in place of a share; true by default
 * @param onWrongHit what follows a difference, besides its eviction and count
 * @param isSoleWriter whether no other program writes the database, so that hits need no check before they are written back; false by default
 */
public record VerifySettings(double share, boolean isPaced, Reaction onWrongHit, boolean isSoleWriter) {
    /** The values of {@code on-wrong-hit}. */
    public enum Reaction {
        LOG,
        THROW
    }

    /** Requires the percent sign, because 1 could mean one hit in a hundred or all. */
    static double parseShare(String text) {
        String share = text.strip();
        if (Switches.isOff(share)) {
            return 0;
        }
        if (!share.matches("(100(\\.0+)?|\\d?\\d(\\.\\d+)?) ?%")) {
            throw new IllegalArgumentException();
        }
        return Double.parseDouble(share.replace("%", "")) / 100;
    }

    public boolean isEnabled() {
        return isPaced || share > 0;
    }

    /** Returns whether no answer may come from the cache. */
    public boolean isTrial() {
        return share >= 1;
    }

    /** Returns whether this is a trial in which a difference fails the read. */
    public boolean isTestSuite() {
        return isTrial() && onWrongHit == Reaction.THROW;
    }
}
