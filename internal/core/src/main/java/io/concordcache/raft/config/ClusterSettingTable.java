package io.concordcache.raft.config;

import static io.concordcache.raft.config.Setting.CLUSTER_MEMBERS;
import static io.concordcache.raft.config.Setting.NETWORKED;
import static io.concordcache.raft.config.Setting.STORES;

import io.concordcache.raft.core.FeatureLevel;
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
                    "The address to listen on. With `none`, a member listens on its own address from the"
                            + " member list. An embedded single node opens no port, and warns if this is set. Without"
                            + " TLS, anyone who can reach the port can read and write entries, so only a loopback"
                            + " address is accepted unless `plaintext` is `allowed`.")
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

    static final Setting<Duration> READ_LEASE_KEEP_ALIVE = Setting.of(
                    "read-lease-keep-alive",
                    SettingType.duration(Duration.ofMillis(1), Duration.ofDays(1))
                            .orWord("off", Duration.ZERO),
                    MemberSettings.DEFAULT_READ_LEASE_KEEP_ALIVE,
                    "How long a node keeps renewing its read lease after its last read. With `off`, it renews only while reads arrive.")
            .withTradeOffs(
                    "The first read after a pause waits for a round trip or two.",
                    "Writes wait for nodes that no longer read.")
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

    private ClusterSettingTable() {}
}
