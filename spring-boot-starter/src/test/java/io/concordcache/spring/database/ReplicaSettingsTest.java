package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.spring.Boot;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaSettingsTest {
    @ParameterizedTest
    @CsvSource({"5, has no unit", "2d, is out of range", "-PT1S, is out of range", "soon, is not a duration"})
    void anInvalidLagFailsStartup(String lag, String problem) {
        Boot.with()
                .withPropertyValues("concord.replica-lag=" + lag)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage("concord.replica-lag = '%s' %s; use 0s to 1d", lag, problem));
    }
}
