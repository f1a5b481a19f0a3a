package io.concordcache.raft.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogEscaperTest {
    private static final Set<Byte> INVISIBLE = Set.of(
            Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR,
            Character.SURROGATE);

    @Test
    void anInvisibleCharacterIsShownAsItsWholeCodePoint() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                        .filter(c -> INVISIBLE.contains((byte) Character.getType(c))))
                .contains(0xE0001)
                .allMatch(c -> LogEscaper.escape(Character.toString(c)).equals(String.format("\\u%04X", c)));
    }
}
