package io.concordcache.raft.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantsTest {
    private static final String TEXT = "0123456789abcdef0123";
    private static final String HASH = "3ca1a4ec3b1ee8bd4a7ba35ca2d2c1e0ef4a2a2f05b0a8a4dd6d8f0e4e5d3c2b";
    private static final Map<Long, String> NAMES = Map.of(7L, "orders-eu", 8L, "users");
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    static Grants grants(String... lines) {
        try {
            Path file = Files.createTempFile("concord-access", "");
            try {
                Files.writeString(file, String.join("\n", lines));
                return AccessFile.read(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static CallerIdentity certified(String common, String... hosts) {
        return new CallerIdentity(new PeerCertificate("CN=" + common, List.of(hosts)), null);
    }

    private static final Grants.CacheLookup CACHES = new Grants.CacheLookup() {
        @Override
        public CacheInfo cache(long cacheId) {
            String name = NAMES.get(cacheId);
            return name == null ? null : new CacheInfo(cacheId, CacheDefinition.named(name));
        }

        /** The completed command refers to the cache whose id equals the transfer id. */
        @Override
        public Command completedBy(Command.Part last) {
            return last.transfer() == 0 ? null : new Command.Clear(last.transfer());
        }
    };

    static RequestRejectedException refusal(Grants grants, CallerIdentity who, Request request) {
        try {
            grants.require(who, request, CACHES);
            return null;
        } catch (RequestRejectedException e) {
            return e;
        }
    }

    private static Request read(long cacheId) {
        return new Request.Read(cacheId, List.of(KEY), ReadLevel.LINEARIZABLE, 0);
    }

    private static Request append(Command... commands) {
        return new Request.Append(new LogEntry(0, new ClientId(1, 1), 1, 0, List.of(commands)), "");
    }

    private static Command put(long cacheId) {
        return new Command.Write(cacheId, KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.BY_RULE));
    }

    /** The cache had an access TTL of 100 ms. A negative id is a partition's, and a TTL of -1 means no access expiry. */
    @ParameterizedTest
    @CsvSource({"7, 100, false", "7, 200, true", "-7, 100, true", "7, -1, false", "-7, -1, false"})
    void aReaderChangesATtlOnlyAsAnAccessWould(long id, long alteredTtl, boolean mayChooseTheLength) {
        CacheInfo first = new CacheInfo(id, accessed(100));
        CacheDefinition next = accessed(alteredTtl);
        CacheInfo amendment = new CacheInfo(8, Amendment.next(first, next, next, "a test"));
        Grants.CacheLookup caches = new Grants.CacheLookup() {
            @Override
            public CacheInfo cache(long cacheId) {
                return Amendment.inForce(List.of(first, amendment)).get(0);
            }

            @Override
            public Command completedBy(Command.Part last) {
                return null;
            }
        };
        Grants grants = grants("certificate view read *");
        Predicate<Mutation> isAllowed = change -> {
            try {
                grants.require(certified("view"), append(new Command.Write(id, KEY, Condition.ANY, change)), caches);
                return true;
            } catch (RequestRejectedException e) {
                return false;
            }
        };
        assertThat(isAllowed.test(new Mutation.Extend(Expiry.after(100), 0, 0))).isEqualTo(alteredTtl > 0);
        assertThat(isAllowed.test(new Mutation.Extend(Expiry.after(999), 0, 0))).isEqualTo(mayChooseTheLength);
        assertThat(isAllowed)
                .rejects(
                        new Mutation.Extend(Expiry.ETERNAL, 0, 0),
                        new Mutation.Touch(Expiry.after(0)),
                        new Mutation.Touch(Expiry.after(1)),
                        Mutation.REMOVE);
    }

    private static CacheDefinition accessed(long ttl) {
        ExpiryRule rule = new ExpiryRule(Expiry.after(100), new Expiry(ttl), Expiry.UNCHANGED);
        return new CacheDefinition("c", rule, 10, 1_000, new TreeMap<>());
    }

    private static void assertRefused(
            Grants grants, CallerIdentity who, Request request, Reason reason, String... words) {
        RequestRejectedException refused = refusal(grants, who, request);
        assertThat(refused).as(request.toString()).isNotNull();
        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused).message().contains(words).doesNotContain("\n");
    }

    private static void assertPasses(Grants grants, CallerIdentity who, Request... requests) {
        for (Request request : requests) {
            assertThat(refusal(grants, who, request)).as(request.toString()).isNull();
        }
    }

    @Test
    void aCertificateIsKnownByHostAndByCommonName() {
        Grants grants = grants("certificate App.example  read  orders-*", "certificate ops write users");
        assertPasses(grants, certified("x", "app.EXAMPLE"), read(7));
        assertPasses(grants, certified("ops"), append(put(8)));
        assertRefused(
                grants,
                certified("x", "app.example"),
                append(put(7)),
                Reason.FORBIDDEN,
                "CN=x [app.example] lacks role 'write' on cache 'orders-eu'");
        assertRefused(grants, certified("x", "app.example"), read(8), Reason.FORBIDDEN, "'read' on cache 'users'");
        assertRefused(grants, certified("ops"), read(8), Reason.FORBIDDEN, "'read'");
        assertRefused(grants, certified("app.example.org"), read(7), Reason.FORBIDDEN, "lacks role 'read'");
    }

    @Test
    void grantsOfACallerAreCombined() {
        Grants grants = grants("certificate a read *", "certificate a write users");
        assertPasses(grants, certified("a"), read(7), read(8), append(put(8)));
        assertRefused(grants, certified("a"), append(put(8), put(7)), Reason.FORBIDDEN, "'write'", "orders-eu");
    }

    @Test
    void aTokenIsKnownByItsHash() {
        Grants grants =
                grants("# who may what", "token  job   read,write  orders-*", "", "  sha256 job " + hash(TEXT) + "  ");
        CallerIdentity job = new CallerIdentity(PeerCertificate.NOBODY, Token.of(TEXT));
        assertPasses(grants, job, read(7), append(put(7)), new CatalogRequest.Caches());
        assertRefused(grants, job, read(8), Reason.FORBIDDEN, "token job lacks role 'read' on cache 'users'");
        CallerIdentity other = new CallerIdentity(PeerCertificate.NOBODY, Token.of(TEXT + "x"));
        assertRefused(grants, other, read(7), Reason.UNAUTHENTICATED, "token is not known");
        assertRefused(
                grants,
                new CallerIdentity(PeerCertificate.NOBODY, null),
                read(7),
                Reason.UNAUTHENTICATED,
                "without a certificate or token",
                "'read'");
        assertThat(grants.name(job)).isEqualTo("token job");
        assertThat(grants + " " + job).doesNotContain(hash(TEXT));
    }

    private static String hash(String text) {
        try {
            return java.util.HexFormat.of()
                    .formatHex(java.security.MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void combinesTheRolesOfAllMatchingGrants() {
        Grants grants = grants("certificate a read orders-*", "certificate a admin *", "certificate a write users");
        assertThat(grants.roles(certified("A"), "orders-eu")).containsExactly(Role.READ, Role.ADMIN);
        assertThat(grants.roles(certified("a"), "users")).containsExactly(Role.WRITE, Role.ADMIN);
        assertThat(grants.roles(certified("b"), "users")).isEmpty();
        assertThat(grants.of(certified("a"))).hasSize(3);
        grants.require(certified("a"), needs -> needs.role(Role.WRITE, "users"));
        assertThatThrownBy(() -> grants.require(certified("a"), needs -> needs.role(Role.WRITE, "orders-eu")))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("lacks role 'write' on cache 'orders-eu'");
    }

    @Test
    void aCallerWithoutRolesMayOnlyProbe() {
        Grants grants = grants("certificate a read nothing");
        CallerIdentity nobody = certified("b");
        assertPasses(grants, nobody, new PeerRequest.Probe(null));
        for (Request request : List.of(new CatalogRequest.Caches(), new StatusRequest.Status(), new Request.Fence())) {
            assertRefused(grants, nobody, request, Reason.FORBIDDEN, "CN=b has no role");
            assertPasses(grants, certified("a"), request);
        }
        assertRefused(grants, nobody, read(9), Reason.FORBIDDEN, "has no role");
    }

    @Test
    void creationIsCheckedByNameAndClusterAdministrationNeedsAdminOnAllCaches() {
        Grants grants =
                grants("certificate some admin orders-*", "certificate all admin *", "certificate rw read,write *");
        Request create = append(new ControlCommand.CreateCache(CacheDefinition.named("orders-us")));
        Request remove = new AdminRequest.RemoveMember("m");
        assertPasses(grants, certified("some"), create, append(new ControlCommand.DestroyCache(7)));
        assertPasses(grants, certified("all"), create, append(new ControlCommand.DestroyCache(8)), remove);
        assertRefused(grants, certified("some"), remove, Reason.FORBIDDEN, "'admin' on all caches");
        assertRefused(
                grants, certified("some"), append(new ControlCommand.DestroyCache(8)), Reason.FORBIDDEN, "'admin'");
        assertRefused(grants, certified("rw"), create, Reason.FORBIDDEN, "'admin' on cache 'orders-us'");
        assertRefused(grants, certified("rw"), remove, Reason.FORBIDDEN, "'admin'");
        assertRefused(grants, certified("all"), append(put(8)), Reason.FORBIDDEN, "'write'");
    }

    @Test
    void anUnknownCacheNeedsAGrantOnAllCaches() {
        Grants grants = grants("certificate some read orders-*", "certificate all read *");
        assertPasses(grants, certified("all"), read(9));
        assertRefused(grants, certified("some"), read(9), Reason.NO_SUCH_CACHE, "does not exist");
    }

    @Test
    void aChunkedCommandIsAuthorizedAsAWhole() {
        Grants grants = grants("certificate a write users");
        assertPasses(grants, certified("a"), append(new Command.Part(7, 0, 2, KEY)));
        assertPasses(grants, certified("a"), append(new Command.Part(8, 1, 2, KEY)));
        assertPasses(grants, certified("a"), append(new Command.Part(0, 1, 2, KEY)));
        assertRefused(grants, certified("a"), append(new Command.Part(7, 1, 2, KEY)), Reason.FORBIDDEN, "orders-eu");
    }

    @Test
    void untrustedNamesAreEscaped() {
        Grants grants = grants("certificate a read x");
        assertRefused(
                grants,
                new CallerIdentity(new PeerCertificate("CN=\nroot", List.of("evil\r\nhost")), null),
                append(new ControlCommand.CreateCache(CacheDefinition.named("x\r\ny"))),
                Reason.FORBIDDEN,
                "\\u000D\\u000A");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "certificate a read | :1 is incomplete",
                "certificate a reed * | :1 has the unknown role 'reed'",
                "certificate a read,,write * | :1 has the unknown role ''",
                "role a read * | :1 begins with 'role'",
                "token t read * | no line 'sha256 t HASH'",
                "sha256 t abc | :1 is not a SHA-256",
                "sha256 t 00zz | :1 is not a SHA-256",
                "sha256 t | :1 must have a token name and one hash",
                "sha256 t " + HASH + " x | :1 must have a token name and one hash",
            })
    void aBrokenFileIsRefusedWithItsLine(String text, String message) {
        assertThatThrownBy(() -> grants(text))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(message);
        assertThatThrownBy(() -> grants("", "", "sha256 t " + HASH, "sha256 t " + HASH))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(":4 names the token t for the second time");
        assertThatThrownBy(() -> grants("sha256 t " + HASH, "sha256 u " + HASH))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(":2 repeats the hash of an earlier line");
    }

    @TempDir
    private Path directory;

    @Test
    void aTokenIsTheFirstLineOfAFileAndNotTooShort() throws Exception {
        Path file = directory.resolve("token");
        Files.writeString(file, " " + TEXT + " \nmore\n");
        assertThat(Token.read(file)).isEqualTo(new Secret(TEXT));
        for (String bad : List.of("", "short", "with blanks in the middle of it")) {
            Files.writeString(file, bad);
            assertThatThrownBy(() -> Token.read(file))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("holds no valid token")
                    .message()
                    .doesNotContain(bad.isEmpty() ? "\n" : bad);
        }
        assertThatThrownBy(() -> Token.read(directory.resolve("none"))).isInstanceOf(StartException.class);
    }

    /** Polls until the change has settled. */
    @Test
    void reloadsAValidFileAndIgnoresAnInvalidOne() throws Exception {
        Path file = directory.resolve("access");
        Files.writeString(file, "certificate a read *");
        AccessFileWatcher access = AccessFileWatcher.open(file);
        assertThat(access.reloadIfChanged()).isFalse();
        Files.writeString(file, "certificate a rubbish *");
        assertThat(List.of(access.reloadIfChanged(), access.reloadIfChanged(), access.reloadIfChanged()))
                .containsOnly(false);
        assertPasses(access.grants(), certified("a"), read(7));
        Files.writeString(file, "certificate a write *\n");
        assertThat(access.reloadIfChanged()).isFalse();
        assertThat(access.reloadIfChanged()).isTrue();
        assertThat(access.reloadIfChanged()).isFalse();
        assertRefused(access.grants(), certified("a"), read(7), Reason.FORBIDDEN, "'read'");
    }

    @ParameterizedTest
    @CsvSource({
        "*, '', true",
        "*, x, true",
        "a*, b, false",
        "a*c, abc, true",
        "a*c, ac, true",
        "a*c, acb, false",
        "orders-*, orders-, true",
        "orders-*, orders, false",
        "*-eu-*, a-eu-b-eu-c, true",
        "x, x, true",
        "x, xx, false"
    })
    void wildcardsMatchAnyCharacters(String pattern, String name, boolean matches) {
        assertThat(Glob.matches(pattern, name)).isEqualTo(matches);
    }
}
