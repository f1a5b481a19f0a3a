package io.concordcache.raft.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.wire.CorruptDataException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class StartupChecksTest {
    private static final Member SELF = Member.parse("a=127.0.0.1:7800");

    private static StartException explain(Throwable cause) {
        Path directory = Path.of("data");
        MemberSettings settings =
                MemberSettings.member(Durability.DISK, directory, new ClusterSettings(SELF, List.of(SELF), false));
        return StartupChecks.startException(settings, directory, new CompletionException(cause));
    }

    @Test
    void onlyCorruptionIsAReasonToGiveUpTheDirectory() {
        assertThat(explain(new BindException("Address already in use")))
                .hasMessageStartingWith("cannot listen on 127.0.0.1:7800")
                .hasMessageNotContaining("directory");
        assertThat(explain(new IOException("Too many open files")))
                .hasMessageContainingAll("Too many open files", "Keep the directory");
        assertThat(explain(new CorruptDataException("its log is missing")))
                .hasMessageContainingAll("If the other members have a leader", "move the directory away");
    }
}
