package io.concordcache.raft.store.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusedLoadMonitorTest {
    private final List<String> warnings = new ArrayList<>();
    private final RefusedLoadMonitor monitor = new RefusedLoadMonitor("Cache 'c'", "the-setting", warnings::add);
    private long now = 1_000_000;

    private void eachSecond(int seconds, Runnable loads) {
        for (int i = 0; i < seconds; i++) {
            now += 1000;
            loads.run();
        }
    }

    private void refuse(long lagMillis) {
        monitor.onRefused(now - lagMillis, lagMillis, now);
    }

    @Test
    void lastingRefusalsAreReportedOnce() {
        eachSecond(1000, () -> refuse(60_000));
        assertThat(warnings).singleElement().asString().contains("Cache 'c'", "30 of the last 30", "the-setting");
    }

    @Test
    void anOldTransactionIsNotBlamedOnAReplica() {
        long began = now;
        eachSecond(200, () -> monitor.onRefused(began, 0, now));
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("transactions", "time-to-live")
                .doesNotContain("replica");
    }

    @Test
    void loadsThatOutliveTheirTtlAreReported() {
        eachSecond(200, () -> monitor.onOutlived(now));
        assertThat(warnings).singleElement().asString().contains("quarter of the TTL");
    }

    @Test
    void burstsRacesAndRareRefusalsAreNotReported() {
        for (int clear = 0; clear < 5; clear++) {
            eachSecond(300, () -> refuse(300_000));
            now += 60_000;
        }
        eachSecond(1000, () -> {
            refuse(60_000);
            monitor.onStored();
        });
        eachSecond(1000, () -> refuse(0));
        eachSecond(1000, () -> {
            now += 10_000;
            refuse(60_000);
        });
        assertThat(warnings).isEmpty();
    }
}
