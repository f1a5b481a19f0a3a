package io.concordcache.transactions.differential;

import java.io.Serializable;

/** The first {@linkplain ResultVersion version} of the result class. */
public record Row1(Object key, long revision) implements Serializable {}
