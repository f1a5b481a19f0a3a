package io.concordcache.benchmarks.ordinary;

/** A kind of request. */
enum Action {
    SHOW_CART(8),
    SHOW_PRODUCT(7),
    SHOW_CATEGORY(4),
    SHOW_ACCOUNT(1),
    ADD_LINE(3),
    CHANGE_QUANTITY(4),
    MOVE_LINE(1),
    REMOVE_LINE(2),
    REPLACE_CART(1),
    RENAME_CUSTOMER(1),
    ADD_ADDRESS(1),
    EDIT_ADDRESS(1),
    REMOVE_ADDRESS(1),
    REPLACE_WISH(1),
    CHANGE_PRICE(1),
    CHANGE_CATEGORY(1),
    ADD_REVIEW(1),
    EDIT_REVIEW(1);

    /** How many of 20 pages, or of 20 writes, are of this kind. */
    final int weight;

    Action(int weight) {
        this.weight = weight;
    }

    boolean isPage() {
        return name().startsWith("SHOW_");
    }
}
