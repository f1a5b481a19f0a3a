package io.concordcache.raft.config;

import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.ValueFormat;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryLimit;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.SecuritySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The table of all settings. To add one, add it here, to the record that carries it, and to the tests' {@code SettingSamples}. */
final class SettingTable {
    static final String PROPERTY_PREFIX = "concord.";
    static final String ENVIRONMENT_PREFIX = "CONCORD_";
    static final String CACHES = "caches.";
    static final String DEFAULT_CACHE = "default";

    private static final long KB = 1L << 10;
    private static final long MB = 1L << 20;
    private static final long GB = 1L << 30;

    private static final Set<NodeRole> STORES = Set.of(NodeRole.SINGLE_NODE, NodeRole.MEMBER, NodeRole.SERVER);
    private static final Set<NodeRole> CLUSTER_MEMBERS = Set.of(NodeRole.MEMBER, NodeRole.SERVER);
    private static final Set<NodeRole> NETWORKED = Set.of(NodeRole.MEMBER, NodeRole.SERVER, NodeRole.CLIENT);
    private static final Set<NodeRole> APPLICATIONS = Set.of(NodeRole.SINGLE_NODE, NodeRole.MEMBER, NodeRole.CLIENT);

    static final Setting<String> CLUSTER_NAME = Setting.of(
            "cluster.name",
            SettingType.name(),
            MemberSettings.DEFAULT_CLUSTER_NAME,
            "The name of the cluster that the node belongs to. Nodes with different names never"
                    + " exchange entries.");

    static final Setting<Durability> DURABILITY = Setting.of(
                    "durability",
                    SettingType.choice("word", List.of(Durability.values())),
                    Durability.MEMORY,
                    "Which failures the entries survive. `memory`: none; a single node loses them when its"
                            + " last cache manager closes, and a cluster when a majority of its members has stopped. A"
                            + " running member of a `memory` cluster also keeps its entries in temporary files, in"
                            + " `/dev/shm` or `java.io.tmpdir`. `disk`: a process crash. `fsync`: a power loss; each"
                            + " write waits for the disk. `disk` and `fsync` require `directory`; `memory` forbids it.")
            .withTradeOffs(
                    "`memory` loses all entries when the process exits; `disk` may lose the last writes on"
                            + " power loss.",
                    "`fsync` adds the disk's latency to every write, from tenths of a millisecond to tens"
                            + " of milliseconds.")
            .onlyFor(STORES);

    static final Setting<Path> DIRECTORY = Setting.of(
                    "directory",
                    SettingType.directory().orWord("none", null),
                    null,
                    "The data directory for the log and the snapshots. It is created if missing, and each"
                            + " node needs its own. Requires durability `disk` or `fsync`. For a directory named"
                            + " `none`, write `./none`.")
            .onlyFor(STORES);

    static final Setting<HostPort> LISTEN = Setting.of(
                    "listen",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address to listen on. With `none`, a member listens on its own address from the"
                            + " member list. An embedded single node opens no port, and warns if this is set. Without"
                            + " TLS, anyone who can reach the port can read and write entries, so only a loopback"
                            + " address is accepted unless `plaintext` is `allowed`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> TLS = Setting.of(
                    "tls.enabled",
                    SettingType.bool(),
                    false,
                    "Whether member and client connections use TLS 1.3. Must be the same on all members and"
                            + " clients. The TLS files are checked for changes every second. New connections use the"
                            + " new contents; if those are invalid, the previous ones stay in use. See `SECURITY.md`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_CERTIFICATE = Setting.of(
                    "tls.certificate",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM file with this node's certificate, followed by its intermediate CAs. A member's"
                            + " certificate must have the host by which others reach it as a subject alternative name,"
                            + " and must be valid for both server and client authentication.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEY = Setting.of(
                    "tls.key",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM file with the private key of `tls.certificate`. The formats are PKCS #8 (encrypted"
                            + " or not), PKCS #1 and SEC 1. Make it readable only by the node's account.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE = Setting.of(
                    "tls.keystore",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PKCS #12 or JKS file with this node's certificate and key, instead of"
                            + " `tls.certificate` and `tls.key`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE_PASSWORD_FILE = Setting.of(
                    "tls.keystore-password-file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File whose first line is the password of `tls.keystore` or of an encrypted `tls.key`."
                            + " It is also used for `tls.trust` if that is a PKCS #12 or JKS file.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_KEYSTORE_PASSWORD = Setting.of(
                    "tls.keystore-password",
                    SettingType.text("password", "a password").orWord("none", null),
                    null,
                    "The password itself, instead of `tls.keystore-password-file`. Accepted only as an"
                            + " environment variable or in the `Properties`, because other sources could expose it.")
            .asSecret()
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_TRUST = Setting.of(
                    "tls.trust",
                    SettingType.directory().orWord("none", null),
                    null,
                    "PEM, PKCS #12 or JKS file with the trusted CA certificates. Any certificate that one"
                            + " of these CAs has signed is accepted, so use a CA dedicated to this cluster.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_CLIENT_CERTIFICATE = Setting.of(
                    "tls.client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "required",
                    "Whether clients must present a certificate. Members always present theirs to each" + " other.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> ACCESS_FILE = Setting.of(
                    "access.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File that grants clients the roles to read, write and administer caches, by"
                            + " certificate name or by token. See `SECURITY.md` for the format. With `none`, every"
                            + " client may do everything. Requires `tls.enabled`, and also applies to a server's admin"
                            + " port. The file is reloaded when it changes. Use the same on all members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> TOKEN_FILE = Setting.of(
                    "token.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "File whose first line is the token that this client presents to the members. Requires"
                            + " `tls.enabled`. Read once at startup.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<String> TOKEN = Setting.of(
                    "token.value",
                    SettingType.text("token", "a token").orWord("none", null),
                    null,
                    "The token itself, instead of `token.file`. Accepted only as an environment variable or"
                            + " in the `Properties`, because other sources could expose it.")
            .asSecret()
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Long> CONNECTION_LIMIT = Setting.of(
                    "limits.connections",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connections(),
                    "The maximum number of incoming connections to a member. Further connections are closed"
                            + " immediately. A client opens two to each member that it uses, and members open a few to"
                            + " each other.")
            .withTradeOffs(
                    "Clients and other members are refused.", "Each connection takes a thread and a few hundred KB.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> ADDRESS_LIMIT = Setting.of(
                    "limits.connections-per-address",
                    SettingType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.connectionsPerAddress(),
                    "The maximum number of incoming connections from one address.")
            .withTradeOffs("Clients that share an address are refused.", "One faulty host can use up all connections.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> CACHE_LIMIT = Setting.of(
                    "limits.caches",
                    SettingType.count("number of caches", 1, Integer.MAX_VALUE),
                    (long) SecuritySettings.Limits.DEFAULT.caches(),
                    "The maximum number of caches. The leader's setting applies.")
            .withTradeOffs("Caches cannot be created.", "A faulty caller can fill the heap with empty caches.")
            .onlyFor(STORES);

    static final Setting<String> PLAINTEXT = Setting.of(
                    "plaintext",
                    SettingType.choiceOf("word", "loopback", "allowed"),
                    "loopback",
                    "Where a member may listen without TLS. `loopback`: only on a loopback address."
                            + " `allowed`: on any address.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> MEMBERS = Setting.of(
                    "members",
                    SettingType.members().orWord("none", null),
                    null,
                    "The initial members of the cluster, including this one. List 1, 3, 5 or 7 members, or"
                            + " any number if `members.voters` is a number, and use the same list on each. With"
                            + " `none`, the node is a single node. Once the cluster exists, its log defines the"
                            + " membership and this is only a seed list. `members.dns` and `members.file` are"
                            + " alternatives.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> MEMBERS_DNS = Setting.of(
                    "members.dns",
                    SettingType.address().orWord("none", null),
                    null,
                    "A DNS name that resolves to all members, with their common port, instead of `members`."
                            + " It is resolved at startup, for about a minute until it returns `members.count`"
                            + " addresses. A member whose address has its own DNS name below this one, as the pods of"
                            + " a Kubernetes StatefulSet do (`concord-0.concord.…`), is identified by that name and"
                            + " may restart with another address. Other members are identified by their addresses; if"
                            + " these can change, set `members.voters` to a number. A member's certificate must have"
                            + " the name or address that identifies it.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> MEMBERS_FILE = Setting.of(
                    "members.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file that lists the members, one per line, instead of `members`. `#` starts a"
                            + " comment. The file is read at each start as the seed list, so it may change while"
                            + " members run.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_COUNT = Setting.of(
                    "members.count",
                    SettingType.count("number of members", 1, 99),
                    3L,
                    "The number of addresses to expect from `members.dns`. Addresses appear one by one"
                            + " during a deployment, so DNS alone cannot tell when the list is complete. If"
                            + " `members.voters` is a number, DNS may return more, or fewer once the cluster exists,"
                            + " and a list that is still shorter after 30 s is used anyway: `memory` members"
                            + " may bootstrap from it, but `disk` and `fsync` members only join an existing cluster.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_VOTERS = Setting.of(
                    "members.voters",
                    SettingType.count("number of members", 1, 7)
                            .withAllowed("1, 3, 5 or 7")
                            .orWord("all", (long) ClusterSettings.ALL),
                    (long) ClusterSettings.ALL,
                    "The maximum number of voting members. Must be the same on all members. A number"
                            + " enables dynamic membership: a node that starts with the cluster's name and an empty"
                            + " directory is admitted automatically. Members beyond this number are learners (status"
                            + " `replica`). They serve reads from memory as voters do, and one is promoted when a"
                            + " voter leaves or stays unreachable. With `all`, every member votes, and an operator"
                            + " adds and removes members.")
            .withTradeOffs(
                    "With 1, losing the voter stops the cluster and may lose writes.",
                    "Each write waits for more members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Duration> MEMBERS_AWAY = Setting.of(
                    "members.away",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    ClusterSettings.DEFAULT_AWAY,
                    "How long a member may be unreachable before it is replaced, if `members.voters` is a"
                            + " number. A member that returns later rejoins and copies the data from the others. With"
                            + " `lost-majority: start-empty`, this is how long members that have lost their data wait"
                            + " for the others.")
            .withTradeOffs(
                    "A restart or a pause removes the member, which must then copy all data again.",
                    "Fault tolerance stays reduced for longer.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<LostMajorityPolicy> LOST_MAJORITY = Setting.of(
                    "lost-majority",
                    SettingType.choice("word", List.of(LostMajorityPolicy.values())),
                    LostMajorityPolicy.WAIT,
                    "The recovery policy after a majority of the members has restarted without its data."
                            + " `wait`: the cluster is unavailable until the others return, or until `concord members"
                            + " recover` continues with the remaining data. `start-empty`: the members bootstrap an"
                            + " empty cluster, and those that still have data discard it and join; the first start"
                            + " then needs only a quorum instead of all members. Must be the same on all members."
                            + " `start-empty` requires that `members` lists all members, and cannot be combined with"
                            + " `members.voters`.")
            .withTradeOffs(
                    "`wait` keeps the cluster unavailable until an operator acts.",
                    "`start-empty` loses all entries. It risks split brain if two instances with one name"
                            + " run at once, or if an old directory reappears.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<String> MEMBER = Setting.of(
                    "member",
                    SettingType.text("id or address", "a:7800 or one").orWord("none", null),
                    null,
                    "Which of the members this node is. With `none`, it is the one member whose address"
                            + " belongs to this machine. If `members.voters` is a number, a member that is not in the"
                            + " list also gives its address: `d=host:7800`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> JOIN = Setting.of(
                    "join",
                    SettingType.bool(),
                    false,
                    "Whether this node, starting with an empty directory, waits to be added to an existing"
                            + " cluster. `members` then lists this node and some existing members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> SERVERS = Setting.of(
                    "servers",
                    SettingType.members().orWord("none", null),
                    null,
                    "The servers that this JVM connects to as a client. Equivalent to the URI"
                            + " `concord://host:port,host:port`. A subset is enough; the client discovers the others."
                            + " For several IPv6 addresses, write the URI as `concord:local?servers=[fd00::1]:7800,[fd00::2]:7800`.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Boolean> START_WITHOUT_SERVERS = Setting.of(
                    "start-without-servers",
                    SettingType.bool(),
                    false,
                    "Whether a client starts even if no server responds within `operation-timeout`. Its"
                            + " calls then fail fast, as in any outage, until it has connected. The start still fails"
                            + " if a server rejects the client.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Duration> OPERATION_TIMEOUT = Setting.of(
                    "operation-timeout",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofDays(1)),
                    MemberSettings.DEFAULT_OPERATION_TIMEOUT,
                    "How long a cache operation may take before it fails. It also limits a client's wait"
                            + " for a server at startup, but not a member's start. On a member, 40% of it caps the"
                            + " election timeout of a large store.")
            .withTradeOffs(
                    "Operations on a healthy node fail during a GC pause or a slow disk write, and the"
                            + " outcome of such a write is unknown.",
                    "Application threads block for this long when the node cannot respond.");

    static final Setting<Duration> READ_LEASE = Setting.of(
                    "read-lease",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofHours(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE,
                    "The duration of a read lease, during which a member serves linearizable reads from its"
                            + " own memory. The member renews it three times per lease period while serving reads. A"
                            + " write waits until it has reached every lease holder. Each member uses its own setting; with"
                            + " more than 7 voters there are no leases. With `off`, reads contact a quorum. A client"
                            + " gets a lease for its near-cache entries from the member that it is connected to; with"
                            + " `off` on either side, it sends each linearizable read to a member.")
            .withTradeOffs(
                    "The lease expires during a GC pause, and reads contact a quorum until it is renewed.",
                    "When a member or a client crashes, writes stall for this long.")
            .onlyFor(NETWORKED);

    static final Setting<Long> FEATURE_LEVEL = Setting.of(
                    "feature-level",
                    SettingType.count("level", FeatureLevel.INITIAL, FeatureLevel.LATEST)
                            .orWord("auto", (long) MemberSettings.AUTO_LEVEL),
                    (long) MemberSettings.AUTO_LEVEL,
                    "The [feature level](upgrades.md#feature-levels) to raise the store to, as soon as all"
                            + " members support it. With `auto`, a new store starts at the newest level, and an"
                            + " existing one keeps its level until `concord upgrade finalize`. The level never"
                            + " decreases.")
            .withTradeOffs(
                    "Newer features are off; at level 1 a slow load can store a stale value.",
                    "Members cannot be rolled back to a release that lacks the level.")
            .onlyFor(STORES);

    static final Setting<Compression> LINK_COMPRESSION = Setting.of(
                    "link-compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How a member compresses the log entries, snapshots and forwarded writes that it sends"
                            + " to other members. Useful over long distances. `lz4` needs `at.yawk.lz4:lz4-java`;"
                            + " `zstd` compresses better but more slowly, and needs `com.github.luben:zstd-jni`. A"
                            + " member without the library receives uncompressed data, which is logged. Use the same"
                            + " on all members, since any can become leader. Values that `compression` has already"
                            + " compressed gain nothing.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> SNAPSHOT_ENTRIES = Setting.of(
                    "snapshot.entries",
                    SettingType.count("number of log entries", 1, 1_000_000_000),
                    SnapshotTriggers.DEFAULT.entries(),
                    "The number of applied log entries after which a snapshot is taken and the log is"
                            + " compacted. Whichever of the three snapshot limits is reached first triggers the"
                            + " snapshot. A limit left at its default triggers one only if that halves what a restart"
                            + " must read: the last snapshot plus the log.")
            .withTradeOffs(
                    "The node spends its time writing snapshots, each of which holds all entries.",
                    "The log grows, and a restart takes longer to replay it.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_BYTES = Setting.of(
                    "snapshot.bytes",
                    SettingType.size(64 * KB, 64 * GB),
                    SnapshotTriggers.DEFAULT.bytes(),
                    "The log growth after which a snapshot is taken. The log must also have grown by at"
                            + " least the size of the last snapshot. At its default, the same condition applies as for"
                            + " `snapshot.entries`.")
            .withTradeOffs(
                    "As for `snapshot.entries`.",
                    "The log fills the disk, or memory if the temporary directory is a tmpfs.")
            .onlyFor(STORES);

    static final Setting<Duration> SNAPSHOT_INTERVAL = Setting.of(
                    "snapshot.interval",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    SnapshotTriggers.DEFAULT.interval(),
                    "The time after which a snapshot is taken if anything was written since the last one."
                            + " At its default, the same condition applies as for `snapshot.entries`.")
            .withTradeOffs(
                    "As for `snapshot.entries`.", "A node with few writes replays a longer log when it restarts.")
            .onlyFor(STORES);

    static final Setting<Long> KEY_LIMIT = Setting.of(
                    "limits.key",
                    SettingType.size(64, MB),
                    (long) SizeLimits.DEFAULT.keyBytes(),
                    "The maximum size of a serialized key. A larger key is rejected before anything is"
                            + " written. At most half of `limits.log-entry`. Each node checks its own writes, as for"
                            + " `limits.value`.")
            .withTradeOffs(
                    "Operations with legitimate keys fail.",
                    "A faulty caller can fill the heap and the log with large keys.");

    static final Setting<Long> VALUE_LIMIT = Setting.of(
                    "limits.value",
                    SettingType.size(KB, 128 * MB),
                    (long) SizeLimits.DEFAULT.valueBytes(),
                    "The maximum size of a stored value. A larger value is rejected before anything is"
                            + " written. Each node checks its own writes: a server checks those of its HTTP API, but"
                            + " not those of its clients. Use the same on all nodes.")
            .withTradeOffs(
                    "Operations with legitimate values fail.",
                    "One huge value delays all operations behind it and takes several times its size in" + " memory.");

    static final Setting<MemoryLimit> MEMORY_MAX = Setting.of(
                    "memory.max",
                    SettingType.memory(4 * MB).orWord("auto", MemoryLimit.AUTO),
                    MemoryLimit.AUTO,
                    "The heap budget of the store for entries, near caches and buffers. Near the budget,"
                            + " entries of bounded caches are evicted; at the budget, writes that add data are"
                            + " refused. The lowest budget of all members applies. `auto` is 65% of the heap on a"
                            + " member and 20% on a client, shared by the stores of a JVM.")
            .withTradeOffs(
                    "Entries are evicted before they are used again, or writes are refused.",
                    "The JVM spends its time in GC or runs out of memory, sooner if it also runs an application.");

    static final Setting<Long> LOG_ENTRY_LIMIT = Setting.of(
                    "limits.log-entry",
                    SettingType.size(64 * KB, 4 * MB - KB),
                    (long) SizeLimits.DEFAULT.logEntryBytes(),
                    "The maximum size of an entry of the replicated log. Larger writes are split into"
                            + " chunks. The transport limits it to less than 4MB.")
            .withTradeOffs(
                    "Large values and bulk operations take many log entries.",
                    "One log entry delays the small ones behind it for longer.");

    static final Setting<List<String>> ALLOWED_CLASSES = Setting.of(
                    "serialization.allow",
                    SettingType.classPatterns(),
                    List.of(),
                    "Classes that are allowed in keys and values in addition to those that"
                            + " `serialization.filter` admits. The declared types of their fields are allowed too. A"
                            + " later source replaces the whole list.")
            .withTradeOffs(
                    "Operations with unlisted classes fail; the message names the classes.",
                    "A class that runs code during deserialization lets anyone who can write entries attack"
                            + " the readers; `**` disables the protection.")
            .onlyFor(APPLICATIONS);

    static final Setting<HostPort> ADMIN = Setting.of(
                    "admin",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address on which `concord server` serves the console, the HTTP API, health and"
                            + " metrics. `none` disables the admin port. A non-loopback address requires `tls.enabled`"
                            + " and `access.file`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<String> SHARD_NAME = Setting.of(
                    "shard.name",
                    SettingType.text("name", "b").orWord("none", null),
                    null,
                    "The name under which this server's members register as an added shard. Needs `shard.home`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<List<Member>> SHARD_HOME = Setting.of(
                    "shard.home",
                    SettingType.members().orWord("none", null),
                    null,
                    "Servers of the home shard, for a server of an added shard. The shard registers there, and rejoins them"
                            + " if they have moved or lost their data.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<String> ADMIN_CLIENT_CERTIFICATE = Setting.of(
                    "admin-client-certificate",
                    SettingType.choiceOf("word", "required", "optional"),
                    "optional",
                    "Whether callers of the admin port, including health probes, must present a" + " certificate.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<FilterMode> CLASS_FILTER = Setting.of(
                    "serialization.filter",
                    SettingType.choice("word", List.of(FilterMode.values())),
                    FilterMode.DEFAULT,
                    "Which classes are allowed in keys and values without being listed in"
                            + " `serialization.allow`. `strict`: the declared key and value types of the caches, the"
                            + " declared types of their fields, and harmless JDK classes. `default`: also subclasses"
                            + " of those types, plain data classes whose bytecode shows that deserializing them runs"
                            + " no other code, and common library collections; for a single node, see"
                            + " `serialization.single-node`. `off`: every class. `warn`: every class, with one warning"
                            + " for each that `default` would reject.")
            .withTradeOffs(
                    "`strict` rejects the application's own classes until they are declared or allowed.",
                    "With `off` or `warn`, anyone who can write entries can run code in every JVM that"
                            + " reads them.")
            .onlyFor(APPLICATIONS);

    static final Setting<SingleNodeFilterMode> SINGLE_NODE_FILTER = Setting.of(
                    "serialization.single-node",
                    SettingType.choice("word", List.of(SingleNodeFilterMode.values())),
                    SingleNodeFilterMode.WARN,
                    "How a single node, whose entries all come from its own JVM, treats a class that"
                            + " `serialization.filter=default` would reject in a cluster. `warn`: stores it and logs"
                            + " one warning per class. `reject`: rejects it as a cluster does; use this in tests.")
            .onlyFor(Set.of(NodeRole.SINGLE_NODE));

    static final Setting<Long> MAX_DEPTH = Setting.of(
                    "serialization.max-depth",
                    SettingType.count("number of objects", 20, 100_000),
                    (long) StandardMarshaller.DEFAULT_MAX_DEPTH,
                    "The maximum nesting depth of objects in a key, a value or a session attribute. A"
                            + " collection counts as one level, so a many-to-many graph needs up to three per entity."
                            + " Use the same on all nodes; release 0.2.0 reads up to 90. Hibernate regions always use"
                            + " the default.")
            .withTradeOffs(
                    "Deep graphs are rejected.",
                    "Each level takes up to 1.5 KB of thread stack, so raise `-Xss` when you exceed the" + " default.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> MAX_ENTRIES = Setting.of(
                    "max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000_000L)
                            .orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    10_000L,
                    "The maximum number of entries in the cache. Beyond it, entries are evicted.")
            .withTradeOffs(
                    "Entries are evicted before they are used again.", "The heap fills up; `unlimited` has no bound.");

    static final Setting<Long> MAX_BYTES = Setting.of(
                    "max-bytes",
                    SettingType.size(KB, 16_384 * GB).orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    64 * MB,
                    "The maximum total size of the cache's stored keys and values. Beyond it, entries are"
                            + " evicted.")
            .withTradeOffs("As for `max-entries`.", "As for `max-entries`.");

    static final Setting<Duration> TIME_TO_LIVE = Setting.of(
                    "time-to-live",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("none", CacheSettingsLayer.NO_TIME_TO_LIVE),
                    CacheSettingsLayer.NO_TIME_TO_LIVE,
                    "The TTL of an entry after its creation or last update. Applies only if the cache's"
                            + " JCache configuration leaves the expiry policy at eternal.")
            .withTradeOffs("Entries expire before they are used again.", "Readers see stale data for longer.");

    static final Setting<Boolean> PARTITIONED = Setting.of(
                    "partitioned",
                    SettingType.bool(),
                    false,
                    "Whether the cache's entries are spread over the shards. It is fixed when the cache is"
                            + " created, and the bounds apply to the whole cache. Hibernate regions, sessions and"
                            + " feature flags cannot be partitioned: `caches.default` and patterns skip them.")
            .onlyFor(Set.of(NodeRole.SERVER, NodeRole.CLIENT));

    static final Setting<Boolean> DECLARED = Setting.of(
                    "declared",
                    SettingType.bool(),
                    false,
                    "Whether the cache exists without `createCache`: `getCacheNames` lists it, and `getCache` creates"
                            + " it with the requested types. `caches.default` and patterns declare only caches that"
                            + " have a setting under their own name.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> REFRESH_AFTER = Setting.of(
                    "refresh-after",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("off", Duration.ZERO),
                    Duration.ZERO,
                    "The entry age after which a hit triggers a background reload on one node. The hit"
                            + " still returns immediately. Applies to read-through caches and to `get(key, loader)` on"
                            + " this node. An annotated method is refreshed in the thread of one caller.")
            .withTradeOffs(
                    "The data source is read often.",
                    "Entries expire before they are refreshed, and a caller waits for the load.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> STATISTICS = Setting.of(
                    "statistics",
                    SettingType.bool(),
                    null,
                    "Whether statistics are enabled when the cache is created. If not set, its JCache"
                            + " configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> MANAGEMENT = Setting.of(
                    "management",
                    SettingType.bool(),
                    null,
                    "Whether the configuration MXBean is registered when the cache is created. If not set,"
                            + " its JCache configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<ReadLevel> READ_LEVEL = Setting.of(
                    "read-level",
                    SettingType.choice("word", List.of(ReadLevel.values())),
                    ReadLevel.LINEARIZABLE,
                    "The consistency of reads in a cluster. `linearizable`: the latest acknowledged value."
                            + " `session`: read-your-writes and monotonic reads within this JVM. `eventual`: whatever"
                            + " the nearest replica has.")
            .withTradeOffs(
                    "`session` and `eventual` may return stale values; on a partitioned member, for as long"
                            + " as the partition lasts.",
                    "`linearizable` costs a round trip without a read lease, and fails without a quorum.")
            .onlyFor(Set.of(NodeRole.MEMBER, NodeRole.CLIENT));

    static final Setting<Boolean> NEAR_CACHE = Setting.of(
                    "near-cache",
                    SettingType.onOff(),
                    true,
                    "Whether deserialized values are cached in this JVM, so that a hit skips"
                            + " deserialization. On a member this does not affect consistency, because every read"
                            + " looks up the current entry. On a client the near cache also saves the round trip; it"
                            + " serves `linearizable` reads only while the client holds a `read-lease`, so they stay"
                            + " linearizable.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> NEAR_CACHE_MAX_ENTRIES = Setting.of(
                    "near-cache-max-entries",
                    SettingType.count("number of entries", 1, 1_000_000_000L),
                    NearBounds.DEFAULT_MAX_ENTRIES,
                    "The maximum number of near-cache entries. With the default, `memory.max` usually bounds the near caches first.")
            .withTradeOffs(
                    "Hits deserialize their value, and on a client cost a round trip.",
                    "The near cache takes heap in addition to the entries.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> NEAR_CACHE_MAX_STALENESS = Setting.of(
                    "near-cache-max-staleness",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
                    Duration.ofSeconds(1),
                    "The staleness bound for `session` and `eventual` reads on a client. A near-cache entry"
                            + " that was overwritten longer ago is never served, even if the connection that delivers"
                            + " invalidations fails. Invalidations usually arrive within milliseconds.")
            .withTradeOffs(
                    "A short stall of the connection sends every read to a member.",
                    "A partitioned client serves stale values for longer.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<ValueFormat> MARSHALLER = Setting.of(
                    "marshaller",
                    SettingType.choice("word", List.of(ValueFormat.values())),
                    ValueFormat.JAVA,
                    "How this JVM serializes the values of a JCache or Spring cache. `java`: compact forms"
                            + " for simple types, otherwise Java serialization. `json`: Jackson 3 or 2, which must be"
                            + " on the class path; for declared types, which need not be `Serializable`. A node with"
                            + " `json` reads both formats; a node with `java` treats JSON entries as misses. A"
                            + " `valueMarshaller` in the cache's configuration takes precedence.")
            .onlyFor(APPLICATIONS);

    static final Setting<Compression> COMPRESSION = Setting.of(
                    "compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How this JVM compresses large values before writing them. `lz4`: fast; needs"
                            + " `at.yawk.lz4:lz4-java` on the class path. `zstd`: smaller, but slower to write; needs"
                            + " `com.github.luben:zstd-jni`. A value that does not shrink is stored uncompressed."
                            + " Nodes may differ: each reads every format for which it has the library. Does not apply"
                            + " to values with a custom marshaller.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> COMPRESSION_THRESHOLD = Setting.of(
                    "compression-threshold",
                    SettingType.size(64, 128 * MB),
                    KB,
                    "The serialized size from which values are compressed.")
            .withTradeOffs("Compressing small values costs CPU and saves little.", "Large values stay uncompressed.")
            .onlyFor(APPLICATIONS);

    /** The settings of the node, in the order in which they are printed. */
    static final List<Setting<?>> NODE = List.of(
            CLUSTER_NAME,
            DURABILITY,
            DIRECTORY,
            LISTEN,
            PLAINTEXT,
            TLS,
            TLS_CERTIFICATE,
            TLS_KEY,
            TLS_KEYSTORE,
            TLS_KEYSTORE_PASSWORD_FILE,
            TLS_KEYSTORE_PASSWORD,
            TLS_TRUST,
            TLS_CLIENT_CERTIFICATE,
            ACCESS_FILE,
            TOKEN_FILE,
            TOKEN,
            MEMBERS,
            MEMBERS_DNS,
            MEMBERS_FILE,
            MEMBERS_COUNT,
            MEMBERS_VOTERS,
            MEMBERS_AWAY,
            LOST_MAJORITY,
            MEMBER,
            JOIN,
            SERVERS,
            START_WITHOUT_SERVERS,
            OPERATION_TIMEOUT,
            READ_LEASE,
            FEATURE_LEVEL,
            LINK_COMPRESSION,
            SNAPSHOT_ENTRIES,
            SNAPSHOT_BYTES,
            SNAPSHOT_INTERVAL,
            MEMORY_MAX,
            KEY_LIMIT,
            VALUE_LIMIT,
            LOG_ENTRY_LIMIT,
            CONNECTION_LIMIT,
            ADDRESS_LIMIT,
            CACHE_LIMIT,
            SHARD_NAME,
            SHARD_HOME,
            ADMIN,
            ADMIN_CLIENT_CERTIFICATE,
            ALLOWED_CLASSES,
            CLASS_FILTER,
            SINGLE_NODE_FILTER,
            MAX_DEPTH);

    /** The settings of each cache. */
    static final List<Setting<?>> CACHE = List.of(
            MAX_ENTRIES,
            MAX_BYTES,
            TIME_TO_LIVE,
            PARTITIONED,
            DECLARED,
            REFRESH_AFTER,
            STATISTICS,
            MANAGEMENT,
            READ_LEVEL,
            NEAR_CACHE,
            NEAR_CACHE_MAX_ENTRIES,
            NEAR_CACHE_MAX_STALENESS,
            MARSHALLER,
            COMPRESSION,
            COMPRESSION_THRESHOLD);

    /** The node settings that apply to clients only. */
    static final List<Setting<?>> CLIENTS_ONLY = NODE.stream()
            .filter(setting -> setting.roles().equals(Set.of(NodeRole.CLIENT)))
            .toList();

    private static final Map<String, Setting<?>> NODE_BY_KEY = byKey(NODE);
    private static final Map<String, Setting<?>> CACHE_BY_KEY = byKey(CACHE);

    private SettingTable() {}

    /** Returns the setting of a full key, or null if there is none. */
    static @Nullable Setting<?> find(String key) {
        if (!key.startsWith(CACHES)) {
            return NODE_BY_KEY.get(key);
        }
        int lastDot = key.lastIndexOf('.');
        return lastDot > CACHES.length() ? CACHE_BY_KEY.get(key.substring(lastDot + 1)) : null;
    }

    /** Returns the cache name or pattern in the full key of a cache setting. */
    static String cacheIn(String key) {
        return key.substring(CACHES.length(), Math.max(CACHES.length(), key.lastIndexOf('.')));
    }

    static String cacheKey(String cache, Setting<?> setting) {
        return CACHES + cache + "." + setting.key();
    }

    /** Returns whether the key is a prefix of other keys, such as {@code snapshot}. A cache name is not a section. */
    static boolean isSection(String key) {
        String start = key + ".";
        return start.equals(CACHES)
                || NODE.stream().anyMatch(setting -> setting.key().startsWith(start));
    }

    /** Returns the full keys of all settings, with the given name for the cache settings. */
    static List<String> keys(String cache) {
        List<String> keys = new ArrayList<>();
        NODE.forEach(setting -> keys.add(setting.key()));
        CACHE.forEach(setting -> keys.add(cacheKey(cache, setting)));
        return keys;
    }

    private static Map<String, Setting<?>> byKey(List<Setting<?>> settings) {
        return settings.stream().collect(Collectors.toUnmodifiableMap(Setting::key, Function.identity()));
    }
}
