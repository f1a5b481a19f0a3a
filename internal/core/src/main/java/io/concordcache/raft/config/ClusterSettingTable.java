package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.CLUSTER_MEMBERS;
import static io.concordcache.raft.config.Setting.NETWORKED;
import static io.concordcache.raft.config.Setting.STORES;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Defines the settings for addresses, membership, replication and shards. */
final class ClusterSettingTable {
    static final Setting<String> CLUSTER_NAME = Setting.of(
            "cluster.name",
            SettingType.name(),
            MemberSettings.DEFAULT_CLUSTER_NAME,
            "The name of the cluster that the node belongs to. Nodes with different cluster names never exchange"
                    + " entries.");

    static final Setting<HostPort> LISTEN = Setting.of(
                    "listen",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address on which the member accepts connections from clients and other members. With `none`, a"
                            + " member uses its own address from the member list. Without TLS, anyone who can reach the"
                            + " port can read and write entries. Concord then accepts only a loopback address, unless"
                            + " `plaintext` is `allowed`. A single node inside an application opens no port, and logs a"
                            + " warning if this is set.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> MEMBERS = Setting.of(
                    "members",
                    SettingType.members().orWord("none", null),
                    null,
                    "The initial members of the cluster, including this node. Use the same list on every member. It"
                            + " must have 1, 3, 5 or 7 members, unless `members.voters` is a number. Once the cluster"
                            + " exists, its Raft log defines the membership, and a node uses this list only to find the"
                            + " cluster. You can set `members.dns` or `members.file` instead. An application with none"
                            + " of the three, and without `servers`, is a single node.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> MEMBERS_DNS = Setting.of(
                    "members.dns",
                    SettingType.address().orWord("none", null),
                    null,
                    "A DNS name that resolves to all members, with their common port, instead of `members`. At startup,"
                            + " the node repeats the lookup for about a minute, until DNS returns `members.count`"
                            + " addresses. If a member's address has its own DNS name under this name, Concord"
                            + " identifies the member by that name, and the member may restart with another address."
                            + " The pods of a Kubernetes StatefulSet have such names (`concord-0.concord.…`). Concord"
                            + " identifies other members by their addresses. If those addresses can change, set"
                            + " `members.voters` to a number. With TLS, a member's certificate must contain the name or"
                            + " address that identifies the member.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> MEMBERS_FILE = Setting.of(
                    "members.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file that lists the members, one per line, instead of `members`. `#` starts a comment. The node"
                            + " reads the file only when it starts, so you may change the file while members run.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_COUNT = Setting.of(
                    "members.count",
                    SettingType.count("number of members", 1, 99),
                    3L,
                    "The number of addresses to expect from `members.dns`. Addresses appear one by one during a"
                            + " deployment, so DNS alone cannot tell when the list is complete. If `members.voters` is"
                            + " a number, DNS may return more addresses, or fewer once the cluster exists. In that"
                            + " mode, a node that still has too few addresses after 30 s continues with the shorter"
                            + " list. With `durability: memory` it may form a new cluster from that list, but with"
                            + " `disk` or `fsync` it only joins an existing cluster.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_VOTERS = Setting.of(
                    "members.voters",
                    SettingType.count("number of members", 1, 7)
                            .withAllowed("1, 3, 5 or 7")
                            .orWord("all", (long) ClusterSettings.ALL),
                    (long) ClusterSettings.ALL,
                    "The maximum number of voting members. It must be the same on all members. With `all`, every member"
                            + " votes, and an operator adds and removes members. A number enables dynamic membership:"
                            + " the cluster automatically admits a node that starts with the same `cluster.name` and an"
                            + " empty data directory. Members beyond the number are learners, which the status shows as"
                            + " `replica`. A learner does not vote, but serves reads from memory as a voter does. When"
                            + " a voter leaves or stays unreachable, a learner takes its place.")
            .withTradeOffs(
                    "With 1, losing the only voter stops the cluster and may lose writes.",
                    "Each write waits for more members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Duration> MEMBERS_AWAY = Setting.of(
                    "members.away",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    ClusterSettings.DEFAULT_AWAY,
                    "How long a member may be unreachable before the cluster replaces it, if `members.voters` is a"
                            + " number. A member that returns later joins again, and copies the data from the others."
                            + " With `lost-majority: start-empty`, the setting has a second meaning: how long members"
                            + " that have lost their data wait for the others before they form an empty cluster.")
            .withTradeOffs(
                    "After a mere restart or pause, a member has been removed and must copy all data again.",
                    "After a real failure, the cluster tolerates fewer further failures for longer.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<LostMajorityPolicy> LOST_MAJORITY = Setting.of(
                    "lost-majority",
                    SettingType.choice("word", List.of(LostMajorityPolicy.values())),
                    LostMajorityPolicy.WAIT,
                    "What the cluster does after a majority of its members has restarted without data. The setting must"
                            + " be the same on all members. With `wait`, the cluster is unavailable until the other"
                            + " members return, or until you run `concord members recover` to continue with the"
                            + " remaining data. With `start-empty`, the members form an empty cluster, and members that"
                            + " still have data discard it and join. The cluster's very first start then also needs"
                            + " only a quorum, instead of all members. `start-empty` requires that `members` lists all"
                            + " members, and cannot be combined with `members.voters`.")
            .withTradeOffs(
                    "`wait` can keep the cluster unavailable until an operator acts.",
                    "`start-empty` loses all entries. It also risks two independent clusters (split brain) if two"
                            + " processes run as the same member at once, or if an old data directory reappears.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<String> MEMBER = Setting.of(
                    "member",
                    SettingType.text("id or address", "a:7800 or one").orWord("none", null),
                    null,
                    "Which of the listed members this node is, given as its id or its address. With `none`, Concord"
                            + " selects the only member whose address belongs to this machine. If `members.voters` is a"
                            + " number, a node that is not in the list can give both its id and its address, as in"
                            + " `d=host:7800`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> JOIN = Setting.of(
                    "join",
                    SettingType.bool(),
                    false,
                    "Whether this node, when it starts with an empty data directory, waits to be added to an existing"
                            + " cluster. `members` must then list this node and some of the existing members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> SERVERS = Setting.of(
                    "servers",
                    SettingType.members().orWord("none", null),
                    null,
                    "The servers that this JVM connects to as a client. Setting this is equivalent to using the URI"
                            + " `concord://host:port,host:port`. You need not list all servers, because the client"
                            + " discovers the others. To put several IPv6 addresses in a URI, write"
                            + " `concord:local?servers=[fd00::1]:7800,[fd00::2]:7800`.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Boolean> START_WITHOUT_SERVERS = Setting.of(
                    "start-without-servers",
                    SettingType.bool(),
                    false,
                    "Whether a client starts even if no server responds within `operation-timeout`. Until the client"
                            + " has connected, its cache calls fail fast, as in any outage. Startup still fails if a"
                            + " server rejects the client.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Duration> OPERATION_TIMEOUT = Setting.of(
                    "operation-timeout",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofDays(1)),
                    MemberSettings.DEFAULT_OPERATION_TIMEOUT,
                    "How long a cache operation may take before it fails. This also limits how long a client waits for"
                            + " a server at startup, but not how long a member takes to start. A member raises its Raft"
                            + " election timeout as the store grows, up to 40% of this setting.")
            .withTradeOffs(
                    "Operations on a healthy node fail during a GC pause or a slow disk write. Your application cannot"
                            + " tell whether such a write took effect.",
                    "Application threads block for this long when the node cannot respond.");

    static final Setting<Duration> READ_LEASE = Setting.of(
                    "read-lease",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofHours(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE,
                    "The duration of a read lease, during which a node serves linearizable reads from its own memory."
                            + " In return, each write waits until it has reached every node that holds a lease. A"
                            + " member that serves reads renews its lease three times within this duration. Each member"
                            + " uses its own setting. With `off`, or in a cluster of more than 7 voters, there is no"
                            + " lease, and the member's reads contact a quorum. A client gets the lease for its near"
                            + " cache from the member that it is connected to. If either of the two has `off`, the"
                            + " client sends each linearizable read to a member.")
            .withTradeOffs(
                    "The lease expires during a GC pause, and reads contact a quorum until it is renewed.",
                    "When a member or a client with a lease crashes, writes stall for this long.")
            .onlyFor(NETWORKED);

    static final Setting<Duration> READ_LEASE_KEEP_ALIVE = Setting.of(
                    "read-lease-keep-alive",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE_KEEP_ALIVE,
                    "How long a node keeps renewing its read lease after its last read. With `off`, the node renews the"
                            + " lease only while reads arrive.")
            .withTradeOffs(
                    "The first read after an idle period waits for one or two round trips.",
                    "Writes wait for nodes that no longer read.")
            .onlyFor(NETWORKED);

    static final Setting<Long> FEATURE_LEVEL = Setting.of(
                    "feature-level",
                    SettingType.count("level", FeatureLevel.MINIMUM, FeatureLevel.LATEST)
                            .orWord("auto", (long) MemberSettings.AUTO_LEVEL),
                    (long) MemberSettings.AUTO_LEVEL,
                    "The feature level to which Concord raises the store as soon as all members support it. With"
                            + " `auto`, a new store starts at the newest level. An existing store rises to level 4 once all running members are upgraded,"
                            + " and further only when you run `concord upgrade finalize`. The level never decreases.")
            .onlyFor(STORES);

    static final Setting<Compression> LINK_COMPRESSION = Setting.of(
                    "link-compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How a member compresses the log entries, snapshots and forwarded writes that it sends to other"
                            + " members. This helps when members are far apart. `lz4` needs `at.yawk.lz4:lz4-java`."
                            + " `zstd` compresses better but more slowly, and needs `com.github.luben:zstd-jni`. If a"
                            + " receiving member lacks the library, Concord logs this and sends it uncompressed data."
                            + " Use the same setting on all members, because any of them can become the leader. Values"
                            + " that a cache's `compression` setting has already compressed do not shrink further.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> ADMIN = Setting.of(
                    "admin",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address on which `concord server` serves the console, the HTTP API, health checks and metrics."
                            + " With `none`, the server opens no admin port. An address other than a loopback address"
                            + " requires `tls.enabled` and `access.file`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<String> SHARD_NAME = Setting.of(
                    "shard.name",
                    SettingType.text("name", "b").orWord("none", null),
                    null,
                    "The name of the shard that this server belongs to, if that is not the home shard. The shard's"
                            + " servers register under this name with the servers in `shard.home`, which you must also"
                            + " set.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<List<Member>> SHARD_HOME = Setting.of(
                    "shard.home",
                    SettingType.members().orWord("none", null),
                    null,
                    "The servers of the home shard, if this server belongs to another shard. This server's shard"
                            + " registers with them. It also uses this list to rejoin the home shard if the home"
                            + " servers have moved or lost their data.")
            .onlyFor(Set.of(NodeRole.SERVER));

    private ClusterSettingTable() {}
}
