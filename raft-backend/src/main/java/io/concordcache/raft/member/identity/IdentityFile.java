package io.concordcache.raft.member.identity;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.membership.LogPosition;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code concord.member}. It records the member that owns the directory, a random number that distinguishes it
 * from that member's other directories, the cluster id, and the bootstrap that the member took part in. Release 0.2.0
 * preserves unknown properties. Thread-safe.
 */
public final class IdentityFile {
    private static final String OWN = "incarnation";
    private static final String OF = "incarnation.of.";
    private static final String CLUSTER = "cluster";
    private static final String EPOCH = "cluster.epoch";
    private static final String INITIAL_VOTERS = "initial.voters";
    private static final String INITIAL_REPLICAS = "initial.replicas";

    private static final String UPGRADED_PEERS = "peers.upgraded";

    private static final String RECOVERY_AFTER = "recovery.after";
    private static final String RETIRED_TERM = "retired.term";
    private static final String RETIRED_INDEX = "retired.index";

    private final Path file;
    private final long incarnation;
    private final boolean isNew;
    private volatile Properties content;
    private volatile ClusterId clusterId;

    private IdentityFile(Path file, Properties content) {
        this.file = file;
        this.content = content;
        this.isNew = !Files.exists(file);
        this.incarnation = HexFormat.fromHexDigitsToLong(content.getProperty(OWN, ""));
        this.clusterId = clusterId(content);
        var _ = initialMembership(); // fails early if the file is corrupt
    }

    /**
     * Reads the identity of a directory; null if it has none.
     *
     * @throws StartException if the file cannot be read
     */
    static @Nullable IdentityFile read(Path directory) {
        Path file = directory.resolve(ClusterSettings.MEMBER_FILE);
        if (!Files.exists(file)) {
            return null;
        }
        try (Reader in = Files.newBufferedReader(file)) {
            Properties content = new Properties();
            content.load(in);
            return new IdentityFile(file, content);
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new StartException(
                    "the file " + file + " is corrupt: " + e.getMessage() + ". " + StartupChecks.CORRUPT_MEMBER_ADVICE,
                    e);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /**
     * Reads the identity of a directory, or creates it.
     *
     * @throws StartException if the directory belongs to another member, which may have voted
     */
    public static IdentityFile of(Path directory, Member member) {
        IdentityFile identity = read(directory);
        if (identity == null) {
            Properties content = new Properties();
            content.setProperty(OWN, hex(new SecureRandom().nextLong() | 1));
            content.setProperty(UPGRADED_PEERS, "true");
            identity = new IdentityFile(directory.resolve(ClusterSettings.MEMBER_FILE), content);
        }
        String owner = identity.memberId();
        if (owner == null) {
            try {
                identity.save(Map.of(ClusterSettings.MEMBER_ID, member.id()));
            } catch (IOException e) {
                throw unusable(identity.file, e);
            }
        } else if (!owner.equals(member.id())) {
            throw new StartException(
                    "the directory " + directory + " belongs to member '" + owner + "', not to '" + member.id()
                            + "'; give each member its own directory. If this member has only moved, keep its name: list it as "
                            + Member.nameOf(owner) + "=" + member.address());
        }
        return identity;
    }

    private static StartException unusable(Path file, IOException cause) {
        return new StartException(
                "the file " + file + " cannot be read or written: " + cause
                        + "; check its permissions and the free space",
                cause);
    }

    @Nullable
    String memberId() {
        return content.getProperty(ClusterSettings.MEMBER_ID);
    }

    /** Returns whether this is the first run of this member in this directory. */
    boolean isNew() {
        return isNew;
    }

    /** Returns whether the other members were last known to run release 0.8.0 or newer. */
    boolean hasUpgradedPeers() {
        return Boolean.parseBoolean(content.getProperty(UPGRADED_PEERS));
    }

    void setUpgradedPeers(boolean areUpgraded) throws IOException {
        if (areUpgraded != hasUpgradedPeers()) {
            save(Map.of(UPGRADED_PEERS, String.valueOf(areUpgraded)));
        }
    }

    /** Returns the random number of this directory; never 0. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns the directory number with which the given member took part in the bootstrap, or 0 if unknown. */
    public long directoryNumberOf(String id) {
        return HexFormat.fromHexDigitsToLong(content.getProperty(OF + id, "0"));
    }

    public ClusterId clusterId() {
        return clusterId;
    }

    private static ClusterId clusterId(Properties content) {
        return new ClusterId(
                HexFormat.fromHexDigitsToLong(content.getProperty(CLUSTER, "0")),
                Long.parseLong(content.getProperty(EPOCH, "0")));
    }

    /**
     * Returns the configuration that applies until the log has one; empty unless this member took part in the
     * bootstrap.
     */
    public Membership initialMembership() {
        return new Membership(members(INITIAL_VOTERS), members(INITIAL_REPLICAS));
    }

    private List<Member> members(String key) {
        return Arrays.stream(content.getProperty(key, "").split(","))
                .filter(text -> !text.isEmpty())
                .map(text -> {
                    int end = text.indexOf('=');
                    Member address = Member.parse(text.substring(end + 1));
                    return new Member(text.substring(0, Math.max(0, end)), address.host(), address.port());
                })
                .toList();
    }

    /** Records a bootstrap, before the Raft group is opened. */
    public void bootstrapped(Decision.Bootstrap bootstrap) throws IOException {
        Map<String, String> changes = new HashMap<>(properties(bootstrap.clusterId()));
        changes.put(INITIAL_VOTERS, text(bootstrap.membership().voters()));
        changes.put(INITIAL_REPLICAS, text(bootstrap.membership().replicas()));
        bootstrap.directories().forEach((id, number) -> changes.put(OF + id, hex(number)));
        save(changes);
    }

    /** Changes the cluster id atomically with respect to {@link #settledClusterId}. */
    public synchronized void update(UnaryOperator<ClusterId> change) throws IOException {
        ClusterId next = change.apply(clusterId);
        if (!next.equals(clusterId)) {
            save(properties(next));
        }
    }

    /** Records, before its configuration is written, a recovery from the configuration at this index. */
    public void recovering(long configurationIndex) throws IOException {
        save(Map.of(RECOVERY_AFTER, Long.toString(configurationIndex)));
    }

    /**
     * Begins a new epoch if a recorded recovery has reached the log, even if the process crashed right after that.
     * Called after each start.
     *
     * @param configurationIndex the index of the newest configuration in the log
     */
    public synchronized void settleRecovery(long configurationIndex) throws IOException {
        String after = content.getProperty(RECOVERY_AFTER, "");
        if (!after.isEmpty()) {
            Map<String, String> changes = new HashMap<>(
                    properties(configurationIndex > Long.parseLong(after) ? clusterId.recovered() : clusterId));
            changes.put(RECOVERY_AFTER, "");
            save(changes);
        }
    }

    /** Records where the log ends, before the data is retired. */
    void retiring(LogPosition position) throws IOException {
        save(Map.of(RETIRED_TERM, Long.toString(position.term()), RETIRED_INDEX, Long.toString(position.index())));
    }

    /** Returns where the log ended when the data was last retired, or null if it never was. */
    @Nullable
    LogPosition retiredAt() {
        String term = content.getProperty(RETIRED_TERM);
        return term == null
                ? null
                : new LogPosition(Long.parseLong(term), Long.parseLong(content.getProperty(RETIRED_INDEX, "-1")));
    }

    /** Returns the cluster id, after waiting for any {@link #update} in progress. */
    public synchronized ClusterId settledClusterId() {
        return clusterId;
    }

    private static Map<String, String> properties(ClusterId id) {
        return Map.of(CLUSTER, hex(id.bootstrap()), EPOCH, Long.toString(id.epoch()));
    }

    private static String text(List<Member> members) {
        return members.stream()
                .map(member -> member.id() + "=" + member.address())
                .collect(Collectors.joining(","));
    }

    private static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    private synchronized void save(Map<String, String> changes) throws IOException {
        Properties next = new Properties();
        next.putAll(content);
        next.putAll(changes);
        StringWriter text = new StringWriter();
        next.store(text, "identity of this member; do not copy it to another");
        DurableFiles.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        content = next;
        clusterId = clusterId(next);
    }
}
