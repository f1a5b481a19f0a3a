package io.concordcache.benchmarks.helpdesk;

/**
 * One transaction of the helpdesk. Its action uses only some of the ids.
 *
 * @param choice a non-negative number that selects a status, a search term or a new value
 */
public record Request(Action action, long customer, long order, long project, long ticket, long agent, int choice) {
    /** The rows that a list shows. */
    public static final int PAGE_SIZE = 20;

    public String email() {
        return InitialData.email(customer);
    }

    public Ticket.Status status() {
        return Ticket.Status.of(choice);
    }

    public String title() {
        return InitialData.title(choice);
    }

    /** Returns a pattern for {@code like} that matches the titles on one topic. */
    public String pattern() {
        return "%" + InitialData.topic(choice) + "%";
    }
}
