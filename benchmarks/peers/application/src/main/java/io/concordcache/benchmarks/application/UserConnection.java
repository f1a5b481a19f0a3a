package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Request;
import io.concordcache.benchmarks.application.shop.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The connection of one user to an instance. */
final class UserConnection implements AutoCloseable {
    private final SocketChannel channel;
    private final BufferedReader in;

    UserConnection(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        in = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
    }

    /** Waits for the response. If the instance exits or the thread is interrupted, closes this and returns a failure. */
    Response send(Request request) throws IOException {
        String line;
        try {
            channel.write(StandardCharsets.UTF_8.encode(request.toLine() + "\n"));
            line = in.readLine();
        } catch (IOException e) {
            line = null;
        }
        if (line == null) {
            close();
            return Response.FAILED;
        }
        return Response.of(line);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
