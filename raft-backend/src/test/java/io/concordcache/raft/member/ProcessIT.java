package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests with real processes what happens to a member when its process exits or is killed. */
@Tag("slow")
class ProcessIT {
    /**
     * Writes 0, 1, 2 … each under its own key, and prints each number once it is acknowledged; never exits by itself.
     */
    static final class Writer {
        public static void main(String[] args) {
            MemberStore store = MemberStore.start(DurableSettings.of(Durability.valueOf(args[0]), Path.of(args[1])));
            long cacheId = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                    .afterVersion();
            for (int i = 0; ; i++) {
                store.execute(new Command.Write(
                        cacheId, number(i), Condition.ANY, new Mutation.Put(number(i), Expiry.ETERNAL)));
                System.out.println(i);
            }
        }
    }

    /** Starts a memory store, writes, and returns from main without closing it. */
    static final class UnclosedStoreMain {
        public static void main(String[] args) {
            MemberStore store = MemberStore.start(MemberSettings.memory());
            var _ = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")));
            System.out.println(store.components().directory.path());
        }
    }

    /** Starts a memory store, prints its directory, and waits to be killed. */
    static final class Waiter {
        public static void main(String[] args) throws IOException {
            System.out.println(MemberStore.start(MemberSettings.memory())
                    .components()
                    .directory
                    .path());
            var _ = System.in.read();
        }
    }

    @TempDir
    Path temporary;

    private static Bytes number(int i) {
        return Bytes.wrap(ByteBuffer.allocate(4).putInt(i).array());
    }

    private Process start(Class<?> main, String... arguments) throws IOException {
        List<String> command = Jvm.command("-Xmx256m", "-cp", System.getProperty("java.class.path"), main.getName());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(temporary.resolve(main.getSimpleName() + ".err").toFile())
                .start();
    }

    private static void end(Process process) throws InterruptedException {
        var _ = process.toHandle().destroyForcibly(); // leaves its output readable
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK", "FSYNC"})
    void nothingAcknowledgedIsLostWhenTheProcessIsKilled(Durability durability) throws Exception {
        Path directory = temporary.resolve("data");
        Process writer = start(Writer.class, durability.name(), directory.toString());
        int acknowledged = -1;
        try (BufferedReader says = writer.inputReader()) {
            while (acknowledged < 500) {
                acknowledged = Integer.parseInt(Objects.requireNonNull(says.readLine(), "the writer ended early"));
            }
            end(writer);
            for (String line = says.readLine(); line != null; line = says.readLine()) {
                acknowledged = Integer.parseInt(line);
            }
        } finally {
            end(writer);
        }

        try (MemberStore store = MemberStore.start(DurableSettings.of(durability, directory))) {
            long cacheId = Objects.requireNonNull(store.cache("c")).id();
            for (int i = 0; i <= acknowledged; i++) {
                assertThat(Objects.requireNonNull(store.get(cacheId, number(i), ReadLevel.LINEARIZABLE), "lost")
                                .value())
                        .isEqualTo(number(i));
            }
        }
    }

    @Test
    @DisplayName("a directory in use by another process")
    void aDirectoryInUseByAnotherProcessIsRefused() throws Exception {
        Path directory = temporary.resolve("data");
        Process writer = start(Writer.class, "DISK", directory.toString());
        try (BufferedReader says = writer.inputReader()) {
            assertThat(says.readLine()).isEqualTo("0");
            MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
            assertThatThrownBy(() -> MemberStore.start(settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("process " + writer.pid());
            assertThat(says.readLine()).isNotNull();
        } finally {
            end(writer);
        }
    }

    /** Opening and closing a lock file releases the process's lock on it (POSIX). */
    @Test
    void aDirectoryStaysInUseWhenItsProcessTriesItAgain() throws Exception {
        Path directory = temporary.resolve("data");
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        try (MemberStore store = MemberStore.start(settings)) {
            assertThatThrownBy(() -> MemberStore.start(settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("process " + ProcessHandle.current().pid());
            Process writer = start(Writer.class, "DISK", directory.toString());
            try (BufferedReader says = writer.inputReader()) {
                assertThat(says.readLine()).isNull(); // it was refused
            } finally {
                end(writer);
            }
            assertThat(store.caches()).isEmpty();
        }
    }

    @Test
    void temporaryDirectoriesOfTwoStoresOutliveTheStartOfAnotherProcess() throws Exception {
        try (MemberStore first = MemberStore.start(MemberSettings.memory());
                MemberStore second = MemberStore.start(MemberSettings.memory())) {
            Process waiter = start(Waiter.class);
            try (BufferedReader says = waiter.inputReader()) {
                assertThat(Path.of(Objects.requireNonNull(says.readLine()))).exists();
                assertThat(first.components().directory.path()).exists();
                assertThat(second.components().directory.path()).exists();
            } finally {
                end(waiter);
            }
        }
    }

    @Test
    void aProgramThatForgetsToCloseExitsAndLeavesNothing() throws Exception {
        Process forgetful = start(UnclosedStoreMain.class);
        try (BufferedReader says = forgetful.inputReader()) {
            Path directory = Path.of(Objects.requireNonNull(says.readLine()));
            assertThat(forgetful.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(forgetful.exitValue()).isZero();
            assertThat(directory).doesNotExist();
        } finally {
            end(forgetful);
        }
    }

    @Test
    void leftoversOfAKilledProcessAreRemovedByTheNext() throws Exception {
        Process waiter = start(Waiter.class);
        Path directory;
        try (BufferedReader says = waiter.inputReader()) {
            directory = Path.of(Objects.requireNonNull(says.readLine()));
        } finally {
            end(waiter);
        }
        assertThat(Files.isDirectory(directory)).isTrue();
        MemberStore.start(MemberSettings.memory()).close();
        assertThat(directory).doesNotExist();
    }
}
