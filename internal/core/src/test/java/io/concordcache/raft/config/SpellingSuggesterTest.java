package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingSuggesterTest {
    @ParameterizedTest
    @CsvSource({"abc,abc,0", "abc,ab,1", "abc,abxc,1", "abc,axc,1", "abc,acb,1", "'',abc,3", "kitten,sitting,3"})
    void countsEdits(String a, String b, int expected) {
        assertThat(SpellingSuggester.distance(a, b)).isEqualTo(expected);
    }

    @Property
    void distanceIsSymmetricAndBounded(
            @ForAll @AlphaChars @StringLength(max = 12) String a,
            @ForAll @AlphaChars @StringLength(max = 12) String b) {
        int distance = SpellingSuggester.distance(a, b);
        assertThat(distance)
                .isEqualTo(SpellingSuggester.distance(b, a))
                .isBetween(Math.abs(a.length() - b.length()), Math.max(a.length(), b.length()));
        assertThat(distance == 0).isEqualTo(a.equals(b));
    }

    @Test
    void suggestsOnlyCloseMatches() {
        List<String> known = List.of("operation-timeout", "durability", "directory");
        assertThat(SpellingSuggester.suggest("operation-timout", known)).contains("operation-timeout");
        assertThat(SpellingSuggester.suggest("timeout", known)).contains("operation-timeout");
        assertThat(SpellingSuggester.suggest("direcotry", known)).contains("directory");
        assertThat(SpellingSuggester.suggest("concord.durability", known)).contains("durability");
        assertThat(SpellingSuggester.suggest("banana", known)).isEmpty();
        assertThat(SpellingSuggester.suggest("x", known)).isEmpty();
    }
}
