package io.concordcache.benchmarks.helpdesk;

/** A kind of request. */
public enum Action {
    SHOW_CUSTOMER(20),
    SHOW_ORDERS(20),
    SHOW_ORDER(10),
    SHOW_PROJECT(20),
    SHOW_TICKET(15),
    SHOW_ASSIGNED(5),
    SHOW_COUNTS(5),
    SHOW_LATEST(3),
    SHOW_SEARCH(2),
    /** A customer's orders below a random price, so that its query does not recur. */
    SHOW_UNIQUE(0),
    LOG_IN(30),
    ADD_ORDER(20),
    ADD_TICKET(10),
    ADD_REMARK(20),
    CHANGE_STATUS(10),
    ASSIGN(10),
    COUNT_VIEW(0);

    /** How many of 100 pages, or of 100 writes, are of this kind. */
    public final int weight;

    Action(int weight) {
        this.weight = weight;
    }

    public boolean isPage() {
        return name().startsWith("SHOW_");
    }
}
