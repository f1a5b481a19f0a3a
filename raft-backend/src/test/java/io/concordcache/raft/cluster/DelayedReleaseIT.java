package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.DelayingCallProxy.Hold;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower stops gracefully, and the release of its lease reaches the leader only after the follower has restarted. That must not end
 * the leader's wait for the lease of the new process. The members are processes on loopback.
 */
@Timeout(600)
@Tag("slow")
class DelayedReleaseIT {
    private static final String LEADER = "m1";
    private static final String FOLLOWER = "m2";
    private static final String THIRD = "m3";

    /** Two thirds of it must suffice for a write and a read. */
    private static final Duration LEASE = Duration.ofSeconds(3);

    private static final int MAX_STOPS = 5;
    private static final String THIS_RELEASE = System.getProperty("java.class.path");

    private final List<Member> members = LocalCluster.freeMembers(3);

    @TempDir
    private Path directory;

    private DelayingCallProxy toLeader;
    private TcpProxy toFollower;
    private Processes cluster;

    @BeforeEach
    void createCluster(TestInfo test) throws IOException {
        List<Member> listening = LocalCluster.freeMembers(2);
        toLeader = new DelayingCallProxy(members.get(0), listening.get(0));
        toFollower = new TcpProxy(members.get(1).port(), listening.get(1));
        cluster =
                new Processes(directory, Processes.logDirectory(test), null, members, FaultsFixture.OPERATION_TIMEOUT);
        cluster.options(LEADER)
                .properties
                .put(MemberMain.LISTEN_PORT, listening.get(0).port());
        cluster.options(FOLLOWER)
                .properties
                .put(MemberMain.LISTEN_PORT, listening.get(1).port());
        members.forEach(member -> cluster.options(member.id()).properties.put(MemberMain.READ_LEASE, LEASE));
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
        toLeader.close();
        toFollower.close();
    }

    @Test
    void theReleaseOfAnEarlierProcessDoesNotEndTheNewLease() {
        start();

        Hold release = stopFollowerWithLease();
        restart(FOLLOWER);
        cluster.awaitHit(FOLLOWER, "k", "old");

        assertNoStaleReadAfter(release);
        cluster.awaitHit(FOLLOWER, "k", "new");
    }

    /** A leader of 0.7.0 ends whichever lease the sender of a release holds. */
    @Test
    @Tag("long")
    void aRestartIsSafeUnderALeaderOf070() throws IOException {
        startAs070();
        upgrade(FOLLOWER);
        cluster.makeLeader(LEADER);
        offerLease();

        Hold release = stopFollower();
        restart(FOLLOWER);
        offerLease();

        assertNoStaleReadAfter(release);
        assertHitsReturnAfterUpgradeOf(THIRD, LEADER);
    }

    @Test
    @Tag("long")
    void anUpgradeIsSafeUnderALeaderOf070() throws IOException {
        startAs070();

        Hold release = stopFollowerWithLease();
        cluster.options(FOLLOWER).classPath = THIS_RELEASE;
        restart(FOLLOWER);
        offerLease();

        assertNoStaleReadAfter(release);
        assertHitsReturnAfterUpgradeOf(THIRD, LEADER);
    }

    /** The release of 0.7.0 names no grant. */
    @Test
    @Tag("long")
    void theUpgradeOfTheLastMemberOf070IsSafe() throws IOException {
        startAs070();
        upgrade(THIRD);
        upgrade(LEADER);

        Hold release = stopFollowerWithLease();
        cluster.options(FOLLOWER).classPath = THIS_RELEASE;
        restart(FOLLOWER);
        cluster.awaitHit(FOLLOWER, "k", "old");

        assertNoStaleReadAfter(release);
        assertHitsReturnAfterUpgradeOf();
    }

    private void start() {
        cluster.startAll();
        cluster.put(LEADER, "k", "old");
    }

    /** Compiles a driver for that release, whose internal types differ from those that {@link MemberMain} uses. */
    private void startAs070() throws IOException {
        List<String> output =
                Commands.run("../faults/previous", "0.7.0").lines().toList();
        String classPath = Stream.concat(
                        Stream.of(output.get(output.size() - 1) + "/lib/*"),
                        Arrays.stream(THIS_RELEASE.split(File.pathSeparator))
                                .filter(entry -> entry.endsWith("test-classes") || entry.endsWith("-tests.jar")))
                .collect(Collectors.joining(File.pathSeparator));
        Path driver = Files.createDirectory(directory.resolve("driver"));
        Path source =
                Files.copy(Path.of("src/test/resources/older/MemberMain-0.7.0.txt"), driver.resolve("MemberMain.java"));
        Commands.run(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                driver.toString(),
                source.toString());
        members.forEach(member -> cluster.options(member.id()).classPath = driver + File.pathSeparator + classPath);
        start();
    }

    private void upgrade(String id) {
        cluster.node(id).end();
        cluster.options(id).classPath = THIS_RELEASE;
        restart(id);
    }

    private void restart(String id) {
        assertThat(cluster.startAndWait("member", id, members)).isEqualTo("up");
    }

    /** Tries again if there was no release: a busy machine may cause an election, or delay the release until the process has exited. */
    private Hold stopFollowerWithLease() {
        for (int stops = 1; ; stops++) {
            cluster.makeLeader(LEADER);
            cluster.awaitHit(FOLLOWER, "k", "old");
            Hold release = stopFollower();
            if (release.hasRequest()) {
                return release;
            }
            assertThat(stops).as("graceful stops without a release").isLessThan(MAX_STOPS);
            restart(FOLLOWER);
        }
    }

    private Hold stopFollower() {
        Hold release = toLeader.hold(DelayedReleaseIT::isRelease);
        cluster.node(FOLLOWER).end();
        release.stopSelecting();
        return release;
    }

    private static boolean isRelease(Request request) {
        return request instanceof Request.Append append
                && append.entry().commands().stream()
                        .anyMatch(command -> command instanceof ControlCommand.RenewLease lease && lease.millis() == 0);
    }

    private static boolean isFromFollower(Request request) {
        return request instanceof Request.Append append && append.from().equals(FOLLOWER);
    }

    /** Reads on the follower until it has a lease, or evidently takes none. */
    private void offerLease() {
        long end = System.nanoTime() + LEASE.toNanos();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.node(FOLLOWER).ask("leased k").equals("hit old") || System.nanoTime() - end > 0);
    }

    private void assertNoStaleReadAfter(Hold release) {
        toFollower.pause();
        Hold renewals = toLeader.hold(DelayedReleaseIT::isFromFollower); // one would make the leader wait again

        release.lift();
        cluster.put(LEADER, "k", "new");

        assertThat(cluster.node(FOLLOWER).ask("tally k 500"))
                .as("the follower's reads after the write was acknowledged")
                .matches("\\{((failed|new)=\\d+(, )?)+}");
        renewals.lift();
        toFollower.resume();
    }

    private void assertHitsReturnAfterUpgradeOf(String... remaining) {
        Arrays.stream(remaining).forEach(this::upgrade);
        members.forEach(member -> cluster.awaitHit(member.id(), "k", "new"));
    }
}
