package io.concordcache.transactions.differential;

import java.io.Serializable;

/** The second {@linkplain ResultVersion version} of the result class, which has gained a component. */
public record Row2(Object key, long revision, String note) implements Serializable {}
