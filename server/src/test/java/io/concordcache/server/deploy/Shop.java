package io.concordcache.server.deploy;

import com.sun.net.httpserver.HttpServer;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The application of the recipes: a client or a member, depending on its environment. A member serves its health. A
 * client writes increasing numbers until its input closes; then it prints how many were acknowledged, how many of these
 * were lost, and the longest gap between two.
 */
final class Shop {
    static final List<String> COMMAND = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Shop.class.getName());
    /** Starts a client whose cache is partitioned. */
    static final List<String> PARTITIONED_COMMAND =
            Stream.concat(COMMAND.stream(), Stream.of("partitioned")).toList();

    private static final int KEYS = 1000;
    private static final int PORT = 8080;

    private final CacheStore store;
    private final long cache;
    private final int[] acknowledged = new int[KEYS];

    private Shop(CacheStore store, CacheDefinition definition) {
        this.store = store;
        Outcome created = store.execute(new ControlCommand.CreateCache(definition));
        this.cache = created.afterVersion();
    }

    public static void main(String[] args) throws IOException {
        StoreSettings settings = SettingsLoader.ofThisProcess()
                .load(null, Shop.class.getClassLoader(), null)
                .node();
        CacheStore store = settings instanceof MemberSettings member
                ? MemberStore.start(member)
                : ShardClients.connect((ClientSettings) settings);
        Runtime.getRuntime().addShutdownHook(new Thread(store::close));
        if (settings instanceof ClientSettings) {
            Shop shop = new Shop(store, CacheDefinition.named("visits").withPartitioned(args.length > 0));
            System.out.println("open");
            System.out.println(shop.visit());
            System.exit(0);
        }
        HttpServer http = HttpServer.create(new InetSocketAddress(PORT), 0);
        http.createContext("/actuator/health", exchange -> {
            exchange.sendResponseHeaders(Health.of(store).healthy() ? 200 : 503, -1);
            exchange.close();
        });
        http.start();
    }

    private static Bytes bytes(int number) {
        return Bytes.wrap(String.valueOf(number).getBytes(StandardCharsets.UTF_8));
    }

    private String visit() {
        AtomicBoolean ended = new AtomicBoolean();
        Thread input = new Thread(() -> {
            try {
                var _ = System.in.readAllBytes();
            } catch (IOException e) {
                // it has exited too
            }
            ended.set(true);
        });
        input.start();
        int count = 0;
        long last = System.nanoTime();
        long longest = 0;
        for (int i = 1; !ended.get(); i++) {
            if (put(i % KEYS, i)) {
                acknowledged[i % KEYS] = i;
                count++;
                long now = System.nanoTime();
                longest = Math.max(longest, now - last);
                last = now;
            }
        }
        int lost = 0;
        for (int key = 0; key < KEYS; key++) {
            if (acknowledged[key] > 0 && get(key) < acknowledged[key]) {
                lost++;
            }
        }
        return "acknowledged " + count + ", lost " + lost + ", longest gap " + TimeUnit.NANOSECONDS.toMillis(longest)
                + " ms";
    }

    private boolean put(int key, int value) {
        try {
            return store.execute(new Command.Write(
                                    cache, bytes(key), Condition.ANY, new Mutation.Put(bytes(value), Expiry.ETERNAL)))
                            .status()
                    == Outcome.Status.HELD;
        } catch (StoreException e) {
            return false; // whether it was applied does not matter: it was not acknowledged
        }
    }

    private int get(int key) {
        Entry entry = store.get(cache, bytes(key), ReadLevel.LINEARIZABLE);
        return entry == null ? 0 : Integer.parseInt(new String(entry.value().unwrap(), StandardCharsets.UTF_8));
    }
}
