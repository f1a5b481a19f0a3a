package io.concordcache.examples.quarkus;

import java.math.BigDecimal;

/** The price of an item. */
public record Quote(String item, BigDecimal price) {}
