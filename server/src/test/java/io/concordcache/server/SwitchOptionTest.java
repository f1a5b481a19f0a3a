package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchOptionTest {
    @ParameterizedTest
    @CsvSource({"--join, true", "--join=Yes, true", "--join=off, false", "--join=false, false"})
    void anOptionHasTheSyntaxOfItsSetting(String option, boolean expected) {
        Boolean parsed = Main.commandLine()
                .parseArgs("server", option)
                .subcommand()
                .matchedOption("--join")
                .getValue();
        assertThat(parsed).isEqualTo(expected);
    }
}
