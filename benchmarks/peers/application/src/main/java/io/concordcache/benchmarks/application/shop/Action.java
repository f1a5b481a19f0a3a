package io.concordcache.benchmarks.application.shop;

/** A page of the shop, a transaction on the 100 parts of a bundle, or a minimal transaction. */
public enum Action {
    LIST,
    DETAIL,
    SEARCH,
    CHECKOUT,
    CHANGE_PRICE,
    READ_BUNDLE,
    FIND_PARTS,
    QUERY_PARTS,
    INSERT_PARTS,
    FIND_VARIANT,
    LOWER_STOCK,
    INSERT_PURCHASE,
    UPDATE_BRANDS,
    UPDATE_VARIANTS;

    boolean isStateless() {
        return this == UPDATE_BRANDS || this == UPDATE_VARIANTS;
    }

    public boolean writes() {
        return switch (this) {
            case CHECKOUT, CHANGE_PRICE, INSERT_PARTS, LOWER_STOCK, INSERT_PURCHASE, UPDATE_BRANDS, UPDATE_VARIANTS ->
                true;
            case LIST, DETAIL, SEARCH, READ_BUNDLE, FIND_PARTS, QUERY_PARTS, FIND_VARIANT -> false;
        };
    }
}
