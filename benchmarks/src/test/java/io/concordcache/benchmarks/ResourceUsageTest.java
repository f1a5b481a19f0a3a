package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceUsageTest {
    private static final int ROUNDS = 1000;

    /** Measures a child process, because the counts of this JVM fall when a thread of an earlier test exits. */
    @Test
    void measuresAProcess() throws Exception {
        Process echo = new ProcessBuilder("cat").start();
        ResourceUsage used;
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            ResourceUsage before = ResourceUsage.of(List.of(echo.pid()));
            for (int i = 0; i < ROUNDS; i++) {
                socket.send(new DatagramPacket(new byte[1000], 1000, socket.getLocalSocketAddress()));
                echo.getOutputStream().write(1);
                echo.getOutputStream().flush();
                assertThat(echo.getInputStream().read()).isEqualTo(1);
            }
            used = ResourceUsage.of(List.of(echo.pid())).since(before);
        } finally {
            echo.destroy();
        }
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
