package io.concordcache.raft.member;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** The child JVM of {@link LargeSnapshotIT}: member m3, which reads continuously and prints any errors. */
final class SmallHeapMember {
    static final int ENTRIES = 18_000;

    private SmallHeapMember() {}

    /** Arguments: the directory and the ports of the three members. Each line of input is a command. */
    public static void main(String[] args) throws Exception {
        List<Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new Member("m" + i, "127.0.0.1", Integer.parseInt(args[i])))
                .toList();
        MemberStore store = MemberStore.start(MemberSettings.member(
                Durability.DISK, Path.of(args[0]), new ClusterSettings(members.get(2), members, false)));
        long cache = Objects.requireNonNull(store.cache("c")).id();
        var _ = store.subscribe(cache, new ChangeListener() {
            @Override
            public void changed(Change change) {}

            /** Without a history, so that each snapshot is reported. */
            @Override
            public Set<Change.Kind> kinds() {
                return Set.of(Change.Kind.DESTROYED);
            }

            @Override
            public void missed() {
                System.out.println("replaced");
            }
        });
        // Neither may keep the old state alive.
        EntryReader idle = store.reader(cache, null);
        Objects.requireNonNull(idle.get(key(), ReadLevel.EVENTUAL));
        Iterator<Bytes> open = store.keys(cache, ReadLevel.EVENTUAL);
        for (ReadLevel level : ReadLevel.values()) {
            keepReading(() -> store.get(cache, key(), level) != null);
        }
        keepReading(() -> !store.getAll(cache, List.of(key(), key()), ReadLevel.EVENTUAL).stream()
                .anyMatch(Objects::isNull));
        keepReading(() -> store.size(cache) == ENTRIES);
        System.out.println("serving");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = in.readLine(); command != null; command = in.readLine()) {
            switch (command) {
                case "read" -> System.out.println("read " + firstLetter(idle));
                case "iterate" -> iterate(open);
                default -> restart(store);
            }
        }
        System.exit(0);
    }

    /** After a slow snapshot transfer the circuit breaker is open until its next probe. */
    private static char firstLetter(EntryReader reader) {
        return (char) Awaitility.await()
                .forever() // the test limits its wait for this process
                .ignoreException(StoreUnavailableException.class)
                .until(() -> reader.get(TextCache.bytes("k0"), ReadLevel.LINEARIZABLE), entry -> true)
                .value()
                .unwrap()[0];
    }

    private static Bytes key() {
        return TextCache.bytes("k" + ThreadLocalRandom.current().nextInt(ENTRIES));
    }

    private static void keepReading(BooleanSupplier isRight) {
        Thread reader = new Thread(() -> {
            while (true) {
                try {
                    if (!isRight.getAsBoolean()) {
                        System.out.println("WRONG");
                        return;
                    }
                } catch (StoreUnavailableException e) {
                    // allowed while the member has no state
                }
                LockSupport.parkNanos(500_000);
            }
        });
        reader.setDaemon(true);
        reader.start();
    }

    private static void iterate(Iterator<Bytes> keys) {
        try {
            keys.forEachRemaining(key -> {});
            System.out.println("WRONG: the iteration ended as if it were complete");
        } catch (StoreUnavailableException e) {
            System.out.println("iteration failed: " + e.getMessage());
        }
    }

    /** Stops the Raft server as Ratis does after a failure. */
    private static void restart(MemberStore store) throws Exception {
        RatisStateMachine before = store.stateMachine();
        before.getServer().get().getDivision(RatisMember.groupId("concord")).close();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> store.stateMachine() != before
                        && store.components().replica.unreadable() == null);
        System.out.println("restarted");
    }
}
