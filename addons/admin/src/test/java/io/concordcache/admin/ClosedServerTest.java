package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store that stays open does not keep a closed admin server in the heap. */
@Timeout(120)
class ClosedServerTest {
    private final Garbage garbage = new Garbage();

    @Test
    void aClosedServerIsCollected() throws IOException {
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            useAndClose(store);
            garbage.assertCollected();
        }
    }

    private void useAndClose(CacheStore store) throws IOException {
        try (AdminServer server = AdminServer.start(store, AdminSettings.of(AdminPortFixture.anyPort(), null, null));
                InputStream metrics = URI.create(
                                garbage.watch("the server", server).url())
                        .resolve("/metrics")
                        .toURL()
                        .openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("concord_");
        }
    }
}
