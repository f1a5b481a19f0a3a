package io.concordcache.benchmarks;

import io.concordcache.benchmarks.concord.ConcordClientSubject;
import io.concordcache.benchmarks.concord.ConcordSubject;
import io.concordcache.benchmarks.local.CaffeineSubject;
import io.concordcache.benchmarks.local.LocalSubject;
import io.concordcache.benchmarks.local.MapSubject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A system under test. */
public enum SystemUnderTest {
    CONCORD(
            "concord",
            "Concord",
            ConcordSubject.class.getName(),
            "",
            "concord-jcache-provider-",
            Kind.RAFT,
            Reads.LATEST,
            "JCache, linearizable; durability disk in clusters, memory on a single node"),
    HAZELCAST(
            "hazelcast",
            "Hazelcast",
            "io.concordcache.benchmarks.hazelcast.HazelcastSubject",
            "hazelcast",
            "hazelcast-",
            Kind.CLUSTER,
            Reads.LATEST,
            "JCache, 2 synchronous backups, `allow-unsafe`, its JVM options, fixed heap. A member reads from the"
                    + " key's owner; a client's near cache has the `OBJECT` format and may be stale"),
    INFINISPAN(
            "infinispan",
            "Infinispan",
            "io.concordcache.benchmarks.infinispan.InfinispanSubject",
            "infinispan",
            "infinispan-core-",
            Kind.CLUSTER,
            Reads.REPLICA,
            "`REPL_SYNC`, its default TCP stack, ProtoStream, fixed heap. Its native API puts with"
                    + " `IGNORE_RETURN_VALUES`, and reads the local replica by reference, which may be stale"),
    REDISSON(
            "redisson",
            "Redisson",
            "io.concordcache.benchmarks.redisson.RedissonSubject",
            "redisson",
            "redisson-",
            Kind.CLUSTER,
            Reads.LATEST,
            "`RMap` with `fastPut` in each JVM, fixed heap; one Redis server without replicas or persistence"),
    REDISSON_LOCAL(
            "redisson-local",
            "Redisson with local cache",
            "io.concordcache.benchmarks.redisson.RedissonSubject",
            "redisson",
            "redisson-",
            Kind.CLUSTER,
            Reads.REPLICA,
            "`RLocalCachedMap`, which is updated asynchronously, fixed heap; one Redis server without replicas"
                    + " or persistence"),
    CAFFEINE(
            "caffeine",
            "Caffeine by value",
            LocalSubject.Caffeine.class.getName(),
            "",
            "caffeine-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded, declared types, default copier"),
    CAFFEINE_REFERENCE(
            "caffeine-reference",
            "Caffeine by reference",
            LocalSubject.CaffeineByReference.class.getName(),
            "",
            "caffeine-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded"),
    CAFFEINE_NATIVE(
            "caffeine-native",
            "Caffeine native",
            CaffeineSubject.class.getName(),
            "",
            "caffeine-",
            Kind.LOCAL,
            Reads.LATEST,
            "its own API, unbounded, by reference"),
    EHCACHE_REFERENCE(
            "ehcache-reference",
            "Ehcache on heap",
            LocalSubject.EhcacheByReference.class.getName(),
            "",
            "ehcache-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded heap tier, by reference"),
    EHCACHE(
            "ehcache",
            "Ehcache by value",
            LocalSubject.Ehcache.class.getName(),
            "",
            "ehcache-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded, declared types, default copier"),
    CACHE2K(
            "cache2k",
            "cache2k by value",
            LocalSubject.Cache2k.class.getName(),
            "",
            "cache2k-jcache-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded, declared types, default copier"),
    CACHE2K_REFERENCE(
            "cache2k-reference",
            "cache2k by reference",
            LocalSubject.Cache2kByReference.class.getName(),
            "",
            "cache2k-jcache-",
            Kind.LOCAL,
            Reads.LATEST,
            "JCache, unbounded"),
    MAP(
            "map",
            "ConcurrentHashMap",
            MapSubject.class.getName(),
            "",
            "",
            Kind.LOCAL,
            Reads.LATEST,
            "JDK map with byte array values; the heap baseline");

    /** The topology of a system. */
    enum Kind {
        /** A cluster with a leader. */
        RAFT,
        /** A cluster of equal peers. */
        CLUSTER,
        /** One JVM. */
        LOCAL
    }

    /** The consistency of a get. */
    enum Reads {
        /** Returns the latest acknowledged value, in the absence of failures. */
        LATEST,
        /** Returns the local replica's value, which may be stale. */
        REPLICA
    }

    private final String id;
    private final String title;
    private final String subject;
    private final String module;
    private final String artifact;
    private final Kind kind;
    private final Reads reads;
    private final String how;

    @SuppressWarnings("TooManyParameters")
    SystemUnderTest(
            String id,
            String title,
            String subject,
            String module,
            String artifact,
            Kind kind,
            Reads reads,
            String how) {
        this.id = id;
        this.title = title;
        this.subject = subject;
        this.module = module;
        this.artifact = artifact;
        this.kind = kind;
        this.reads = reads;
        this.how = how;
    }

    /** Returns the name used on the command line. */
    @Override
    public String toString() {
        return id;
    }

    /** Returns the display name. */
    public String title() {
        return title;
    }

    /** Describes how the system is configured. */
    public String how() {
        return how;
    }

    /** Returns the line that describes this system below a table. */
    String configuration(String version) {
        return (title + " " + version).strip() + ": " + how;
    }

    public boolean isLocal() {
        return kind == Kind.LOCAL;
    }

    /** Returns the external program that must be on the PATH, if any. */
    Optional<String> program() {
        return this == REDISSON || this == REDISSON_LOCAL ? Optional.of("redis-server") : Optional.empty();
    }

    /** Returns whether entries live on the members' heaps and can be bulk-loaded in reasonable time. */
    boolean isOnHeap() {
        return program().isEmpty();
    }

    /** Returns whether the system is used only for the heap measurement. */
    boolean isForHeapOnly() {
        return this == MAP;
    }

    public boolean readsLatest() {
        return reads == Reads.LATEST;
    }

    public boolean hasLeader() {
        return kind == Kind.RAFT;
    }

    /** Returns the adapter class for an embedded member. */
    String subject() {
        return subject;
    }

    /** Returns the adapter class for a client, or an empty string if clients are not measured. */
    String client() {
        return switch (this) {
            case CONCORD -> ConcordClientSubject.class.getName();
            case HAZELCAST -> "io.concordcache.benchmarks.hazelcast.HazelcastClientSubject";
            default -> "";
        };
    }

    /** Returns the module under {@code peers}, or an empty string if the system is on the driver's class path. */
    String module() {
        return module;
    }

    /** Returns the prefix of the jar's name, up to the version. */
    String artifact() {
        return artifact;
    }

    /**
     * Returns the JVM arguments for this system with the given {@code -Xmx} value. The manuals of Hazelcast
     * and Infinispan advise a fixed heap size, so all clustered peers get one.
     */
    List<String> jvmArguments(String heap) {
        List<String> arguments = new ArrayList<>(moduleArguments());
        if (this != CONCORD && !isLocal()) {
            arguments.add("-Xms" + heap);
        }
        if (this == REDISSON_LOCAL) {
            arguments.add("-Dbenchmarks.near=true");
        }
        return arguments;
    }

    private List<String> moduleArguments() {
        return switch (this) {
            case HAZELCAST ->
                List.of(
                        "--add-modules",
                        "java.se",
                        "--add-exports",
                        "java.base/jdk.internal.ref=ALL-UNNAMED",
                        "--add-opens",
                        "java.base/java.lang=ALL-UNNAMED",
                        "--add-opens",
                        "java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens",
                        "java.management/sun.management=ALL-UNNAMED",
                        "--add-opens",
                        "jdk.management/com.sun.management.internal=ALL-UNNAMED");
            default -> List.of();
        };
    }
}
