package io.concordcache.raft.member;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.rpc.ChangeStreams;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in this JVM, on loopback ports, with a directory for each member. It starts the members as stores. A test whose members
 * are cache managers or applications opens them with {@link #openMembers} or {@link #properties}.
 */
public final class LocalCluster implements AutoCloseable {
    private final Path parent;
    private final UnaryOperator<MemberSettings> adapt;
    private final List<Member> members;
    private final TreeMap<String, MemberStore> running = new TreeMap<>();

    private LocalCluster(List<Member> members, UnaryOperator<MemberSettings> adapt) throws IOException {
        this.parent = Files.createTempDirectory("concord-cluster-");
        this.adapt = adapt;
        this.members = members;
    }

    /** Returns a cluster of which no member runs yet. */
    public static LocalCluster stopped(int count) throws IOException {
        return new LocalCluster(freeMembers(count), settings -> settings);
    }

    public static LocalCluster start(int count) throws IOException {
        return start(count, settings -> settings);
    }

    /** Starts a cluster at the feature level of the previous release, as it is during a rolling upgrade. */
    public static LocalCluster startUnfinalized(int count) throws IOException {
        return start(count, settings -> RecordCopier.with(settings, Map.of("featureLevel", FeatureLevel.MINIMUM)));
    }

    public static LocalCluster start(List<Member> members) throws IOException {
        return start(members, settings -> settings);
    }

    static LocalCluster start(int count, UnaryOperator<MemberSettings> adapt) throws IOException {
        return start(freeMembers(count), adapt);
    }

    public static LocalCluster start(List<Member> members, UnaryOperator<MemberSettings> adapt) throws IOException {
        LocalCluster cluster = new LocalCluster(members, adapt);
        cluster.startAll();
        return cluster;
    }

    void startAll() {
        together(members, this::startMember);
    }

    /**
     * Opens all members from their URIs. The caller closes them.
     *
     * @param settings returns a member's further settings, as a URI query
     */
    public static <T> List<T> openMembers(
            List<Member> members, Function<Member, String> settings, Function<URI, T> opener) {
        return together(members, member -> opener.apply(memberUri(members, member, settings.apply(member))));
    }

    /** The same for members that are named by their addresses, and have equal settings. */
    public static <T> List<T> openMembers(List<String> addresses, String settings, Function<URI, T> opener) {
        return openMembers(addresses.stream().map(Member::parse).toList(), member -> settings, opener);
    }

    public static URI memberUri(List<Member> members, Member self, String settings) {
        return URI.create("concord:local?members=" + memberList(members) + "&member=" + self.id()
                + (settings.isEmpty() ? "" : "&" + settings));
    }

    /** Returns the value of the setting {@code members}. */
    public static String memberList(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    /** Returns the value of the setting {@code servers}. */
    public static String serverList(List<Member> members) {
        return members.stream().map(Member::address).collect(Collectors.joining(","));
    }

    /** Applies the function to all items at once, because starting members wait for each other. */
    public static <T, R> List<R> together(List<T> items, Function<T, R> function) {
        List<CompletableFuture<R>> calls = items.stream()
                .map(item -> inBackground(() -> function.apply(item)))
                .toList();
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
        return calls.stream().map(CompletableFuture::join).toList();
    }

    /** Uses a new thread, because the common pool may have fewer threads than a cluster has members. */
    public static <R> CompletableFuture<R> inBackground(Supplier<R> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
    }

    /** Starts three members with TLS, each on its own address, which its certificate names. */
    static LocalCluster secured(TestCa authority, UnaryOperator<SecuritySettings> adapt) throws IOException {
        List<Member> members =
                List.of(freeMember("m1", "127.0.0.1"), freeMember("m2", "127.0.0.2"), freeMember("m3", "127.0.0.3"));
        return start(members, settings -> withTls(settings, authority, adapt));
    }

    static MemberSettings withTls(MemberSettings settings, TestCa authority, UnaryOperator<SecuritySettings> adapt) {
        Member self = settings.cluster().self();
        Path files = settings.directory().resolveSibling("tls-" + self.id());
        try {
            TlsSettings tls = authority.write(files, authority.issue(self.id(), self.host()));
            return settings.with(adapt.apply(SecuritySettings.of(tls)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the members m1, m2, … with free ports. */
    public static List<Member> freeMembers(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> Member.parse("m" + i + "=" + FreePorts.address()))
                .toList();
    }

    /** Returns members with free ports. */
    public static List<Member> freeMembers(String... ids) throws IOException {
        List<Member> found = new ArrayList<>();
        for (String id : ids) {
            found.add(freeMember(id, "127.0.0.1"));
        }
        return found;
    }

    /** Returns a member with a free port on this host. */
    static Member freeMember(String id, String host) throws IOException {
        return new Member(id, host, FreePorts.port(InetAddress.getByName(host)));
    }

    public List<Member> members() {
        return members;
    }

    public Path directory(String id) {
        return parent.resolve(id);
    }

    public MemberSettings settings(Member member, boolean joining) {
        List<Member> list =
                joining ? Stream.concat(members.stream(), Stream.of(member)).toList() : members;
        return adapt.apply(MemberSettings.member(
                Durability.DISK, directory(member.id()), new ClusterSettings(member, list, joining)));
    }

    /** Returns the settings, as {@code key=value}, with which an application runs this member itself. */
    public List<String> properties(Member member) {
        return List.of(
                "members=" + memberList(members),
                "member=" + member.id(),
                "durability=disk",
                "directory=" + directory(member.id()));
    }

    public MemberStore startMember(Member member) {
        MemberStore store = MemberStore.start(settings(member, false));
        synchronized (this) {
            running.put(member.id(), store);
        }
        stores().forEach(LocalCluster::awaitEndOfOutage);
        return store;
    }

    /** Gives a store's probe a moment to detect that the quorum is back; a test may prevent that on purpose. */
    public static void awaitEndOfOutage(CacheStore store) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        try (CacheStore.Subscription changes = store.onOutageChange(() -> ended.complete(null))) {
            if (store.outage() != null) {
                ended.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
            }
        }
    }

    public synchronized MemberStore store(String id) {
        return running.get(id);
    }

    public ChangeStreams changeStreams(String id) {
        return store(id).components().changeStreams;
    }

    synchronized List<MemberStore> stores() {
        return List.copyOf(running.values());
    }

    public synchronized void stop(String id) {
        running.remove(id).close();
    }

    public String leader() {
        while (true) {
            for (MemberStore store : List.copyOf(running.values())) {
                ClusterStatus status = store.admin().status();
                String leader = status.leaderName();
                if (leader != null && running.containsKey(leader)) {
                    return leader;
                }
            }
            Thread.onSpinWait();
        }
    }

    public MemberStore follower() {
        String leader = leader();
        return running.entrySet().stream()
                .filter(member -> !member.getKey().equals(leader))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    /** Stops the leader last; it would otherwise wait for a transfer of leadership to a member that is stopping. */
    @Override
    public void close() {
        Map<Boolean, List<MemberStore>> byLeading =
                stores().stream().collect(Collectors.partitioningBy(LocalCluster::isLeader));
        byLeading.get(false).parallelStream().forEach(MemberStore::close);
        byLeading.get(true).forEach(MemberStore::close);
        wipe();
    }

    private static boolean isLeader(MemberStore store) {
        try {
            return store.current().isLeader();
        } catch (StoreUnavailableException e) {
            return false;
        }
    }

    /** Deletes the data of all members, which must be stopped. Retries, because a member may still be rolling its log. */
    public void wipe() {
        for (int attempt = 1; Files.exists(parent); attempt++) {
            try {
                Disks.delete(parent);
            } catch (IOException e) {
                if (attempt >= 3) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
