package io.concordcache.raft.cluster;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Starts members m1, m2 and m3 for each test, each as a process on its own host. Host m4 is spare. */
@Tag("system")
abstract class FaultsFixture {
    static final long OPERATION_TIMEOUT = 2000;

    @TempDir
    Path directory;

    Network network;
    List<Member> members;
    List<String> ids;
    Processes cluster;

    @BeforeEach
    void start(TestInfo test) throws IOException {
        network = new Network(4);
        members = IntStream.rangeClosed(1, 3).mapToObj(network::member).toList();
        ids = members.stream().map(Member::id).toList();
        cluster = new Processes(directory, Processes.logDirectory(test), network, members, OPERATION_TIMEOUT);
        prepare();
        cluster.startAll();
    }

    /** Runs before the members start. */
    void prepare() throws IOException {}

    @AfterEach
    void end() {
        cluster.close();
        network.close();
    }

    /** Prints the median and the maximum of some durations. */
    static void printMillis(String subject, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        int count = sorted.size();
        if (count > 0) {
            long median = (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2;
            System.out.printf(
                    "%s: median %d ms, maximum %d ms, samples %d%n", subject, median, sorted.get(count - 1), count);
        }
    }

    Member member(String id) {
        return members.get(ids.indexOf(id));
    }
}
