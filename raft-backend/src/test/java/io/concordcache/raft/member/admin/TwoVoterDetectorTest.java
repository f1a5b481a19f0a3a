package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TwoVoterDetectorTest {
    /** Takes the number of voters in each minute, and returns the minutes with a warning. */
    private static List<Integer> warnings(String voters) {
        TwoVoterDetector detector = new TwoVoterDetector();
        return IntStream.range(0, voters.length())
                .filter(minute -> detector.observe(voters.charAt(minute) - '0', TimeUnit.MINUTES.toNanos(minute - 7L)))
                .boxed()
                .toList();
    }

    @Test
    void otherSizesAndRolloutsAreSilent() {
        assertThat(warnings("11111111" + "22223222232222" + "33333333")).isEmpty();
    }

    @Test
    void eachLongPeriodWithTwoVotersWarnsOnce() {
        assertThat(warnings("2222222222" + "3" + "2222222222")).containsExactly(5, 16);
    }
}
