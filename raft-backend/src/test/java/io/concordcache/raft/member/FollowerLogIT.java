package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.RecordCopier;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class FollowerLogIT {
    private static Object in(Object object, String field) throws ReflectiveOperationException {
        Field found = object.getClass().getDeclaredField(field);
        found.setAccessible(true);
        return found.get(object);
    }

    /** Makes all further writes to this member's log file fail, as on a broken disk. */
    private static void breakFile(MemberStore member) throws ReflectiveOperationException, IOException {
        RaftLog log = ((RaftServer.Division) in(member.current(), "division")).getRaftLog();
        ((Closeable) in(in(log, "files"), "file")).close();
    }

    /** Returns whether the log files in this directory contain these bytes. */
    private static boolean isInLog(Path directory, String text) throws IOException {
        while (true) {
            try (Stream<Path> all = Files.walk(directory)) {
                List<Path> logs = all.filter(
                                path -> path.getFileName().toString().startsWith("log_"))
                        .toList();
                for (Path log : logs) {
                    if (Files.readString(log, StandardCharsets.ISO_8859_1).contains(text)) {
                        return true;
                    }
                }
                return false;
            } catch (NoSuchFileException e) {
                // renamed meanwhile: retry
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) { // the same, as Files.walk reports it
                    throw e;
                }
            }
        }
    }

    /**
     * A follower has an entry in memory that it could not write; it must not acknowledge the entry when it is resent.
     */
    @Test
    void acknowledgedWritesAreInTheFilesOfAMajority() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, settings -> RecordCopier.with(settings, Map.of("readLease", Duration.ZERO)))) {
            String leader = cluster.leader();
            List<String> others =
                    Stream.of("m1", "m2", "m3").filter(id -> !id.equals(leader)).toList();
            long cache = TextCache.create(cluster.store(leader));
            cluster.stop(others.get(0));
            TextCache.put(cluster.store(leader), cache, "k", "the old value");
            breakFile(cluster.store(others.get(1)));
            TextCache.put(cluster.store(leader), cache, "k", "the new value");
            assertThat(isInLog(cluster.directory(others.get(1)), "the new value"))
                    .isTrue();
        }
    }
}
