package io.concordcache.raft.config;

import io.concordcache.raft.access.Token;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TextFile;
import io.concordcache.raft.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the settings records from the winning value of each key, and checks constraints that span several settings.
 */
final class SettingsAssembler {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsAssembler.class);

    private static final List<Setting<?>> MEMBERS_ONLY = SettingTable.NODE.stream()
            .filter(setting -> setting.appliesTo(NodeRole.MEMBER) && !setting.appliesTo(NodeRole.CLIENT))
            .toList();

    private static final List<Setting<?>> ONLY_WITH_TLS = List.of(
            SecuritySettingTable.TLS_CERTIFICATE,
            SecuritySettingTable.TLS_KEY,
            SecuritySettingTable.TLS_KEYSTORE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE,
            SecuritySettingTable.TLS_KEYSTORE_PASSWORD,
            SecuritySettingTable.TLS_TRUST);

    /**
     * The sources that may hold a secret. URIs and files get logged and copied, and process arguments are visible to
     * all users.
     */
    private static final Set<Origin.Source> PRIVATE =
            Set.of(Origin.Source.ENVIRONMENT, Origin.Source.MICROPROFILE, Origin.Source.PROPERTIES);

    private final Map<String, RawValue> byKey;

    SettingsAssembler(Map<String, RawValue> byKey) {
        this.byKey = byKey;
    }

    ConcordSettings settings() {
        List<String> caches = byKey.keySet().stream()
                .filter(key -> key.startsWith(SettingTable.CACHES))
                .map(SettingTable::cacheIn)
                .collect(Collectors.toCollection(() -> new TreeSet<>(CacheSettingsLayer.MOST_SPECIFIC_FIRST)))
                .stream()
                .filter(cache -> !cache.equals(SettingTable.DEFAULT_CACHE))
                .toList();
        List<CacheSettingsLayer> layers = new ArrayList<>();
        caches.forEach(cache -> layers.add(layer(cache)));
        layers.add(defaultLayer());
        layers.forEach(this::checkPartitioning);
        return new ConcordSettings(
                node(),
                layers,
                required(SecuritySettingTable.ALLOWED_CLASSES),
                required(SecuritySettingTable.CLASS_FILTER),
                required(SecuritySettingTable.SINGLE_NODE_FILTER),
                Math.toIntExact(required(SecuritySettingTable.MAX_DEPTH)),
                effective(caches),
                "");
    }

    /** Names and paths keep a no-break space, since stored data may depend on it. */
    private void warnOfNoBreakSpaces() {
        for (Setting<?> setting : SettingTable.NODE) {
            RawValue raw = byKey.get(setting.key());
            String shown = raw == null ? "" : setting.shown(raw);
            if (raw != null && !shown.equals(TextFile.withPlainSpaces(shown))) {
                LOG.warn(
                        "{} = {} ({}) contains a no-break space, which is part of the value",
                        setting.key(),
                        MessageText.quote(shown),
                        raw.origin());
            }
        }
    }

    private StoreSettings node() {
        warnOfNoBreakSpaces();
        return value(ClusterSettingTable.SERVERS) == null ? member() : client();
    }

    /** Builds a client's settings. Rejects member settings, which would have no effect. */
    private ClientSettings client() {
        for (Setting<?> setting : MEMBERS_ONLY) {
            RawValue raw = byKey.get(setting.key());
            refuse(
                    raw != null && !Objects.equals(setting.parse(raw), setting.defaultValue())
                            ? setting.key() + " is for members, but servers is set, which makes this JVM a client;"
                                    + " remove one of the two"
                            : null,
                    ClusterSettingTable.SERVERS,
                    setting);
        }
        refuseLargeKeys();
        TlsSettings tls = tls();
        return new ClientSettings(
                required(ClusterSettingTable.CLUSTER_NAME),
                required(ClusterSettingTable.SERVERS),
                tls,
                token(tls),
                required(ClusterSettingTable.OPERATION_TIMEOUT),
                sizes(),
                required(ClusterSettingTable.READ_LEASE),
                required(ClusterSettingTable.START_WITHOUT_SERVERS),
                required(ClusterSettingTable.READ_LEASE_KEEP_ALIVE));
    }

    private SizeLimits sizes() {
        return new SizeLimits(
                Math.toIntExact(required(StorageSettingTable.KEY_LIMIT)),
                Math.toIntExact(required(StorageSettingTable.VALUE_LIMIT)),
                Math.toIntExact(required(StorageSettingTable.LOG_ENTRY_LIMIT)),
                required(StorageSettingTable.MEMORY_MAX));
    }

    private @Nullable Secret token(@Nullable TlsSettings tls) {
        rejectExposedSecret(SecuritySettingTable.TOKEN, SecuritySettingTable.TOKEN_FILE);
        String text = value(SecuritySettingTable.TOKEN);
        Path file = value(SecuritySettingTable.TOKEN_FILE);
        refuse(
                text != null && file != null ? "the token is given twice; keep one" : null,
                SecuritySettingTable.TOKEN,
                SecuritySettingTable.TOKEN_FILE);
        refuse(
                tls == null && (text != null || file != null)
                        ? "a token is set, but tls.enabled is false: it would be sent in clear text; set both"
                        : null,
                text != null ? SecuritySettingTable.TOKEN : SecuritySettingTable.TOKEN_FILE,
                SecuritySettingTable.TLS);
        try {
            if (file != null) {
                return Token.read(file);
            }
            return text == null ? null : Token.check(new Secret(text), SecuritySettingTable.TOKEN.key());
        } catch (StartException e) {
            refuse(e.getMessage(), file != null ? SecuritySettingTable.TOKEN_FILE : SecuritySettingTable.TOKEN);
            throw e;
        }
    }

    private void rejectExposedSecret(Setting<String> secret, Setting<Path> file) {
        RawValue given = byKey.get(secret.key());
        refuse(
                given != null
                                && secret.parse(given) != null
                                && !PRIVATE.contains(given.origin().source())
                        ? secret.key() + " is set in a source that could expose it; put it in a file and set "
                                + file.key() + ", or set the environment variable " + Setting.variable(secret.key())
                        : null,
                secret);
    }

    private @Nullable TlsSettings tls() {
        rejectExposedSecret(
                SecuritySettingTable.TLS_KEYSTORE_PASSWORD, SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE);
        if (!required(SecuritySettingTable.TLS)) {
            for (Setting<?> setting : ONLY_WITH_TLS) {
                refuse(
                        value(setting) == null ? null : setting.key() + " is set, but tls.enabled is false; set both",
                        setting,
                        SecuritySettingTable.TLS);
            }
            return null;
        }
        Path trust = value(SecuritySettingTable.TLS_TRUST);
        refuse(
                trust == null
                        ? "tls.enabled is true, but tls.trust is not set; set it to the trusted CA certificates"
                        : null,
                SecuritySettingTable.TLS,
                SecuritySettingTable.TLS_TRUST);
        String secret = value(SecuritySettingTable.TLS_KEYSTORE_PASSWORD);
        try {
            return new TlsSettings(
                    value(SecuritySettingTable.TLS_CERTIFICATE),
                    value(SecuritySettingTable.TLS_KEY),
                    value(SecuritySettingTable.TLS_KEYSTORE),
                    value(SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE),
                    secret == null ? null : new Secret(secret),
                    Objects.requireNonNull(trust),
                    required(SecuritySettingTable.TLS_CLIENT_CERTIFICATE).equals("required"));
        } catch (IllegalArgumentException e) {
            refuse(
                    e.getMessage(),
                    SecuritySettingTable.TLS_CERTIFICATE,
                    SecuritySettingTable.TLS_KEY,
                    SecuritySettingTable.TLS_KEYSTORE,
                    SecuritySettingTable.TLS_KEYSTORE_PASSWORD_FILE);
            throw e;
        }
    }

    private void refuseLargeKeys() {
        refuse(
                limitProblem(required(StorageSettingTable.KEY_LIMIT), required(StorageSettingTable.LOG_ENTRY_LIMIT)),
                StorageSettingTable.KEY_LIMIT,
                StorageSettingTable.LOG_ENTRY_LIMIT);
    }

    private @Nullable ClusterSettings cluster() {
        List<Member> members = value(ClusterSettingTable.MEMBERS);
        HostPort dns = value(ClusterSettingTable.MEMBERS_DNS);
        Path file = value(ClusterSettingTable.MEMBERS_FILE);
        refuse(
                members != null && dns != null ? "members and members.dns are mutually exclusive; keep one" : null,
                ClusterSettingTable.MEMBERS,
                ClusterSettingTable.MEMBERS_DNS);
        refuse(
                file != null && (members != null || dns != null)
                        ? "members.file names the members, and so does " + (members != null ? "members" : "members.dns")
                                + "; keep one"
                        : null,
                ClusterSettingTable.MEMBERS_FILE,
                members != null ? ClusterSettingTable.MEMBERS : ClusterSettingTable.MEMBERS_DNS);
        if (file != null) {
            try {
                members = MembersFileReader.read(file);
            } catch (IllegalArgumentException e) {
                refuse(e.getMessage(), ClusterSettingTable.MEMBERS_FILE);
            }
        }
        long maxVoters = required(ClusterSettingTable.MEMBERS_VOTERS);
        refuse(
                maxVoters != ClusterSettings.ALL && maxVoters % 2 == 0
                        ? "members.voters is " + maxVoters + ", but an even number of voters adds no fault tolerance;"
                                + " choose " + (maxVoters - 1) + " or " + (maxVoters + 1)
                        : null,
                ClusterSettingTable.MEMBERS_VOTERS);
        LostMajorityPolicy lostMajority = required(ClusterSettingTable.LOST_MAJORITY);
        refuse(
                lostMajority == LostMajorityPolicy.START_EMPTY && maxVoters != ClusterSettings.ALL
                        ? "lost-majority is start-empty, but with dynamic membership (members.voters) a lost majority cannot be detected; remove one of the two settings"
                        : null,
                ClusterSettingTable.LOST_MAJORITY,
                ClusterSettingTable.MEMBERS_VOTERS);
        refuse(
                lostMajority == LostMajorityPolicy.START_EMPTY && required(ClusterSettingTable.JOIN)
                        ? "lost-majority is start-empty, but join is true: members that an operator adds are not in the initial member list; remove one of the two settings"
                        : null,
                ClusterSettingTable.LOST_MAJORITY,
                ClusterSettingTable.JOIN);
        if (members == null && dns == null) {
            refuse(
                    value(ClusterSettingTable.MEMBER) == null ? null : "member is set, but members is not",
                    ClusterSettingTable.MEMBER,
                    ClusterSettingTable.MEMBERS);
            return null;
        }
        try {
            MemberResolver topology =
                    new MemberResolver(Dns.system(), ClusterSettings.memberOf(value(StorageSettingTable.DIRECTORY)));
            int voters = Math.toIntExact(required(ClusterSettingTable.MEMBERS_VOTERS));
            long count = required(ClusterSettingTable.MEMBERS_COUNT);
            boolean isDynamic = voters != ClusterSettings.ALL;
            List<Member> all = members != null
                    ? members
                    : isDynamic
                            ? topology.lookUpDynamic(Objects.requireNonNull(dns), count)
                            : topology.lookUp(Objects.requireNonNull(dns), count);
            String named = value(ClusterSettingTable.MEMBER);
            Member unlisted = isDynamic && named != null ? MemberResolver.unlisted(all, named) : null;
            // Members that DNS does not list may still have disks, so a short list must not bootstrap a durable
            // cluster.
            boolean mayMissDisks =
                    isDynamic && members == null && all.size() < count && value(StorageSettingTable.DIRECTORY) != null;
            boolean isLate = unlisted != null || mayMissDisks;
            return new ClusterSettings(
                    unlisted == null ? MemberResolver.self(all, named) : unlisted,
                    unlisted == null
                            ? all
                            : Stream.concat(all.stream(), Stream.of(unlisted)).toList(),
                    isLate || required(ClusterSettingTable.JOIN),
                    voters,
                    required(ClusterSettingTable.MEMBERS_AWAY),
                    lostMajority);
        } catch (IllegalArgumentException e) {
            refuse(e.getMessage(), memberListSetting(), ClusterSettingTable.MEMBER);
            throw e;
        }
    }

    private Setting<?> memberListSetting() {
        return value(ClusterSettingTable.MEMBERS_DNS) != null
                ? ClusterSettingTable.MEMBERS_DNS
                : value(ClusterSettingTable.MEMBERS_FILE) != null
                        ? ClusterSettingTable.MEMBERS_FILE
                        : ClusterSettingTable.MEMBERS;
    }

    private MemberSettings member() {
        for (Setting<?> setting : SettingTable.CLIENTS_ONLY) {
            refuse(
                    Objects.equals(value(setting), setting.defaultValue())
                            ? null
                            : setting.key() + " is for clients, but servers is not set; remove it",
                    setting,
                    ClusterSettingTable.SERVERS);
        }
        ClusterSettings cluster = cluster();
        refuse(
                directoryProblem(required(StorageSettingTable.DURABILITY), value(StorageSettingTable.DIRECTORY)),
                StorageSettingTable.DURABILITY,
                StorageSettingTable.DIRECTORY);
        refuseLargeKeys();
        TlsSettings tls = tls();
        refuse(
                tls != null && !tls.hasCertificate()
                        ? "tls.enabled is true, but a member needs a certificate: set tls.certificate and tls.key, or"
                                + " tls.keystore"
                        : null,
                SecuritySettingTable.TLS,
                SecuritySettingTable.TLS_CERTIFICATE,
                SecuritySettingTable.TLS_KEYSTORE);
        Path access = value(SecuritySettingTable.ACCESS_FILE);
        refuse(
                access != null && tls == null
                        ? "access.file is set, but tls.enabled is false: clients cannot authenticate without TLS; set both"
                        : null,
                SecuritySettingTable.ACCESS_FILE,
                SecuritySettingTable.TLS);
        SecuritySettings.Limits limits = new SecuritySettings.Limits(
                Math.toIntExact(required(SecuritySettingTable.CONNECTION_LIMIT)),
                Math.toIntExact(required(SecuritySettingTable.ADDRESS_LIMIT)),
                Math.toIntExact(required(SecuritySettingTable.CACHE_LIMIT)));
        HostPort listen = value(ClusterSettingTable.LISTEN);
        return new MemberSettings(
                required(ClusterSettingTable.CLUSTER_NAME),
                durability(),
                value(StorageSettingTable.DIRECTORY),
                listen == null ? null : InetSocketAddress.createUnresolved(listen.host(), listen.port()),
                cluster,
                required(ClusterSettingTable.READ_LEASE),
                required(ClusterSettingTable.LINK_COMPRESSION),
                new SecuritySettings(
                        tls, required(SecuritySettingTable.PLAINTEXT).equals("allowed"), access, limits),
                required(ClusterSettingTable.OPERATION_TIMEOUT),
                new SnapshotTriggers(
                        required(StorageSettingTable.SNAPSHOT_ENTRIES),
                        required(StorageSettingTable.SNAPSHOT_BYTES),
                        required(StorageSettingTable.SNAPSHOT_INTERVAL),
                        explicitTriggers()),
                sizes(),
                Math.toIntExact(required(ClusterSettingTable.FEATURE_LEVEL)),
                required(ClusterSettingTable.READ_LEASE_KEEP_ALIVE));
    }

    private Set<SnapshotTriggers.Trigger> explicitTriggers() {
        return Stream.of(SnapshotTriggers.Trigger.values())
                .filter(trigger -> byKey.containsKey(
                        switch (trigger) {
                            case ENTRIES -> StorageSettingTable.SNAPSHOT_ENTRIES.key();
                            case BYTES -> StorageSettingTable.SNAPSHOT_BYTES.key();
                            case INTERVAL -> StorageSettingTable.SNAPSHOT_INTERVAL.key();
                        }))
                .collect(Collectors.toSet());
    }

    /** Only a server with a directory has {@code disk} as its default. */
    private Durability durability() {
        Durability durability = required(StorageSettingTable.DURABILITY);
        RawValue raw = byKey.get(StorageSettingTable.DURABILITY.key());
        return durability == Durability.DISK && raw != null && raw.origin().equals(Origin.DEFAULT)
                ? Durability.BY_VOTERS
                : durability;
    }

    private static @Nullable String directoryProblem(Durability durability, @Nullable Path directory) {
        String word = StorageSettingTable.DURABILITY.type().print(durability);
        if (durability == Durability.MEMORY) {
            return directory == null
                    ? null
                    : "durability is " + word + ", which keeps nothing on disk, but directory is "
                            + MessageText.quote(directory.toString())
                            + "; choose durability disk or fsync to keep the entries there, or remove directory";
        }
        return directory != null
                ? null
                : "durability is " + word + ", but directory is not set; set directory, or choose durability memory";
    }

    private static @Nullable String limitProblem(long maxKeyBytes, long maxEntryBytes) {
        return maxKeyBytes <= maxEntryBytes / 2
                ? null
                : "limits.key is " + StorageSettingTable.KEY_LIMIT.type().print(maxKeyBytes)
                        + ", more than half of limits.log-entry, which is "
                        + StorageSettingTable.LOG_ENTRY_LIMIT.type().print(maxEntryBytes)
                        + ", and a log entry must hold more than a key; lower limits.key or raise"
                        + " limits.log-entry";
    }

    private CacheSettingsLayer layer(String cache) {
        return new CacheSettingsLayer(
                cache,
                set(cache, CacheSettingTable.MAX_ENTRIES),
                set(cache, CacheSettingTable.MAX_BYTES),
                set(cache, CacheSettingTable.TIME_TO_LIVE),
                set(cache, CacheSettingTable.STATISTICS),
                set(cache, CacheSettingTable.MANAGEMENT),
                set(cache, CacheSettingTable.READ_LEVEL),
                set(cache, CacheSettingTable.NEAR_CACHE),
                set(cache, CacheSettingTable.NEAR_CACHE_MAX_ENTRIES),
                set(cache, CacheSettingTable.NEAR_CACHE_MAX_STALENESS),
                set(cache, CacheSettingTable.COMPRESSION),
                set(cache, CacheSettingTable.COMPRESSION_THRESHOLD),
                set(cache, CacheSettingTable.REFRESH_AFTER),
                set(cache, CacheSettingTable.MARSHALLER));
    }

    private void checkPartitioning(CacheSettingsLayer layer) {
        RawValue raw = byKey.get(SettingTable.cacheKey(layer.pattern(), CacheSettingTable.PARTITIONED));
        if (raw != null
                && layer.isForOneCache()
                && PartitioningResolver.isHomeOnly(layer.pattern())
                && Objects.equals(CacheSettingTable.PARTITIONED.parse(raw), true)) {
            throw new ConfigurationException(
                    raw.key() + " (" + raw.origin() + ") is not allowed: " + PartitioningResolver.HOME_ONLY);
        }
    }

    private CacheSettingsLayer defaultLayer() {
        CacheSettingsLayer set = layer(SettingTable.DEFAULT_CACHE);
        return new CacheSettingsLayer(
                SettingTable.DEFAULT_CACHE,
                or(set.maxEntries(), CacheSettingTable.MAX_ENTRIES),
                or(set.maxBytes(), CacheSettingTable.MAX_BYTES),
                or(set.timeToLive(), CacheSettingTable.TIME_TO_LIVE),
                or(set.statistics(), CacheSettingTable.STATISTICS),
                or(set.management(), CacheSettingTable.MANAGEMENT),
                or(set.readLevel(), CacheSettingTable.READ_LEVEL),
                or(set.nearCache(), CacheSettingTable.NEAR_CACHE),
                or(set.nearCacheMaxEntries(), CacheSettingTable.NEAR_CACHE_MAX_ENTRIES),
                or(set.nearCacheMaxStaleness(), CacheSettingTable.NEAR_CACHE_MAX_STALENESS),
                or(set.compression(), CacheSettingTable.COMPRESSION),
                or(set.compressionThreshold(), CacheSettingTable.COMPRESSION_THRESHOLD),
                or(set.refreshAfter(), CacheSettingTable.REFRESH_AFTER),
                or(set.marshaller(), CacheSettingTable.MARSHALLER));
    }

    private List<EffectiveSetting> effective(List<String> caches) {
        List<EffectiveSetting> lines = new ArrayList<>();
        SettingTable.NODE.forEach(setting -> lines.add(line(setting.key(), setting)));
        SettingTable.CACHE.forEach(
                setting -> lines.add(line(SettingTable.cacheKey(SettingTable.DEFAULT_CACHE, setting), setting)));
        for (String cache : caches) {
            SettingTable.CACHE.stream()
                    .filter(setting -> byKey.containsKey(SettingTable.cacheKey(cache, setting)))
                    .forEach(setting -> lines.add(line(SettingTable.cacheKey(cache, setting), setting)));
        }
        return lines;
    }

    private EffectiveSetting line(String key, Setting<?> setting) {
        RawValue raw = byKey.get(key);
        return raw == null
                ? new EffectiveSetting(key, setting.shownDefault(), Origin.DEFAULT)
                : new EffectiveSetting(key, setting.shown(raw), raw.origin());
    }

    private <T> @Nullable T value(Setting<T> setting) {
        RawValue raw = byKey.get(setting.key());
        return raw == null ? setting.defaultValue() : setting.parse(raw);
    }

    private <T> T required(Setting<T> setting) {
        return Objects.requireNonNull(value(setting), setting.key());
    }

    private <T> @Nullable T set(String cache, Setting<T> setting) {
        RawValue raw = byKey.get(SettingTable.cacheKey(cache, setting));
        return raw == null ? null : setting.parse(raw);
    }

    private static <T> @Nullable T or(@Nullable T value, Setting<T> setting) {
        return value == null ? setting.defaultValue() : value;
    }

    private void refuse(@Nullable String problem, Setting<?>... involved) {
        if (problem != null) {
            String origins = Arrays.stream(involved)
                    .map(Setting::key)
                    .map(key -> key + ": "
                            + (byKey.containsKey(key) ? byKey.get(key).origin() : Origin.DEFAULT))
                    .collect(Collectors.joining("; "));
            throw new ConfigurationException(problem + " (" + origins + ")");
        }
    }
}
