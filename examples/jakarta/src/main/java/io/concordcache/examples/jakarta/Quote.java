package io.concordcache.examples.jakarta;

import java.math.BigDecimal;

/** The price of an item. */
public record Quote(String item, BigDecimal price) {}
