package io.concordcache.benchmarks.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class NamespaceRelayTest {
    private static void send(SocketChannel to, int value) throws Exception {
        assertThat(to.write(ByteBuffer.wrap(new byte[] {(byte) value}))).isEqualTo(1);
    }

    @Test
    void forwardsBytesUntilPartitioned(@TempDir Path directory) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NamespaceRelay relay = NamespaceRelay.toPorts(directory, List.of(server.getLocalPort()));
                SocketChannel client = SocketChannel.open(
                        UnixDomainSocketAddress.of(directory.resolve(String.valueOf(server.getLocalPort()))));
                Socket served = server.accept()) {
            send(client, 7);
            assertThat(served.getInputStream().read()).isEqualTo(7);
            served.getOutputStream().write(8);
            ByteBuffer answer = ByteBuffer.allocate(1);
            assertThat(client.read(answer)).isEqualTo(1);
            assertThat(answer.get(0)).isEqualTo((byte) 8);

            relay.cut();
            send(client, 9);
            served.setSoTimeout(200);
            assertThat(org.assertj.core.api.Assertions.catchThrowable(
                            () -> served.getInputStream().read()))
                    .as("neither a byte nor an end")
                    .isInstanceOf(java.net.SocketTimeoutException.class);
        }
    }
}
