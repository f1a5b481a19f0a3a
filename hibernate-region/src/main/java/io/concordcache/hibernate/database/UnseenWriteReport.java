package io.concordcache.hibernate.database;

import java.util.Set;

/** Has nothing left to report, because {@link InputAnalysis} follows the views. */
public final class UnseenWriteReport {
    public void onCachedQuery(Set<String> spaces) {}
}
