package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.access.AuditLog;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Authorization and auditing of the clients of three members with an access file. */
@Timeout(180)
@Tag("system")
class AccessIT {
    private static final TestCa AUTHORITY = new TestCa("authority");
    private static final String TOKEN = "token-of-the-job-0123456789";
    private static final Bytes KEY = bytes("key");

    @TempDir
    private static Path shared;

    private static LocalCluster cluster;
    private static List<Member> members;
    private static ClientStore admin;
    private static long orders;
    private static long users;

    @BeforeAll
    static void start() throws Exception {
        grant("certificate reader read orders*");
        cluster = LocalCluster.secured(
                AUTHORITY,
                security ->
                        security.withAccess(shared.resolve("access")).with(new SecuritySettings.Limits(1000, 1000, 3)));
        members = cluster.members();
        admin = ClientStore.connect(client("boss"));
        orders = create(admin, "orders").afterVersion();
        users = create(admin, "users").afterVersion();
        var _ = admin.execute(put(orders, "order"));
        var _ = admin.execute(put(users, "user"));
    }

    @AfterAll
    static void stop() {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Adds grants to those that all tests need. */
    private static void grant(String... lines) throws Exception {
        List<String> all = new ArrayList<>(List.of(
                "certificate boss read,write,admin *",
                "certificate writer write orders*",
                "certificate both read,write orders",
                "certificate owner admin orders*",
                "token job read,write users",
                "sha256 job "
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256")
                                        .digest(TOKEN.getBytes(StandardCharsets.UTF_8)))));
        all.addAll(List.of(lines));
        Path next = shared.resolve("access.new");
        Files.write(next, all);
        Files.move(next, shared.resolve("access"), java.nio.file.StandardCopyOption.ATOMIC_MOVE);
    }

    private static ClientSettings client(String name) throws IOException {
        return client(name, members);
    }

    private static ClientSettings client(String name, List<Member> asked) throws IOException {
        return RecordCopier.with(
                ClientSettings.of("concord", asked)
                        .with(AUTHORITY.write(shared.resolve("client-" + name), AUTHORITY.issue(name))),
                Map.of("operationTimeout", Duration.ofSeconds(20)));
    }

    private static Outcome create(CacheStore store, String name) {
        return store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)));
    }

    private static Command.Write put(long cache, String value) {
        return new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(bytes(value), Expiry.BY_RULE));
    }

    private static void refused(Reason reason, String words, ThrowingCallable call) {
        assertThat(failureOfAnswered(call))
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason))
                .hasMessageContaining(words);
    }

    /**
     * Returns what the call throws, or null. On a busy machine a write may time out and be resent; if the resend is rejected,
     * the client cannot know the outcome of the first attempt. Only such a call is repeated, at most twice.
     */
    private static Throwable failureOfAnswered(ThrowingCallable call) {
        Throwable failure = catchThrowable(call);
        for (int repeat = 0; repeat < 2 && isRejectedRetry(failure); repeat++) {
            failure = catchThrowable(call);
        }
        return failure;
    }

    private static boolean isRejectedRetry(Throwable failure) {
        return failure instanceof OutcomeUnknownException && failure.getCause() instanceof RequestRejectedException;
    }

    @Test
    void membersNeedNoRoles() {
        for (MemberStore store : cluster.stores()) {
            assertThat(store.execute(put(orders, "order")).held()).isTrue();
            assertThat(store.get(users, KEY, ReadLevel.LINEARIZABLE)).isNotNull();
            assertThat(store.admin().status().members()).hasSize(3);
        }
    }

    @Test
    void aReaderReadsAndSubscribesOnlyToGrantedCaches() throws Exception {
        try (ClientStore reader = ClientStore.connect(client("reader"))) {
            for (int i = 0; i < 6; i++) { // by each member
                assertThat(reader.get(orders, KEY, ReadLevel.LINEARIZABLE)).isNotNull();
            }
            assertThat(reader.keys(orders, ReadLevel.SESSION)).toIterable().containsExactly(KEY);
            List<Change> heard = new CopyOnWriteArrayList<>();
            try (CacheStore.Subscription open = reader.subscribe(orders, heard::add)) {
                assertThat(open).isNotNull();
                var _ = admin.execute(put(orders, "order"));
                await().until(() -> !heard.isEmpty());
            }

            refused(Reason.FORBIDDEN, "'write' on cache 'orders'", () -> reader.execute(put(orders, "x")));
            refused(Reason.FORBIDDEN, "'read' on cache 'users'", () -> reader.get(users, KEY, ReadLevel.EVENTUAL));
            refused(Reason.FORBIDDEN, "'read'", () -> reader.getAll(users, List.of(KEY), ReadLevel.LINEARIZABLE));
            refused(Reason.FORBIDDEN, "'read'", () -> reader.keys(users, ReadLevel.EVENTUAL));
            refused(
                    Reason.FORBIDDEN,
                    "'read'",
                    () -> reader.subscribe(users, heard::add).close());
            refused(Reason.FORBIDDEN, "'admin'", () -> reader.admin().removeMember("m1"));
            try (EntryReader near = reader.reader(users, new NearBounds(100, Duration.ofSeconds(1)))) {
                refused(Reason.FORBIDDEN, "'read'", () -> near.get(KEY, ReadLevel.SESSION));
                refused(Reason.FORBIDDEN, "'read'", () -> near.get(KEY, ReadLevel.EVENTUAL));
                assertThat(near.copyHits()).isZero();
            }
        }
    }

    /** The leader trusts the member that forwards. */
    @Test
    void aFollowerChecksTheRolesOfAWriteThatItForwards() throws Exception {
        String leader = cluster.leader();
        Member follower = members.stream()
                .filter(member -> !member.id().equals(leader))
                .findFirst()
                .orElseThrow();
        try (Tls tls = Tls.open(client("writer").tls());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, tls, null, Traces.none())) {
            Request allowed = new Request.Forward(LogEntry.registration(0));
            Request forbidden = new Request.Forward(new LogEntry(0, ClientId.of(9), 1, 0, List.of(put(users, "x"))));

            assertThat(channels.call(follower, allowed, Duration.ofSeconds(20)).get())
                    .isInstanceOf(Response.Appended.class);
            assertThat(channels.call(follower, forbidden, Duration.ofSeconds(20))
                            .get())
                    .isInstanceOfSatisfying(
                            Response.Failed.class,
                            failed -> assertThat(failed.reason()).isEqualTo(Reason.FORBIDDEN.name()));
        }
    }

    @Test
    void aWriterDoesNotSeePreviousValues() throws Exception {
        try (ClientStore writer = ClientStore.connect(client("writer"))) {
            assertThat(writer.execute(put(orders, "order")).held()).isTrue();
            Mutation.Put value = new Mutation.Put(bytes("order"), Expiry.BY_RULE);
            refused(
                    Reason.FORBIDDEN,
                    "'read'",
                    () -> writer.execute(
                            new Command.Write(orders, KEY, Condition.ANY, value, Command.Returning.VALUE_BEFORE, 0)));
            refused(Reason.FORBIDDEN, "'read'", () -> writer.execute(new Command.LockKey(orders, KEY, 1)));
        }
    }

    @Test
    void aRefusedWriteDoesNotFailOthersInItsBatch() throws Exception {
        try (ClientStore both = ClientStore.connect(client("both"))) {
            assertThat(failureOfAnswered(() -> writeMixedBatch(both))).isNull();
        }
        assertThat(admin.get(users, KEY, ReadLevel.LINEARIZABLE).value()).isEqualTo(bytes("user"));
    }

    /** Every tenth write is forbidden. */
    private static void writeMixedBatch(ClientStore client) throws Throwable {
        List<CompletableFuture<List<Outcome>>> writes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            writes.add(client.submit(put(i % 10 == 0 ? users : orders, "order")));
        }
        for (int i = 0; i < writes.size(); i++) {
            try {
                assertThat(writes.get(i).get(60, TimeUnit.SECONDS)).allMatch(Outcome::held);
                assertThat(i % 10).as("the forbidden write %d was applied", i).isNotZero();
            } catch (ExecutionException e) {
                if (i % 10 != 0 || !(e.getCause() instanceof RequestRejectedException)) {
                    throw e.getCause();
                }
            }
        }
    }

    @Test
    void chunkedCommandsAreAuthorized() throws Exception {
        ClientSettings usual = client("both");
        // Small chunks: without C2, TLS takes seconds for megabytes.
        SizeLimits limits = new SizeLimits(1 << 10, 1 << 20, 64 << 10);
        ClientSettings settings = new ClientSettings(
                usual.clusterName(),
                usual.servers(),
                usual.tls(),
                usual.token(),
                usual.operationTimeout(),
                limits,
                usual.readLease());
        Command.Write large = new Command.Write(
                orders,
                bytes("large"),
                Condition.ANY,
                new Mutation.Put(Bytes.wrap(new byte[200 << 10]), Expiry.BY_RULE));
        Command.Write foreign = new Command.Write(
                users,
                bytes("large"),
                Condition.ANY,
                new Mutation.Put(Bytes.wrap(new byte[200 << 10]), Expiry.BY_RULE));
        try (ClientStore both = ClientStore.connect(settings)) {
            assertThat(both.execute(large).held()).isTrue();
            refused(Reason.FORBIDDEN, "'write' on cache 'users'", () -> both.execute(foreign));
            var _ = both.execute(new Command.Write(orders, bytes("large"), Condition.ANY, Mutation.REMOVE));
        }
        assertThat(admin.get(users, bytes("large"), ReadLevel.LINEARIZABLE)).isNull();
    }

    @Test
    void aTokenAppliesInAdditionToTheCertificate() throws Exception {
        try (ClientStore job = ClientStore.connect(client("nobody").with(new Secret(TOKEN)))) {
            assertThat(job.get(users, KEY, ReadLevel.LINEARIZABLE)).isNotNull();
            assertThat(job.keys(users, ReadLevel.EVENTUAL)).toIterable().isNotEmpty();
            refused(
                    Reason.FORBIDDEN,
                    "token job lacks role 'read' on cache 'orders'",
                    () -> job.get(orders, KEY, ReadLevel.LINEARIZABLE));
        }
        assertThatThrownBy(() -> ClientStore.connect(client("nobody")).close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("CN=nobody has no role");
        assertThatThrownBy(() -> ClientStore.connect(client("nobody").with(new Secret(TOKEN + "x")))
                        .close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the token is not known");
    }

    @Test
    void administrativeActionsAndRefusalsAreAudited() throws Exception {
        try (LogLines audit = new LogLines(AuditLog.NAME);
                ClientStore owner = ClientStore.connect(client("owner"));
                ClientStore reader = ClientStore.connect(client("reader"))) {
            long made = create(owner, "orders-2").afterVersion();
            refused(Reason.TOO_MANY_CACHES, "limits.caches is 3", () -> create(owner, "orders-3"));
            refused(
                    Reason.FORBIDDEN,
                    "'admin' on cache 'evil\\u000A\\u000Dwho=\\\"root\\\"'",
                    () -> create(owner, "evil\n\rwho=\"root\""));
            refused(Reason.FORBIDDEN, "'admin'", () -> reader.execute(new ControlCommand.DestroyCache(made)));
            refused(Reason.FORBIDDEN, "'write'", () -> reader.execute(new Command.Clear(made)));
            refused(
                    Reason.FORBIDDEN,
                    "'admin' on all caches",
                    () -> owner.admin().transferLeadership(null));
            assertThat(owner.execute(new ControlCommand.DestroyCache(made)).held())
                    .isTrue();
            refused(
                    Reason.NO_CLUSTER,
                    "there is no member 'm9'",
                    () -> admin.admin().removeMember("m9"));
            cluster.store("m1").admin().snapshot("m1");

            String line = "(?s).*who=\"%s\" from=\"/?127[^\"]+\" what=\"%s\" result=\"%s.*";
            assertThat(audit.all())
                    .anyMatch(text -> text.matches(line.formatted("CN=owner", "create cache orders-2", "done\"")))
                    .anyMatch(
                            text -> text.matches(line.formatted("CN=owner", "create cache orders-3", "failed: not cr")))
                    .anyMatch(text -> text.matches(
                            line.formatted("CN=reader", "destroy cache orders-2", "failed: CN=reader lacks role")))
                    .anyMatch(text -> text.matches(
                            line.formatted("CN=reader", "clear cache orders-2", "failed: CN=reader lacks role")))
                    .anyMatch(text -> text.matches(
                            line.formatted("CN=owner", "transfer leadership to any", "failed: CN=owner lacks role")))
                    .anyMatch(text -> text.matches(line.formatted("CN=owner", "destroy cache orders-2", "done\"")))
                    .anyMatch(
                            text -> text.matches(line.formatted("CN=boss", "remove member m9", "failed: there is no")))
                    .anyMatch(text -> text.contains("what=\"create cache evil\\u000A\\u000Dwho=\\\"root\\\"\""))
                    .anyMatch(text -> text.contains("who=\"this process\"") && text.contains("snapshot of m1"))
                    .allMatch(text -> text.lines().count() == 1);
        }
    }

    @Test
    void revocationAppliesToOpenConnections() throws Exception {
        grant("certificate late read orders");
        for (Member member : members) { // members reload the file independently
            ClientSettings asked = client("late", List.of(member));
            await().atMost(20, TimeUnit.SECONDS).ignoreExceptions().until(() -> {
                ClientStore.connect(asked).close();
                return true;
            });
        }
        List<Change> all = new CopyOnWriteArrayList<>();
        List<Change> heard = new CopyOnWriteArrayList<>();
        try (ClientStore late = ClientStore.connect(client("late"));
                CacheStore.Subscription open = admin.subscribe(orders, all::add);
                CacheStore.Subscription ended = late.subscribe(orders, heard::add)) {
            assertThat(List.of(open, ended)).hasSize(2);
            EntryReader near = late.reader(orders, new NearBounds(10, Duration.ofHours(1)));
            assertThat(admin.execute(put(orders, "order")).held()).isTrue();
            awaitHit(near, ReadLevel.SESSION);
            awaitHit(near, ReadLevel.LINEARIZABLE);
            grant("certificate reader read orders*");
            await().atMost(20, TimeUnit.SECONDS)
                    .untilAsserted(() ->
                            refused(Reason.FORBIDDEN, "'read'", () -> late.get(orders, KEY, ReadLevel.LINEARIZABLE)));
            await().atMost(20, TimeUnit.SECONDS).untilAsserted(() -> {
                int before = heard.size();
                for (int i = 0; i < 20; i++) {
                    int told = all.size();
                    var _ = admin.execute(put(orders, "order"));
                    await().until(() -> all.size() > told);
                }
                assertThat(heard).hasSize(before);
            });

            await("the lease ends")
                    .atMost(20, TimeUnit.SECONDS)
                    .during(1, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> refused(Reason.FORBIDDEN, "'read'", () -> near.get(KEY, ReadLevel.LINEARIZABLE)));

            grant("certificate reader read orders*", "certificate late write orders");
            await("a write does not wait for the rejected listener")
                    .atMost(20, TimeUnit.SECONDS)
                    .ignoreExceptions()
                    .until(() -> late.execute(put(orders, "order")).held());
            heard.clear();
            grant("certificate reader read orders*", "certificate late read orders");
            await("the listener resumes")
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> admin.execute(put(orders, "order")).held() && !heard.isEmpty());
            awaitHit(near, ReadLevel.SESSION);
            awaitHit(near, ReadLevel.LINEARIZABLE);
        }
    }

    private static void awaitHit(EntryReader near, ReadLevel level) {
        long before = near.copyHits();
        await("a near-cache hit at level " + level)
                .atMost(20, TimeUnit.SECONDS)
                .ignoreExceptions()
                .until(() -> near.get(KEY, level) != null && near.copyHits() > before);
    }
}
