package io.concordcache.benchmarks.application.shop;

/**
 * One transaction for an instance to run.
 *
 * @param id the bundle or product; a list or search is one that shows this product
 */
public record Request(Action action, long id) {
    public String toLine() {
        return action + " " + id;
    }

    static Request of(String line) {
        String[] words = line.split(" ", -1);
        return new Request(Action.valueOf(words[0]), Long.parseLong(words[1]));
    }
}
