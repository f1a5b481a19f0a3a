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
            "The name of the cluster that the node belongs to. Nodes with different names never"
                    + " exchange entries.");

    static final Setting<HostPort> LISTEN = Setting.of(
                    "listen",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address on which the member accepts connections from clients and other members. By"
                            + " default, it is the member's own address in the member list.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> MEMBERS = Setting.of(
                    "members",
                    SettingType.members().orWord("none", null),
                    null,
                    "The initial members of the cluster, including this node. Use the same list on every"
                            + " member. It must have 1, 3, 5 or 7 members, unless `members.voters` is a number. Once"
                            + " the cluster exists, its Raft log defines the membership, and the list serves only to"
                            + " find the cluster.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> MEMBERS_DNS = Setting.of(
                    "members.dns",
                    SettingType.address().orWord("none", null),
                    null,
                    "A DNS name that resolves to all members, with their common port, instead of `members`."
                            + " A starting node waits about a minute for `members.count` addresses. A member that has"
                            + " its own DNS name under this one, as a pod of a Kubernetes StatefulSet does, is"
                            + " identified by that name. Other members are identified by address, so set"
                            + " `members.voters` to a number if addresses can change. With TLS, a member's certificate"
                            + " must contain that name or address.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Path> MEMBERS_FILE = Setting.of(
                    "members.file",
                    SettingType.directory().orWord("none", null),
                    null,
                    "A file that lists the members, one per line, instead of `members`. `#` starts a"
                            + " comment. It is read only at startup.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_COUNT = Setting.of(
                    "members.count",
                    SettingType.count("number of members", 1, 99),
                    3L,
                    "The number of addresses to expect from `members.dns`. If `members.voters` is a number,"
                            + " DNS may return more, and a node continues with fewer after 30 s. It may then form a"
                            + " new cluster with `durability: memory`, but otherwise only joins an existing one.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Long> MEMBERS_VOTERS = Setting.of(
                    "members.voters",
                    SettingType.count("number of members", 1, 7)
                            .withAllowed("1, 3, 5 or 7")
                            .orWord("all", (long) ClusterSettings.ALL),
                    (long) ClusterSettings.ALL,
                    "The maximum number of voting members. It must be the same on all members. With `all`,"
                            + " an operator adds and removes members. A number enables dynamic membership: the cluster"
                            + " admits any node that starts with its `cluster.name` and an empty data directory."
                            + " Members beyond the number are learners, which replace voters that leave or stay"
                            + " unreachable. With 1, losing the voter stops the cluster and may lose writes.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Duration> MEMBERS_AWAY = Setting.of(
                    "members.away",
                    SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    ClusterSettings.DEFAULT_AWAY,
                    "How long a member may be unreachable before the cluster replaces it, if"
                            + " `members.voters` is a number. A member that returns later must copy all data again."
                            + " With `lost-majority: start-empty`, it is how long members without data wait for the"
                            + " others before they form an empty cluster.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<LostMajorityPolicy> LOST_MAJORITY = Setting.of(
                    "lost-majority",
                    SettingType.choice("word", List.of(LostMajorityPolicy.values())),
                    LostMajorityPolicy.WAIT,
                    "What the cluster does after a majority of its members has restarted without data. It"
                            + " must be the same on all members. With `wait`, the cluster is unavailable until the"
                            + " others return or you run `concord members recover`. With `start-empty`, all members"
                            + " discard their data and form an empty cluster, and the very first start needs only a"
                            + " quorum. That risks a split brain if two processes run as the same member, or an old"
                            + " data directory reappears. It needs a complete `members` list, and no `members.voters`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<String> MEMBER = Setting.of(
                    "member",
                    SettingType.text("id or address", "a:7800 or one").orWord("none", null),
                    null,
                    "Which of the listed members this node is, given as its id or its address. By default,"
                            + " it is the only one with an address of this machine. If `members.voters` is a number,"
                            + " an unlisted node can give both, as in `d=host:7800`.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<Boolean> JOIN = Setting.of(
                    "join",
                    SettingType.bool(),
                    false,
                    "Whether this node, when it starts with an empty data directory, waits to be added to"
                            + " an existing cluster. `members` must then list this node and some existing members.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<List<Member>> SERVERS = Setting.of(
                    "servers",
                    SettingType.members().orWord("none", null),
                    null,
                    "The servers that this JVM connects to as a client, as with the URI"
                            + " `concord://host:port,host:port`. The client discovers those that you omit. To put"
                            + " several IPv6 addresses in a URI, write"
                            + " `concord:local?servers=[fd00::1]:7800,[fd00::2]:7800`.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Boolean> START_WITHOUT_SERVERS = Setting.of(
                    "start-without-servers",
                    SettingType.bool(),
                    false,
                    "Whether a client starts even if no server responds within `operation-timeout`. Its"
                            + " calls fail fast until it has connected. Startup still fails if a server rejects the"
                            + " client.")
            .onlyFor(Set.of(NodeRole.CLIENT));

    static final Setting<Duration> OPERATION_TIMEOUT = Setting.of(
                    "operation-timeout",
                    SettingType.duration(Duration.ofMillis(100), Duration.ofDays(1)),
                    MemberSettings.DEFAULT_OPERATION_TIMEOUT,
                    "How long a cache operation may take before it fails. It also limits a client's wait"
                            + " for a server at startup. A member raises its election timeout as the store grows, up"
                            + " to 40% of this setting.")
            .withTradeOffs(
                    "Operations fail during a GC pause or a slow disk write, and the outcome of such a"
                            + " write is unknown.",
                    "Threads block for this long in an outage.");

    static final Setting<Duration> READ_LEASE = Setting.of(
                    "read-lease",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofHours(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE,
                    "The duration of a read lease, during which a node serves linearizable reads from its"
                            + " own memory. In return, each write waits for every lease holder. Each member uses its"
                            + " own setting, and renews its lease three times within this duration. With `off`, or"
                            + " with more than 7 voters, a member's reads contact a quorum. A client gets its lease"
                            + " from its member, and sends it each linearizable read if either has `off`.")
            .withTradeOffs(
                    "The lease expires during a GC pause, and reads contact a quorum.",
                    "When a lease holder crashes, writes stall for this long.")
            .onlyFor(NETWORKED);

    static final Setting<Duration> READ_LEASE_KEEP_ALIVE = Setting.of(
                    "read-lease-keep-alive",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE_KEEP_ALIVE,
                    "How long a node keeps renewing its read lease after its last read. With `off`, it"
                            + " renews the lease only while reads arrive.")
            .withTradeOffs(
                    "The first read after an idle period waits for one or two round trips.",
                    "Writes wait for nodes that no longer read.")
            .onlyFor(NETWORKED);

    static final Setting<Long> FEATURE_LEVEL = Setting.of(
                    "feature-level",
                    SettingType.count("level", FeatureLevel.MINIMUM, FeatureLevel.LATEST)
                            .orWord("auto", (long) MemberSettings.AUTO_LEVEL),
                    (long) MemberSettings.AUTO_LEVEL,
                    "The feature level to which Concord raises the store as soon as all members support it."
                            + " With `auto`, a new store starts at the newest level, and an existing one rises to 4."
                            + " It rises further only when you run `concord upgrade finalize`. The level never"
                            + " decreases.")
            .onlyFor(STORES);

    static final Setting<Compression> LINK_COMPRESSION = Setting.of(
                    "link-compression",
                    SettingType.choice("word", List.of(Compression.values())),
                    Compression.OFF,
                    "How a member compresses the log entries, snapshots and forwarded writes that it sends"
                            + " to other members. This helps when members are far apart. Give all members the same"
                            + " setting, and the library that a cache's `compression` needs. A member without the"
                            + " library receives uncompressed data.")
            .onlyFor(CLUSTER_MEMBERS);

    static final Setting<HostPort> ADMIN = Setting.of(
                    "admin",
                    SettingType.address().orWord("none", null),
                    null,
                    "The address on which `concord server` serves the console, the HTTP API, health checks"
                            + " and metrics. Any but a loopback address requires `tls.enabled` and `access.file`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<String> SHARD_NAME = Setting.of(
                    "shard.name",
                    SettingType.text("name", "b").orWord("none", null),
                    null,
                    "The name of the shard that this server belongs to, if that is not the home shard. It"
                            + " requires `shard.home`.")
            .onlyFor(Set.of(NodeRole.SERVER));

    static final Setting<List<Member>> SHARD_HOME = Setting.of(
                    "shard.home",
                    SettingType.members().orWord("none", null),
                    null,
                    "The servers of the home shard, if this server belongs to another shard. Its shard"
                            + " registers with them, also after they have moved or lost their data.")
            .onlyFor(Set.of(NodeRole.SERVER));

    private ClusterSettingTable() {}
}
