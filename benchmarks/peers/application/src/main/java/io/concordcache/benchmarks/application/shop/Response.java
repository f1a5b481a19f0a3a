package io.concordcache.benchmarks.application.shop;

import java.util.List;

/**
 * What an instance measured for a request.
 *
 * @param statements the SQL statements, except for those of a stateless session
 * @param waits how often the thread waited for another thread; reading from the database does not count
 * @param values the prices and stocks that a read showed or a write replaced, each with its row. A row never has the same value twice
 */
public record Response(boolean failed, long nanos, int statements, long waits, List<String> values) {
    public static final Response FAILED = new Response(true, 0, 0, 0, List.of());

    String toLine() {
        return (failed + " " + nanos + " " + statements + " " + waits + " " + String.join(" ", values)).strip();
    }

    public static Response of(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return new Response(
                Boolean.parseBoolean(words.get(0)),
                Long.parseLong(words.get(1)),
                Integer.parseInt(words.get(2)),
                Long.parseLong(words.get(3)),
                words.subList(4, words.size()));
    }
}
