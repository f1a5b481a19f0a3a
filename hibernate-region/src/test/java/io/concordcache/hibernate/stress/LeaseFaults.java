package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.hibernate.stress.StressCluster.Fault;
import io.concordcache.hibernate.stress.Workload.Pace;
import java.time.Duration;
import java.util.Map;
import java.util.Random;

/**
 * The faults of the workloads with the outbox lease. Each method fails unless its fault has taken effect, and unless every
 * running application has hits and commits again afterwards.
 */
final class LeaseFaults {
    private static final int OUTBOX_COMMITS = 5;
    private static final int LEASE_MILLIS = 1_000;

    private final StressCluster cluster;
    private final Random random;
    private final long startNanos = System.nanoTime();

    LeaseFaults(StressCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** The applications write at their full rate until they have recovered. */
    void hangServersUnderContinuousWrites() throws Exception {
        setPace(Pace.ENDLESS_BURST);
        for (int server : cluster.servers()) {
            cluster.begin(Fault.STOP, server);
        }
        cluster.applications().forEach(this::awaitOutboxCommits);
        for (int server : cluster.servers()) {
            cluster.end(Fault.STOP, server);
        }
        awaitRecovery("hanging servers");
        setPace(Pace.NORMAL);
    }

    /** The only server is killed under continuous writes, and stays down until each application has committed without it. */
    void killServer() throws Exception {
        killServerUnderWrites();
        cluster.applications().forEach(this::awaitOutboxCommits);
        restartServer("killing the server");
    }

    /** The only server returns as soon as it can, so the applications may notice no outage. */
    void killAndRestartServerAtOnce() throws Exception {
        killServerUnderWrites();
        restartServer("restarting the server at once");
    }

    /** The only server and an application are killed together. The application restarts first, and commits without the server. */
    void killServerAnd(int writer) throws Exception {
        killServerUnderWrites();
        cluster.begin(Fault.KILL, writer);
        cluster.end(Fault.KILL, writer);
        setPace(Pace.NORMAL);
        cluster.restart(writer);
        awaitOutboxCommits(writer);
        restartServer("killing the server and " + writer);
    }

    private void killServerUnderWrites() throws Exception {
        setPace(Pace.ENDLESS_BURST);
        cluster.runFor(random.nextInt(LEASE_MILLIS), Map.of());
        cluster.begin(Fault.KILL, cluster.servers().get(0));
        cluster.end(Fault.KILL, cluster.servers().get(0));
    }

    private void restartServer(String fault) throws Exception {
        cluster.restart(cluster.servers().get(0));
        setPace(Pace.NORMAL);
        awaitRecovery(fault);
    }

    /** A leader that hangs is replaced later than one that is killed. */
    void hangLeader() throws Exception {
        int leader = cluster.leader();
        cluster.begin(Fault.STOP, leader);
        await("a failover").atMost(Duration.ofMinutes(2)).until(() -> cluster.leader() != leader);
        cluster.end(Fault.STOP, leader);
        awaitRecovery("the failover from " + leader);
    }

    /** The other application still reaches the store, and renews its lease between the writer's commits. */
    void cutOff(int writer) throws Exception {
        cut(writer);
        awaitOutboxCommits(writer);
        heal(writer);
        awaitRecovery("cutting off " + writer);
    }

    /** The survivor must recover by itself; the writer stays down. */
    void killAfter(OutboxStep step, int writer) throws Exception {
        hold(step, writer);
        cluster.begin(Fault.KILL, writer);
        cluster.end(Fault.KILL, writer);
        heal(writer);
        cluster.applications().stream().filter(each -> each != writer).forEach(survivor -> {
            cluster.ask(survivor, "report");
            cluster.ask(survivor, "await " + Kind.COMMITTED);
            cluster.ask(survivor, "report");
        });
        System.out.println("the survivor has hits after killing " + writer + " at " + step);
    }

    void restart(int writer) throws Exception {
        setPace(Pace.SLOW);
        cluster.restart(writer);
        setPace(Pace.NORMAL);
        awaitRecovery("restarting " + writer);
    }

    /** Cuts the writer off until a renewal by the other application has aborted one of its transactions. */
    void abortSnapshot(int writer) throws Exception {
        cut(writer);
        cluster.ask(writer, "await " + Kind.SNAPSHOT_ABORT);
        heal(writer);
        awaitRecovery("an aborted snapshot");
    }

    /** The pause outlasts both the lease and the outage. */
    void pauseAfter(OutboxStep step, int writer) throws Exception {
        hold(step, writer);
        cluster.begin(Fault.STOP, writer);
        heal(writer);
        cluster.runFor(LEASE_MILLIS + random.nextInt(LEASE_MILLIS), Map.of());
        cluster.end(Fault.STOP, writer);
        cluster.send(writer, "release");
        awaitRecovery("pausing " + writer + " at " + step);
    }

    private void hold(OutboxStep step, int writer) throws Exception {
        cut(writer);
        assertThat(cluster.ask(writer, "hold " + step)).isEqualTo("up " + step);
    }

    private void cut(int writer) throws Exception {
        cluster.begin(Fault.CUT, writer);
        cluster.send(writer, "pace " + Pace.ENDLESS_BURST);
    }

    private void heal(int writer) throws Exception {
        cluster.end(Fault.CUT, writer);
        setPace(Pace.NORMAL);
    }

    private void setPace(Pace pace) {
        cluster.applications().forEach(each -> cluster.send(each, "pace " + pace));
    }

    private void awaitOutboxCommits(int writer) {
        for (int i = 0; i < OUTBOX_COMMITS; i++) {
            cluster.ask(writer, "await " + Kind.OUTBOX_COMMIT);
        }
    }

    void awaitRecovery(String fault) {
        cluster.awaitHits();
        cluster.applications().forEach(each -> cluster.ask(each, "await " + Kind.COMMITTED));
        StressCluster.Usage usage = cluster.awaitHits();
        System.out.printf(
                "%d s: hits after %s; %s%n",
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), fault, usage);
    }
}
