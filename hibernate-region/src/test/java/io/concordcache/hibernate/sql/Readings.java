package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/** Shows and checks the tokens of a reading. */
final class Readings {
    private Readings() {}

    static List<String> texts(SqlTokens tokens) {
        return IntStream.range(0, tokens.size()).mapToObj(tokens::text).toList();
    }

    /** Asserts that the tokens follow each other in the text, and that each parenthesis and bracket leads to its partner. */
    static void assertWellFormed(SqlTokens tokens, String sql) {
        Deque<Integer> open = new ArrayDeque<>();
        int end = 0;
        for (int i = 0; i < tokens.size(); i++) {
            assertThat(tokens.start(i)).isBetween(end, tokens.end(i) - 1);
            end = tokens.end(i);
            if (tokens.is(i, '(') || tokens.is(i, '[')) {
                open.push(i);
            } else if (tokens.is(i, ')') || tokens.is(i, ']')) {
                assertThat(tokens.skip(open.pop())).isEqualTo(i + 1);
            }
        }
        assertThat(end).isLessThanOrEqualTo(sql.length());
        assertThat(open).isEmpty();
    }
}
