package io.concordcache.benchmarks.application.shop;

/** A page of the shop, or a transaction on the 100 parts of a bundle. */
public enum Action {
    LIST,
    DETAIL,
    SEARCH,
    CHECKOUT,
    CHANGE_PRICE,
    READ_BUNDLE,
    FIND_PARTS,
    QUERY_PARTS,
    INSERT_PARTS;

    public boolean writes() {
        return this == CHECKOUT || this == CHANGE_PRICE || this == INSERT_PARTS;
    }
}
