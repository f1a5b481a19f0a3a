package io.concordcache.benchmarks.concord;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs {@code concord server} with the options of the manual's first cluster. */
public final class ConcordServerSubject implements Subject {

    /** Returns the value of the {@code members} setting. */
    public static String members(NodeAssignment seat) {
        return IntStream.range(0, seat.members())
                .mapToObj(i ->
                        id(i) + "=" + NodeAssignment.HOST + ":" + seat.ports().get(i))
                .collect(Collectors.joining(","));
    }

    public static String id(int number) {
        return "m" + (number + 1);
    }

    @Override
    public void start(NodeAssignment seat) throws Exception {
        CountDownLatch serves = new CountDownLatch(1);
        System.setOut(new PrintStream(System.err, true, StandardCharsets.UTF_8) {
            @Override
            public void println(@Nullable String line) {
                super.println(line);
                serves.countDown(); // the server prints nothing until it serves
            }
        });
        String[] arguments = {
            "server",
            "--members",
            members(seat),
            "--member",
            id(seat.number()),
            "--durability=disk",
            "--directory=" + seat.directory().resolve("data")
        };
        Method main = Class.forName("io.concordcache.server.Main").getMethod("main", String[].class);
        Thread server = new Thread(() -> run(main, arguments), "server");
        server.setDaemon(true);
        server.start();
        serves.await();
    }

    /** Blocks until the server stops. The program exits the JVM if the server cannot start. */
    private static void run(Method main, String[] arguments) {
        try {
            main.invoke(null, (Object) arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public CacheAdapter open(ValueType type) {
        throw new UnsupportedOperationException("a server has no application");
    }
}
