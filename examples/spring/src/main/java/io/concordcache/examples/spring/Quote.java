package io.concordcache.examples.spring;

import java.math.BigDecimal;

/** The price of an item. */
record Quote(String item, BigDecimal price) {}
