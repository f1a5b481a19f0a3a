package io.concordcache.examples.sessions;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/** Performs a rolling restart of the application's three instances while users are active. */
public final class Sessions {
    private static final int USERS = 4;

    private Sessions() {}

    /**
     * The outcome of a run.
     *
     * @param requests the number of completed requests
     * @param logouts the number of redirects to the login page
     * @param lost the number of lost session attributes
     */
    record Result(int requests, int logouts, int lost) {}

    /** Runs the example. */
    public static void main(String[] args) throws Exception {
        var _ = show(System.out, Measure.SAVES);
        System.exit(0); // HTTP client threads may still be running
    }

    static Result show(PrintStream out, int timedSaves) throws Exception {
        Path parent = Files.createTempDirectory("concord-sessions-");
        List<Instance> instances = new ArrayList<>();
        try {
            out.println("starting three instances, each a process and a member of the store");
            List<Integer> ports = freePorts();
            String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
            for (int port : ports) {
                instances.add(new Instance(members, "127.0.0.1:" + port, parent.resolve("m" + port)));
            }
            instances.forEach(Instance::await);
            Result result = replaceAll(instances, out);
            out.println(instances.get(0).ask("/measure?saves=" + timedSaves));
            return result;
        } finally {
            for (Instance each : instances) {
                each.kill();
            }
            FileSystemUtils.deleteRecursively(parent);
        }
    }

    private static Result replaceAll(List<Instance> instances, PrintStream out) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        Queue<Long> nanos = new ConcurrentLinkedQueue<>();
        AtomicInteger logouts = new AtomicInteger();
        AtomicInteger lost = new AtomicInteger();
        ExecutorService users = Executors.newFixedThreadPool(USERS);
        out.println(USERS + " users log in and open pages");
        long began = System.nanoTime();
        List<Future<?>> browsers = IntStream.range(0, USERS)
                .<Future<?>>mapToObj(
                        i -> users.submit(new Browser(instances, () -> !isOver.get(), nanos, logouts, lost)))
                .toList();
        for (int i = 0; i < instances.size(); i++) {
            long stopped = System.nanoTime();
            instances.get(i).restart();
            out.printf(
                    Locale.ROOT, "  instance %d was replaced in %.1f s%n", i + 1, (System.nanoTime() - stopped) / 1e9);
        }
        isOver.set(true);
        for (Future<?> browser : browsers) {
            browser.get();
        }
        long took = System.nanoTime() - began;
        users.shutdown();
        Result result = new Result(nanos.size(), logouts.get(), lost.get());
        out.println("  " + result.requests + " requests, " + result.logouts + " logouts, " + result.lost
                + " attributes lost");
        out.println(Timings.head());
        out.println(Timings.of(nanos.stream().mapToLong(Long::longValue).toArray(), took)
                .line("a request over HTTP, while instances are replaced"));
        return result;
    }

    private static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return sockets.stream().map(ServerSocket::getLocalPort).toList();
    }
}
