package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ratis closes the server of a removed leader by itself, and waits for its updater to process the rest of the log. */
@Tag("slow")
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends SIGTERM")
class RemovedMemberIT extends FilesFixture {
    /** What happens while the closing server waits for its updater. */
    enum Race {
        /** The member detects its removal, and releases its state. */
        RETIREMENT,
        /** The updater fails. */
        FAILURE
    }

    /** A sole server that adds a member and removes itself, while a slow disk delays Ratis' updater. */
    static final class Server {
        public static void main(String[] args) throws IOException, InterruptedException {
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
            });
            Race race = Race.valueOf(args[0]);
            Member self = Member.parse(args[1]);
            MemberStore store = MemberStore.start(MemberSettings.member(
                    Durability.DISK, Path.of(args[3]), new ClusterSettings(self, List.of(self), false)));
            Runtime.getRuntime().addShutdownHook(new Thread(store::close));
            MemberComponents components = store.components();
            RatisMember server = components.replica.member();
            long cache = TextCache.create(store);

            CompletableFuture<Void> disk = new CompletableFuture<>();
            CompletableFuture<Thread> updater = new CompletableFuture<>();
            DurableFiles.observe(path -> {
                if (Thread.currentThread().getName().contains("StateMachineUpdater")
                        && updater.complete(Thread.currentThread())) {
                    synchronized (components.directory) { // also delays the restart of the closed server
                        disk.join();
                    }
                }
            });
            store.admin().addMember(Member.parse(args[2]));
            Thread delayed = updater.join();
            long committed = server.commitIndex();
            var _ = LocalCluster.inBackground(() -> {
                TextCache.put(store, cache, "k", "v");
                return true;
            });
            await().atMost(PATIENCE).until(() -> server.commitIndex() > committed);
            synchronized (server) { // lets Ratis close the server before the member does
                System.out.println("added");
                await().atMost(PATIENCE).until(Server::isWaitingForTheUpdater);
            }
            if (race == Race.RETIREMENT) {
                await().atMost(PATIENCE).until(() -> components.replica.state().isReleased());
                disk.complete(null);
            } else {
                disk.completeExceptionally(new IllegalStateException("the disk has failed"));
            }
            delayed.join(5_000); // the JDK stops logging at SIGTERM
            System.out.println("removed");
            var _ = System.in.read();
        }

        private static boolean isWaitingForTheUpdater() {
            return Thread.getAllStackTraces().values().stream()
                    .anyMatch(stack -> Arrays.toString(stack).matches(".*Thread\\.join.*stopAndJoin.*"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRemovedMemberExitsPromptlyOnSigterm(Race race) throws Exception {
        List<Member> members = LocalCluster.freeMembers(2);
        Path log = temporary.resolve("log");
        List<String> command = Jvm.command("-Xmx256m", "-cp", System.getProperty("java.class.path"));
        Stream.of(Server.class.getName(), race, members.get(0), members.get(1), temporary.resolve("m1"))
                .forEach(word -> command.add(word.toString()));
        Process process =
                new ProcessBuilder(command).redirectError(log.toFile()).start();
        try (MemberStore second = MemberStore.start(MemberSettings.member(
                Durability.DISK, temporary.resolve("m2"), new ClusterSettings(members.get(1), members, true)))) {
            assertThat(process.inputReader().readLine())
                    .as(Files.readString(log))
                    .isEqualTo("added");
            second.admin().removeMember("m1");
            assertThat(process.inputReader().readLine())
                    .as(Files.readString(log))
                    .isEqualTo("removed");

            process.toHandle().destroy();

            assertThat(process.waitFor(20, TimeUnit.SECONDS))
                    .as(Files.readString(log))
                    .isTrue();
            assertThat(Files.readString(log)).doesNotContain("the state was released", "still closing");
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
