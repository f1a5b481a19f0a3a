package io.concordcache.benchmarks.application.shop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/** Serves each user on a separate thread until the JVM exits. The network does not delay its Unix domain socket. */
final class UserListener {
    private UserListener() {}

    static void start(Path socket, Function<Request, Response> shop) throws IOException {
        Files.deleteIfExists(socket);
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        new Thread(() -> accept(listener, shop), "listener").start();
    }

    private static void accept(ServerSocketChannel listener, Function<Request, Response> shop) {
        try (listener) {
            while (listener.isOpen()) {
                SocketChannel user = listener.accept();
                new Thread(() -> serve(user, shop), "user").start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(SocketChannel user, Function<Request, Response> shop) {
        try (BufferedReader in = new BufferedReader(Channels.newReader(user, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                Response response = shop.apply(Request.of(line));
                user.write(StandardCharsets.UTF_8.encode(response.toLine() + "\n"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
