package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.FlagEvaluationDetails;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;

/** Flags that were on at their last evaluation, and were switched off in different ways before an outage. */
final class OutageScenario {
    private final Client client;
    private final Cache<String, Object> flags;
    private final List<String> changed = new CopyOnWriteArrayList<>();

    OutageScenario(Client client, Cache<String, Object> flags) {
        this.client = client;
        this.flags = flags;
        client.onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
    }

    void switchOffWithoutChecks() {
        switchOff("cleared", flags::clear);
        switchOff("off", () -> flags.put("off", "false"));
        switchOff("removed", () -> flags.remove("removed"));
        switchOff("broken", () -> flags.put("broken", "{"));
    }

    private void switchOff(String flag, Runnable change) {
        flags.put(flag, "true");
        await().until(() -> changed.remove(flag));
        assertThat(client.getBooleanValue(flag, false)).isTrue();
        change.run();
        await().alias("event for " + flag).until(() -> changed.contains(flag));
    }

    void assertStillOff() {
        FlagEvaluationDetails<Boolean> off = client.getBooleanDetails("off", true);
        assertThat(off.getValue()).isFalse();
        assertThat(off.getReason()).isEqualTo("STALE");
        assertThat(client.getBooleanDetails("cleared", false).getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertThat(client.getBooleanDetails("removed", false).getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertThat(client.getBooleanDetails("broken", false).getErrorCode()).isEqualTo(ErrorCode.PARSE_ERROR);
    }
}
