package io.concordcache.raft.config;

import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.ValueFormat;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.LostMajority;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryLimit;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.tls.Security;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** All settings there are. To add one, add it here, to the record that carries it, and to the tests' {@code SettingSamples}. */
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
            ValueType.name(),
            MemberSettings.DEFAULT_CLUSTER_NAME,
            "The name of the cluster that the node belongs to. Nodes of different names never exchange" + " entries.");

    static final Setting<Durability> DURABILITY = Setting.of(
                    "durability",
                    ValueType.choice("word", List.of(Durability.values())),
                    Durability.MEMORY,
                    "What the entries survive. `memory`: nothing, they end with the last cache manager of the node, and those"
                            + " of a cluster when more than half of its members have ended."
                            + " A running member of a `memory` cluster also has its entries in temporary files, in `/dev/shm` or"
                            + " `java.io.tmpdir`."
                            + " `disk`: a crash of the process. `fsync`: a loss of power; each write waits for the"
                            + " disk. `disk` and `fsync` demand `directory`, `memory` forbids it.")
            .harm(
                    "`memory` loses every entry at the end of the process; `disk` may lose the last writes at a loss of"
                            + " power.",
                    "`fsync` makes every write wait for the disk, from tenths of a millisecond to tens of"
                            + " milliseconds.")
            .onlyFor(STORES);

    static final Setting<Path> DIRECTORY = Setting.of(
                    "directory",
                    ValueType.directory().orWord("none", null),
                    null,
                    "Where the log and the snapshots are kept. Created if missing; one node per directory. Only with"
                            + " durability `disk` or `fsync`. For a directory named `none` write `./none`.")
            .onlyFor(STORES);

    static final Setting<HostPort> LISTEN = Setting.of(
                    "listen",
                    ValueType.address().orWord("none", null),
                    null,
                    "The address on which the node listens. With `none` a member listens on its own address. A single node in an"
                            + " application opens no port, and warns if this is set. Without"
                            + " TLS whoever reaches the port can read and write the entries, so only a loopback address is"
                            + " accepted then, unless `plaintext` says otherwise.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> TLS = Setting.of(
                    "tls.enabled",
                    ValueType.bool(),
                    false,
                    "Whether all connections use TLS (1.3): those of members with each other and those of clients. The same on"
                            + " all members and clients. The files are looked at each second; when they have changed, new"
                            + " connections use what they hold, and when they are broken, what they held before. See"
                            + " `SECURITY.md`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_CERTIFICATE = Setting.of(
                    "tls.certificate",
                    ValueType.directory().orWord("none", null),
                    null,
                    "PEM file with the certificate of this node, followed by those between it and its authority. That of a"
                            + " member must name the host by which the others reach it, as a subject alternative name, and must"
                            + " be good for servers and clients.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEY = Setting.of(
                    "tls.key",
                    ValueType.directory().orWord("none", null),
                    null,
                    "PEM file with the private key of `tls.certificate`: as PKCS #8, with a password or without, as PKCS #1 or as"
                            + " SEC 1. Let nobody but the account of the node read it.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE = Setting.of(
                    "tls.keystore",
                    ValueType.directory().orWord("none", null),
                    null,
                    "PKCS #12 or JKS file with the certificate and the key of this node, in place of `tls.certificate` and"
                            + " `tls.key`.")
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_KEYSTORE_PASSWORD_FILE = Setting.of(
                    "tls.keystore-password-file",
                    ValueType.directory().orWord("none", null),
                    null,
                    "File whose first line is the password of `tls.keystore`, or of `tls.key` if that is encrypted, and of"
                            + " `tls.trust` if that is a PKCS #12 or JKS file.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_KEYSTORE_PASSWORD = Setting.of(
                    "tls.keystore-password",
                    ValueType.text("password", "a password").orWord("none", null),
                    null,
                    "The password itself, in place of `tls.keystore-password-file`. Only as an environment variable or"
                            + " in the `Properties`: anywhere else it could be seen. It is never shown.")
            .asSecret()
            .onlyFor(NETWORKED);

    static final Setting<Path> TLS_TRUST = Setting.of(
                    "tls.trust",
                    ValueType.directory().orWord("none", null),
                    null,
                    "PEM, PKCS #12 or JKS file with the certificates of the authorities that others must be signed by. Whoever has"
                            + " a certificate from one of them is let in: use an authority for this cluster alone.")
            .onlyFor(NETWORKED);

    static final Setting<String> TLS_CLIENT_CERTIFICATE = Setting.of(
                    "tls.client-certificate",
                    ValueType.choiceOf("word", "required", "optional"),
                    "required",
                    "Whether members refuse clients that show no certificate. Members must show theirs to each other in any"
                            + " case.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> ACCESS_FILE = Setting.of(
                    "access.file",
                    ValueType.directory().orWord("none", null),
                    null,
                    "File that says which clients may read, write and administer which caches, by the names in their"
                            + " certificates or by tokens; see `SECURITY.md` for its lines. With `none` every client may do"
                            + " everything. Only with `tls.enabled`. The admin port of a server goes by it, too. Read again when"
                            + " it has changed; the same on all members makes sense.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> TOKEN_FILE = Setting.of(
                    "token.file",
                    ValueType.directory().orWord("none", null),
                    null,
                    "File whose first line is the token that this client shows to the members. Only with `tls.enabled`. Read at"
                            + " the start.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<String> TOKEN = Setting.of(
                    "token.value",
                    ValueType.text("token", "a token").orWord("none", null),
                    null,
                    "The token itself, in place of `token.file`. Only as an environment variable or in the"
                            + " `Properties`: anywhere else it could be seen. It is never shown.")
            .asSecret()
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Long> CONNECTION_LIMIT = Setting.of(
                    "limits.connections",
                    ValueType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) Security.Limits.DEFAULT.connections(),
                    "How many connections others may have to the port of a member; more are closed at once. A client"
                            + " has two to each member that it uses, members have a few to each other.")
            .harm("Clients, and members too, are turned away.", "Each takes a thread and some hundred KB.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> ADDRESS_LIMIT = Setting.of(
                    "limits.connections-per-address",
                    ValueType.count("number of connections", 1, Integer.MAX_VALUE),
                    (long) Security.Limits.DEFAULT.connectionsPerAddress(),
                    "How many of them may come from one address.")
            .harm(
                    "Many clients behind one address are turned away.",
                    "One faulty machine can use up the connections of all.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> CACHE_LIMIT = Setting.of(
                    "limits.caches",
                    ValueType.count("number of caches", 1, Integer.MAX_VALUE),
                    (long) Security.Limits.DEFAULT.caches(),
                    "How many caches there may be; one more is refused. The member that leads decides.")
            .harm("Caches cannot be created.", "A faulty caller can fill the memory with empty caches.")
            .onlyFor(STORES);

    static final Setting<String> PLAINTEXT = Setting.of(
                    "plaintext",
                    ValueType.choiceOf("word", "loopback", "allowed"),
                    "loopback",
                    "Where a member may listen without TLS: on a loopback address alone, or anywhere.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> MEMBERS = Setting.of(
                    "members",
                    ValueType.members().orWord("none", null),
                    null,
                    "The members with which the cluster starts, this one included: 1, 3, 5 or 7, the same list on each. With"
                            + " `none` the node stands alone. Once the cluster exists its log knows its members, and the list"
                            + " only tells whom to ask. A DNS name that resolves to all members is given by `members.dns`, a file by `members.file`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> MEMBERS_DNS = Setting.of(
                    "members.dns",
                    ValueType.address().orWord("none", null),
                    null,
                    "A DNS name that resolves to the addresses of all members, with the port that all of them use; in place of"
                            + " `members`. Looked up at the start, for a minute at most until it gives `members.count`"
                            + " addresses. Members whose addresses have names of their own below this one in DNS, as the pods of"
                            + " a StatefulSet of Kubernetes do (`concord-0.concord.…`), are known by these names, and come back"
                            + " with another address; others are known by their addresses, which then must stay. Certificates"
                            + " must name what a member is known by.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> MEMBERS_FILE = Setting.of(
                    "members.file",
                    ValueType.directory().orWord("none", null),
                    null,
                    "A file that names the members as `members` does, one a line, in place of it. Read at each start, so it can change"
                            + " while members run: the cluster knows who belongs to it, and the file tells those who come whom to ask. `#`"
                            + " begins a comment.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_COUNT = Setting.of(
                    "members.count",
                    ValueType.count("number of members", 1, 99),
                    3L,
                    "How many members `members.dns` stands for. Addresses come one by one while a cluster is deployed, so the"
                            + " name alone does not tell. Where `members.voters` is a number, there may be more, and fewer once the"
                            + " cluster exists. A list that stays shorter for 30 s is used as it is: members without a directory may"
                            + " bootstrap from it, members with one only join.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_VOTERS = Setting.of(
                    "members.voters",
                    ValueType.count("number of members", 1, 7).orWord("all", (long) ClusterSettings.ALL),
                    (long) ClusterSettings.ALL,
                    "How many members vote at most: 1, 3 or 5, the same on all. With a number, members come and go without"
                            + " a command: whoever starts with the name of the cluster and an empty directory is taken in."
                            + " Those beyond the number are replicas. They answer reads from memory as the others do, and"
                            + " one of them takes the place of a voting member that leaves, or stays away. With `all` each"
                            + " member votes, and an operator adds and removes members.")
            .harm(
                    "With 1 the loss of one member may lose writes and stops the cluster.",
                    "Each write waits for more members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Duration> MEMBERS_AWAY = Setting.of(
                    "members.away",
                    ValueType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    ClusterSettings.DEFAULT_AWAY,
                    "After so long without an answer a member is replaced by another, where `members.voters` is a number. If"
                            + " it comes back later, it rejoins and gets the data from the others. With `lost-majority` `start-empty`"
                            + " members that have lost their data wait so long for the others.")
            .harm(
                    "A restart or a pause is enough to lose the place, and everything is sent again.",
                    "The cluster survives one failure less for so long.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<LostMajority> LOST_MAJORITY = Setting.of(
                    "lost-majority",
                    ValueType.choice("word", List.of(LostMajority.values())),
                    LostMajority.WAIT,
                    "What members do after more than half of them have come back without their data. `wait`: nothing, until the"
                            + " others come back, or `concord members recover` lets them go on with what they have. `start-empty`:"
                            + " they begin an empty cluster, and members that still have data drop it and join; a first start"
                            + " then needs more than half of the members, not all. The same on all members. Only where `members`"
                            + " names all of them, and not with `members.voters`.")
            .harm(
                    "`wait` stops the cluster until somebody acts.",
                    "`start-empty` loses everything. If two instances of one name run at a time, or an old directory comes"
                            + " back, two clusters may answer.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<String> MEMBER = Setting.of(
                    "member",
                    ValueType.text("id or address", "a:7800 or one").orWord("none", null),
                    null,
                    "Which of the members this node is. With `none` it is the only one whose address belongs to this"
                            + " machine. Where `members.voters` is a number, a member that the list does not name gives its address,"
                            + " too: `d=host:7800`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> JOIN = Setting.of(
                    "join",
                    ValueType.bool(),
                    false,
                    "Whether this node waits, with an empty directory, to be added to a cluster that exists; `members` then"
                            + " names this node and members to ask.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> SERVERS = Setting.of(
                    "servers",
                    ValueType.members().orWord("none", null),
                    null,
                    "The servers of a cluster that this JVM uses as a client, without being a member; the same as a URI of the"
                            + " form `concord://host:port,host:port`. Some are enough, the others are learnt from them.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Boolean> START_WITHOUT_SERVERS = Setting.of(
                    "start-without-servers",
                    ValueType.bool(),
                    false,
                    "Whether a client starts although no server answers within `operation-timeout`. Its calls then fail at once, as in"
                            + " any outage, until it has connected. Servers that refuse the client still fail the start.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Duration> OPERATION_TIMEOUT = Setting.of(
                    "operation-timeout",
                    ValueType.duration(Duration.ofMillis(100), Duration.ofDays(1)),
                    MemberSettings.DEFAULT_OPERATION_TIMEOUT,
                    "The longest time that one cache operation, the start of the node or its end waits before it"
                            + " fails. On a member, 40 % of it limits the election timeout of a large store.")
            .harm(
                    "Operations fail in a pause for garbage collection or a slow disk write, though the node is well;"
                            + " the outcome of such a write is unknown.",
                    "Threads of the application hang that long when the node cannot answer.");

    static final Setting<Duration> READ_LEASE = Setting.of(
                    "read-lease",
                    ValueType.duration(Duration.ofMillis(1), Duration.ofHours(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE,
                    "How long a member of a cluster may answer linearizable reads from its own memory, without a"
                            + " message, after the cluster has allowed it to; it asks three times as often while such reads"
                            + " come. Writes wait until every member with such a lease has them. Each member decides for"
                            + " itself; where more than 7 vote there are none. With `off` its reads ask a majority. A"
                            + " client gets a lease from the member that it talks to, for what it has near copies of; with"
                            + " `off` there, or here, it asks a member for each linearizable read.")
            .harm(
                    "In a pause for garbage collection the lease lapses, and reads ask a majority until the next one.",
                    "When a member or a client ends without notice, writes wait as long.")
            .onlyFor(NETWORKED);

    static final Setting<Long> FEATURE_LEVEL = Setting.of(
                    "feature-level",
                    ValueType.count("level", FeatureLevel.INITIAL, FeatureLevel.LATEST)
                            .orWord("auto", (long) MemberSettings.AUTO_LEVEL),
                    (long) MemberSettings.AUTO_LEVEL,
                    "The [feature level](upgrades.md#feature-levels) to raise the store to, as soon as all members support it. With"
                            + " `auto` a new store starts at the newest level, and an existing one keeps its level until"
                            + " `concord upgrade finalize`. The level never falls.")
            .harm(
                    "Newer features are off; at 1 a slow load can store a stale value.",
                    "Members cannot be rolled back to a release that lacks the level.")
            .onlyFor(STORES);

    static final Setting<Compression> LINK_COMPRESSION = Setting.of(
                    "link-compression",
                    ValueType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How a member of a cluster compresses what it sends to the others: the log, snapshots, writes that it hands"
                            + " to the leader; for members that are far apart. `lz4` needs the library"
                            + " `at.yawk.lz4:lz4-java`, `zstd` makes it smaller and takes longer, and needs"
                            + " `com.github.luben:zstd-jni`. A member without the library is sent everything as it is, and the"
                            + " log says so. The same on all members makes sense, since each may lead. Values that are"
                            + " compressed already, by the setting `compression`, gain nothing.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> SNAPSHOT_ENTRIES = Setting.of(
                    "snapshot.entries",
                    ValueType.count("number of log entries", 1, 1_000_000_000),
                    SnapshotTriggers.DEFAULT.entries(),
                    "A snapshot is taken, and the log before it deleted, once so many log entries were applied since"
                            + " the last one. The first of the three snapshot limits that is reached counts. A limit that you do not set"
                            + " fires only when the last snapshot and the log together are twice as large as a new snapshot.")
            .harm(
                    "The node is busy writing snapshots; each holds all entries.",
                    "The log grows, and a restart replays it.")
            .onlyFor(STORES);

    static final Setting<Long> SNAPSHOT_BYTES = Setting.of(
                    "snapshot.bytes",
                    ValueType.size(64 * KB, 64 * GB),
                    SnapshotTriggers.DEFAULT.bytes(),
                    "A snapshot is taken once the log has grown by so much since the last one, and by at least that"
                            + " snapshot's size. If it is not set, it waits as `snapshot.entries` does.")
            .harm(
                    "As for `snapshot.entries`.",
                    "The log fills the disk, or the memory where the temporary directory is a tmpfs.")
            .onlyFor(STORES);

    static final Setting<Duration> SNAPSHOT_INTERVAL = Setting.of(
                    "snapshot.interval",
                    ValueType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    SnapshotTriggers.DEFAULT.interval(),
                    "A snapshot is taken after this time if anything was written since the last one. If it is not set, it waits as"
                            + " `snapshot.entries` does.")
            .harm("As for `snapshot.entries`.", "A rarely written node replays a longer log at its restart.")
            .onlyFor(STORES);

    static final Setting<Long> KEY_LIMIT = Setting.of(
                    "limits.key",
                    ValueType.size(64, MB),
                    (long) SizeLimits.DEFAULT.keyBytes(),
                    "The largest key, as stored. A larger one is refused before anything is written. At most half of"
                            + " `limits.log-entry`. Each node checks its own writes, as for `limits.value`.")
            .harm(
                    "Operations with legitimate keys fail.",
                    "Every key is kept in memory and in each log entry that touches it; a faulty caller can fill"
                            + " both.");

    static final Setting<Long> VALUE_LIMIT = Setting.of(
                    "limits.value",
                    ValueType.size(KB, 128 * MB),
                    (long) SizeLimits.DEFAULT.valueBytes(),
                    "The largest value, as stored. A larger one is refused before anything is written. Each node checks its"
                            + " own writes: a server those of its HTTP API, not those of its clients. Use the same on all"
                            + " nodes.")
            .harm(
                    "Operations with legitimate values fail.",
                    "One huge value holds up all operations behind it and takes several times its size in memory.");

    static final Setting<MemoryLimit> MEMORY_MAX = Setting.of(
                    "memory.max",
                    ValueType.memory(4 * MB).orWord("auto", MemoryLimit.AUTO),
                    MemoryLimit.AUTO,
                    "The heap that the store may use for entries, near caches and buffers. Near it, entries of bounded caches"
                            + " are evicted; at it, writes that add data are refused. The lowest budget of all members applies."
                            + " `auto` is 65% of the heap on a member and 20% on a client, shared by the stores of a JVM.")
            .harm(
                    "Entries are evicted before they are used again, or writes are refused.",
                    "The JVM spends its time in GC or runs out of memory, sooner if it also runs an application.");

    static final Setting<Long> LOG_ENTRY_LIMIT = Setting.of(
                    "limits.log-entry",
                    ValueType.size(64 * KB, 4 * MB - KB),
                    (long) SizeLimits.DEFAULT.logEntryBytes(),
                    "The largest entry of the replicated log. Larger writes are divided. The transport carries less"
                            + " than 4MB.")
            .harm(
                    "Large values and bulk operations take many log entries.",
                    "One log entry delays the small ones behind it for longer.");

    static final Setting<List<String>> ALLOWED_CLASSES = Setting.of(
                    "serialization.allow",
                    ValueType.classPatterns(),
                    List.of(),
                    "Classes that keys and values may be of besides those that `serialization.filter` admits, with what"
                            + " their fields are declared as. A later source replaces the whole list.")
            .harm(
                    "Operations with such classes fail; the message names them.",
                    "A class that runs code while it is read is a way in for whoever can write entries; `**` switches"
                            + " the protection off.")
            .onlyFor(APPLICATIONS);

    static final Setting<HostPort> ADMIN = Setting.of(
                    "admin",
                    ValueType.address().orWord("none", null),
                    null,
                    "Where `concord server` serves the console, the HTTP API, health and metrics; `none` for nowhere. On an"
                            + " address that others reach only with `tls.enabled` and `access.file`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<String> ADMIN_CLIENT_CERTIFICATE = Setting.of(
                    "admin-client-certificate",
                    ValueType.choiceOf("word", "required", "optional"),
                    "optional",
                    "Whether callers of the port `admin` must show a certificate, health probes too.")
            .onlyFor(Set.of(NodeRole.SERVER));
    static final Setting<FilterMode> CLASS_FILTER = Setting.of(
                    "serialization.filter",
                    ValueType.choice("word", List.of(FilterMode.values())),
                    FilterMode.DEFAULT,
                    "Which classes keys and values may be of without being named. `strict`: the declared key and value"
                            + " types of the caches, what their fields are declared as, and harmless classes of the JDK."
                            + " `default`: also the subclasses of those types, plain data, whose code shows that reading"
                            + " it runs nothing else, and common collections of libraries; in a store alone without a"
                            + " port, see `serialization.single-node`. `off`: every class. `warn`: every class, with one"
                            + " warning for each that `default` refuses.")
            .harm(
                    "`strict` refuses what the application itself stores until it is declared or allowed.",
                    "With `off` and `warn`, whoever can write entries can run code in each JVM that reads them.")
            .onlyFor(APPLICATIONS);

    static final Setting<SingleNodeFilter> SINGLE_NODE_FILTER = Setting.of(
                    "serialization.single-node",
                    ValueType.choice("word", List.of(SingleNodeFilter.values())),
                    SingleNodeFilter.WARN,
                    "What a store alone without a port, whose entries come from this JVM, does with a class that"
                            + " `serialization.filter=default` refuses in a cluster. `warn`: stores it, and logs one warning for"
                            + " each class. `reject`: refuses it as a cluster does; use this in tests.")
            .onlyFor(Set.of(NodeRole.SINGLE_NODE));

    static final Setting<Long> MAX_DEPTH = Setting.of(
                    "serialization.max-depth",
                    ValueType.count("number of objects", 20, 100_000),
                    (long) StandardMarshaller.DEFAULT_MAX_DEPTH,
                    "How many objects may be nested in each other in a key, a value or a session attribute. A collection"
                            + " counts as one, so a many-to-many graph needs up to three for each entity. Use the same on"
                            + " all nodes; release 0.2.0 reads up to 90. Hibernate's regions always have the default.")
            .harm(
                    "Deep graphs are refused.",
                    "A level takes up to 1.5 KB of a thread's stack, so above the default `-Xss` must grow too.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> MAX_ENTRIES = Setting.of(
                    "max-entries",
                    ValueType.count("number of entries", 1, 1_000_000_000_000L)
                            .orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    10_000L,
                    "How many entries the cache holds; beyond it entries are evicted.")
            .harm("Entries are evicted before they are used again.", "The heap fills up; `unlimited` has no bound.");

    static final Setting<Long> MAX_BYTES = Setting.of(
                    "max-bytes",
                    ValueType.size(KB, 16_384 * GB).orWord(CacheSettings.UNLIMITED_WORD, CacheSettings.UNLIMITED),
                    64 * MB,
                    "How many bytes of keys and values, as stored, the cache holds; beyond it entries are evicted.")
            .harm("As for `max-entries`.", "As for `max-entries`.");

    static final Setting<Duration> TIME_TO_LIVE = Setting.of(
                    "time-to-live",
                    ValueType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("none", CacheLayer.NO_TIME_TO_LIVE),
                    CacheLayer.NO_TIME_TO_LIVE,
                    "How long an entry lives after its creation or last update. Applies only to caches whose JCache"
                            + " configuration names no expiry policy, that is, leaves it at eternal; another is left as it is.")
            .harm("Entries expire before they are used again.", "Readers see old data for longer.");

    static final Setting<Duration> REFRESH_AFTER = Setting.of(
                    "refresh-after",
                    ValueType.duration(Duration.ofMillis(1), Duration.ofDays(3650))
                            .orWord("off", Duration.ZERO),
                    Duration.ZERO,
                    "From this age of an entry on, a hit returns at once and one node reloads the value in the background. Applies to"
                            + " read-through caches and to `get(key, loader)` on this node.")
            .harm(
                    "The source of the values is read often.",
                    "Entries expire before they are refreshed, and a caller waits for the load.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> STATISTICS = Setting.of(
                    "statistics",
                    ValueType.bool(),
                    null,
                    "Whether statistics are collected from the creation of the cache on. Not set, its JCache configuration"
                            + " decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<Boolean> MANAGEMENT = Setting.of(
                    "management",
                    ValueType.bool(),
                    null,
                    "Whether the configuration MXBean is registered at the creation of the cache. Not set, its JCache"
                            + " configuration decides.")
            .onlyFor(APPLICATIONS);

    static final Setting<ReadLevel> READ_LEVEL = Setting.of(
                    "read-level",
                    ValueType.choice("word", List.of(ReadLevel.values())),
                    ReadLevel.LINEARIZABLE,
                    "What a read promises in a cluster. `linearizable`: the newest acknowledged value. `session`: this"
                            + " JVM's own writes, and never back in time. `eventual`: what the nearest replica has.")
            .harm(
                    "`session` and `eventual` may show old values, on a partitioned member for as long as it is.",
                    "`linearizable` costs a message where there is no read lease; it fails without a majority.")
            .onlyFor(Set.of(NodeRole.MEMBER, NodeRole.CLIENT));

    static final Setting<Boolean> NEAR_CACHE = Setting.of(
                    "near-cache",
                    ValueType.onOff(),
                    true,
                    "Whether decoded values are kept near the caller, so that a hit need not decode. On a member it makes no"
                            + " difference to what a read promises: the current entry is looked up each time. A client keeps"
                            + " copies of entries too. `linearizable` reads get them while the client has a `read-lease`, and keep"
                            + " their promise.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> NEAR_CACHE_MAX_ENTRIES = Setting.of(
                    "near-cache-max-entries",
                    ValueType.count("number of entries", 1, 1_000_000_000L),
                    10_000L,
                    "How many decoded values, and on a client copies, are kept near the caller.")
            .harm("Hits decode their value, and on a client cost a message.", "They take heap beside the entries.")
            .onlyFor(APPLICATIONS);

    static final Setting<Duration> NEAR_CACHE_MAX_STALENESS = Setting.of(
                    "near-cache-max-staleness",
                    ValueType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
                    Duration.ofSeconds(1),
                    "On a client, for reads of level `session` and `eventual`: no copy is served that was overwritten"
                            + " longer ago, whatever happens to the connection"
                            + " over which it hears of changes; usually it hears within milliseconds.")
            .harm(
                    "A short pause of the connection makes every read ask a member.",
                    "A client that is cut off serves old values for longer.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<ValueFormat> MARSHALLER = Setting.of(
                    "marshaller",
                    ValueType.choice("word", List.of(ValueFormat.values())),
                    ValueFormat.JAVA,
                    "How this JVM writes the values of a JCache or Spring cache. `java`: short forms and Java serialization."
                            + " `json`: by Jackson 3 or 2, which must be on the class path; for declared types, which need not be"
                            + " `Serializable`. A node with `json` reads both; to one with `java`, JSON entries are misses. A"
                            + " `valueMarshaller` in the cache's configuration takes precedence.")
            .onlyFor(APPLICATIONS);

    static final Setting<Compression> COMPRESSION = Setting.of(
                    "compression",
                    ValueType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How large values are compressed in this JVM before they are written. `lz4`: fast; needs the library"
                            + " `at.yawk.lz4:lz4-java` on the class path. `zstd`: smaller, slower to write; needs"
                            + " `com.github.luben:zstd-jni`. Values that do not become smaller are written as they are. Nodes may"
                            + " differ: each reads what any has written, if it has the library. Not for values with a marshaller"
                            + " of the application's own.")
            .onlyFor(APPLICATIONS);

    static final Setting<Long> COMPRESSION_THRESHOLD = Setting.of(
                    "compression-threshold",
                    ValueType.size(64, 128 * MB),
                    KB,
                    "Values of so many bytes and more, as stored, are compressed.")
            .harm("Small values cost time and gain little.", "Large values stay as large as they are.")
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

    /** The setting of a full key, or null if there is none. */
    static @Nullable Setting<?> find(String key) {
        if (!key.startsWith(CACHES)) {
            return NODE_BY_KEY.get(key);
        }
        int lastDot = key.lastIndexOf('.');
        return lastDot > CACHES.length() ? CACHE_BY_KEY.get(key.substring(lastDot + 1)) : null;
    }

    /** The cache name or pattern in the key of a cache's setting: what stands before the last dot. */
    static String cacheIn(String key) {
        return key.substring(CACHES.length(), Math.max(CACHES.length(), key.lastIndexOf('.')));
    }

    static String cacheKey(String cache, Setting<?> setting) {
        return CACHES + cache + "." + setting.key();
    }

    /** Whether other keys continue this one, as {@code snapshot}. What follows {@code caches} is a name, not one. */
    static boolean isSection(String key) {
        String start = key + ".";
        return start.equals(CACHES)
                || NODE.stream().anyMatch(setting -> setting.key().startsWith(start));
    }

    /** The full keys of all settings, those of a cache under the given name. */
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
