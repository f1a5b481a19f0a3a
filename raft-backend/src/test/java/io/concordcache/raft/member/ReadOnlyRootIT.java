package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the default single node in a mount namespace that resembles a container with a read-only root. */
@Tag("system")
@Timeout(120)
class ReadOnlyRootIT {
    /** The flag {@code bind} confines a remount to the namespace. */
    private static final String CONTAINER = """
            mount -t tmpfs -o "$0" shm /dev/shm
            eval "$1"
            shift
            mount --rbind /tmp /tmp
            mount -o remount,bind,ro /tmp
            mount -o remount,bind,ro /
            exec "$@"
            """;

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
                long cache = TextCache.create(store);
                String large = "x".repeat(500_000);
                for (int i = 0; i < 200; i++) { // more than fits in shared memory
                    TextCache.put(store, cache, "k0", large);
                }
                TextCache.fill(store, cache, 10);
                TextCache.assertFilled(store, 10);
                ByteArrayOutputStream backup = new ByteArrayOutputStream();
                store.copyTo(backup);
                assertThat(backup.size()).isPositive();
            }
            System.out.println("served");
        }
    }

    private static String runWithSharedMemory(String mountOptions) {
        return runWithSharedMemory(mountOptions, "");
    }

    private static String runWithSharedMemory(String mountOptions, String preparation) {
        List<String> command = new ArrayList<>(List.of(
                "unshare", "--mount", "--propagation", "private", "sh", "-ec", CONTAINER, mountOptions, preparation));
        command.addAll(Jvm.command("-cp", System.getProperty("java.class.path"), Application.class.getName()));
        return Commands.run(command);
    }

    @Test
    void theDefaultSharedMemoryOfAContainerSuffices() {
        assertThat(runWithSharedMemory("size=64m")).contains("served").doesNotContain("WARN");
    }

    @Test
    void aLeftoverThatHasFilledSharedMemoryIsRemoved() {
        String fillAllBlocksAndInodes = """
                leftover=/dev/shm/concord-memory-1234567890123456789
                mkdir $leftover
                touch $leftover/concord.lock $leftover/${leftover##*/}.temporary
                cat /dev/zero >$leftover/snapshot 2>/dev/null || true
                for i in $(seq 100); do touch $leftover/log_$i 2>/dev/null || true; done
                """;

        assertThat(runWithSharedMemory("size=64m,nr_inodes=100", fillAllBlocksAndInodes))
                .contains("served");
    }

    @Test
    void withoutAnyWritableDirectoryTheFailureNamesTheRemedy() {
        assertThatThrownBy(() -> runWithSharedMemory("ro")).hasMessageContaining("mount a writable volume");
    }
}
