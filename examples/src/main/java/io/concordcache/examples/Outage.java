package io.concordcache.examples;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.h2.tools.Server;

/**
 * Two instances of a shop keep selling while their three cache servers, or their only one, are killed and restarted. After each sale, the other
 * instance reads the article. A failed sale or a stale read ends the example with an exception.
 */
public final class Outage {
    private static final int SALES = 100;
    private static final long PAUSE_MILLIS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PrintStream out;
    private final List<Child> instances = new ArrayList<>();
    private int sold;

    private Outage(PrintStream out) {
        this.out = out;
    }

    /** Runs the example with the server that is installed in the directory {@code -Dexamples.server}. */
    public static void main(String[] args) throws Exception {
        boolean hasOneServer = List.of(args).equals(List.of("--one-server"));
        if (args.length > 0 && !hasOneServer) {
            System.err.println("Usage: examples/run outage [--one-server]");
            System.exit(2);
        }
        show(System.out, Path.of(System.getProperty("examples.server", "server/target/concord")), hasOneServer ? 1 : 3);
    }

    static void show(PrintStream out, Path installation, int serverCount)
            throws IOException, InterruptedException, SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server database = Server.createTcpServer("-tcpPort", "0").start();
        Outage shop = new Outage(out);
        try (Connection owner = DriverManager.getConnection("jdbc:h2:mem:outage");
                Servers servers = new Servers(installation)) {
            String url =
                    owner.getMetaData().getURL().replace("mem:", "tcp://127.0.0.1:" + database.getPort() + "/mem:");
            shop.run(servers, serverCount, url + ";LOCK_TIMEOUT=" + TIMEOUT.toMillis());
        } finally {
            for (Child instance : shop.instances) {
                instance.kill();
            }
            database.stop();
        }
    }

    private void run(Servers servers, int serverCount, String url) throws IOException, InterruptedException {
        boolean isAlone = serverCount == 1;
        out.printf(
                "starting %s and two instances with the outbox lease, each a process%n",
                isAlone ? "one server" : "three servers");
        List<String> members = Cluster.members(List.of("s1", "s2", "s3").subList(0, serverCount));
        String addresses = String.join(",", servers.startCluster(members));
        String uri = "concord://" + addresses + "?start-without-servers=true";
        if (isAlone) {
            out.println("  $ concord server --members " + addresses + " --directory DIRECTORY --durability fsync");
            OutageApplication.cacheProperties(uri).forEach((key, value) -> out.println("  " + key + "=" + value));
        }
        for (int i = 0; i < 2; i++) {
            instances.add(new Child(OutageApplication.class, uri, url));
            expectOk(instances.get(i).read());
        }
        expectOk(instances.get(0).ask("create"));
        sellUntilHitsOn(instances);

        out.println("killing " + (isAlone ? "the server" : "all servers") + " with kill -9");
        servers.killAll();
        sellUntilHitsOn(List.of());

        out.println(
                isAlone
                        ? "restarting the server, whose disk still has the old article"
                        : "restarting the servers, whose disks still have the old article");
        servers.launchCluster(members);
        sellUntilHitsOn(instances);
        out.printf("%,d sales; none failed, and no read was stale%n", sold);
    }

    /** Makes {@link #SALES} sales, and more until each of these instances has had a hit. */
    private void sellUntilHitsOn(List<Child> readers) throws InterruptedException {
        Set<Child> withoutHit = new HashSet<>(readers);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long longestNanos = 0;
        int sales = 0;
        int hits = 0;
        for (; sales < SALES || !withoutHit.isEmpty(); sales++) {
            long began = System.nanoTime();
            if (began - deadline > 0) {
                throw new IllegalStateException("timed out after " + sales + " sales and " + hits + " hits");
            }
            expectOk(instances.get(sold % 2).ask("sell"));
            sold++;
            longestNanos = Math.max(longestNanos, System.nanoTime() - began);

            Child other = instances.get(sold % 2);
            String seen = other.ask("read");
            if (seen.equals(sold + " hit")) {
                hits++;
                withoutHit.remove(other);
            } else if (!seen.equals(sold + " miss")) {
                throw new IllegalStateException("after sale " + sold + ", the other instance read: " + seen);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        out.printf(
                "  %,d sales, the longest in %,d ms; %,d reads from the cache, %,d from the database%n",
                sales, TimeUnit.NANOSECONDS.toMillis(longestNanos), hits, sales - hits);
    }

    private static void expectOk(String response) {
        if (!response.equals("ok")) {
            throw new IllegalStateException("an instance failed: " + response);
        }
    }
}
