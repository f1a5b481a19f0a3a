package io.concordcache.raft.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownSettingTest {
    private static KnownSetting setting(String key) {
        return Stream.of(KnownSetting.ofNode(), KnownSetting.ofCaches())
                .flatMap(List::stream)
                .collect(Collectors.toMap(KnownSetting::key, Function.identity()))
                .get(key);
    }

    @Test
    void anInvalidValueIsReportedWithTheAllowedValues() {
        assertThat(setting("operation-timeout").problem(" 5s ")).isNull();
        assertThat(setting("read-lease").problem("off")).isNull();
        assertThat(setting("operation-timeout").problem("soon"))
                .startsWith("is not a duration; allowed: 100ms to 1d; write 250ms");
        assertThat(setting("max-entries").problem("0")).startsWith("is too small; allowed: 1 to ");
    }

    @Test
    void defaultsUseConfigurationSyntax() {
        assertThat(setting("snapshot.bytes").defaultValue()).isEqualTo("64MB");
        assertThat(setting("directory").defaultValue()).isEqualTo("none");
        assertThat(setting("statistics").defaultValue()).isNull();
        assertThat(setting("token.value").isSecret()).isTrue();
    }
}
