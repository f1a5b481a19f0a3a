package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Exchanger;
import org.junit.jupiter.api.Test;

class ResourceUsageTest {
    private static final int ROUNDS = 1000;

    private static ResourceUsage ofThisProcess() throws IOException {
        return ResourceUsage.of(List.of(ProcessHandle.current().pid()));
    }

    /** Uses two threads that alternately block on each other and send a known number of bytes. */
    @Test
    void measuresThisProcess() throws Exception {
        ResourceUsage before = ofThisProcess();
        Exchanger<Integer> turns = new Exchanger<>();
        Thread other = new Thread(() -> {
            try {
                for (int i = 0; i < ROUNDS; i++) {
                    turns.exchange(i);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            other.start();
            for (int i = 0; i < ROUNDS; i++) {
                socket.send(new DatagramPacket(new byte[1000], 1000, socket.getLocalSocketAddress()));
                turns.exchange(i);
            }
        }
        ResourceUsage used = ofThisProcess().since(before);
        assertThat(used.wakeUps()).isPositive();
        assertThat(used.nanos()).isPositive();
        assertThat(used.bytes()).isGreaterThanOrEqualTo(1000L * ROUNDS);
    }

    @Test
    void parsesProcFiles() {
        List<String> interfaces = List.of(
                "Inter-|   Receive                                                |  Transmit",
                " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop",
                "    lo: 12        3    0    0    0     0          0         0     4711       3    0    0",
                "  eth0:1 2 3 4 5 6 7 8 9 10 11 12");
        assertThat(ResourceUsage.sent(interfaces)).isEqualTo(4711);
        assertThat(ResourceUsage.number(
                        List.of("Name:\tjava", "voluntary_ctxt_switches:\t42"), "voluntary_ctxt_switches:"))
                .isEqualTo(42);
        assertThatThrownBy(() -> ResourceUsage.number(List.of(), "syscr:")).hasMessageContaining("syscr:");
    }
}
