package io.concordcache.raft;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.List;
import java.util.Random;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The packages of the modules serialization, core, client and raft-backend, and the dependencies that each may have. */
@AnalyzeClasses(
        packages = {"io.concordcache.raft", "io.concordcache.spi"},
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoTestJars.class})
@ArchTag("slow")
class ArchitectureTest {
    private static final String R = "io.concordcache.raft.";

    /** Values and collections of java.lang and java.util, without anything that could differ between replicas. */
    private static final DescribedPredicate<JavaClass> VALUES = resideInAnyPackage(
                    R + "core..", "java.lang", "java.util", "java.util.function", "java.util.stream", "org.jspecify..")
            .and(not(belongToAnyOf(
                    Thread.class,
                    ThreadLocal.class,
                    Runtime.class,
                    Process.class,
                    ProcessBuilder.class,
                    Random.class,
                    Timer.class,
                    UUID.class)))
            .or(belongToAnyOf(
                    ConcurrentHashMap.class,
                    ConcurrentLinkedQueue.class,
                    ConcurrentSkipListMap.class,
                    AtomicLong.class,
                    AtomicLongArray.class,
                    AtomicReferenceArray.class,
                    CancellationException.class))
            .as("values of java.base");

    @ArchTest
    static final ArchRule THE_CORE_IS_PURE = classes()
            .that()
            .resideInAPackage(R + "core..")
            .should()
            .onlyDependOnClassesThat(VALUES.or(new DescribedPredicate<>("arrays of the core") {
                @Override
                public boolean test(JavaClass type) {
                    return type.isArray()
                            && (type.getBaseComponentType().isPrimitive() || VALUES.test(type.getBaseComponentType()));
                }
            }));

    @ArchTest
    static final ArchRule THE_CORE_TAKES_NOTHING_FROM_THE_SYSTEM = noClasses()
            .that()
            .resideInAPackage(R + "core..")
            .should()
            .accessTargetWhere(new DescribedPredicate<JavaAccess<?>>("System offers more than arraycopy") {
                @Override
                public boolean test(JavaAccess<?> access) {
                    return access.getTargetOwner().isEquivalentTo(System.class)
                            && !access.getName().equals("arraycopy");
                }
            });

    @ArchTest
    static final ArchRule NO_RANDOM_ORDER_IN_THE_CORE = noClasses()
            .that()
            .resideInAPackage(R + "core..")
            .should()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(Object.class, "hashCode");

    @ArchTest
    static final ArchRule LOG_HAS_NO_DEPENDENCIES = uses("log");

    @ArchTest
    static final ArchRule JDBC_HAS_NO_DEPENDENCIES = uses("jdbc");

    @ArchTest
    static final ArchRule BYTES_HAS_NO_DEPENDENCIES = uses("bytes");

    @ArchTest
    static final ArchRule WIRE_USES_THE_STORE_SPI = uses("wire", "store", "core", "bytes");

    @ArchTest
    static final ArchRule THE_STORE_SPI_USES_THE_CORE = uses("store", "core");

    @ArchTest
    static final ArchRule EVICT_USES_THE_STORE_SPI = uses("evict", "store", "core");

    @ArchTest
    static final ArchRule MARSHAL_KNOWS_NO_STORE = uses("marshal", "bytes");

    @ArchTest
    static final ArchRule NEAR_USES_THE_STORE_SPI = uses("near", "store", "core", "marshal.inspect");

    @ArchTest
    static final ArchRule LEASE_USES_THE_CORE_AND_NEAR_CACHES = uses("lease", "near", "core");

    @ArchTest
    static final ArchRule TLS_USES_THE_STORE_SPI = uses("tls", "store");

    @ArchTest
    static final ArchRule ACCESS_USES_REQUESTS_AND_TLS = uses("access", "store", "core", "wire", "tls");

    @ArchTest
    static final ArchRule SETTINGS_OPEN_NOTHING = uses("settings", "store", "core", "marshal", "tls");

    @ArchTest
    static final ArchRule COMMIT_KNOWS_NEITHER_RATIS_NOR_SOCKETS = uses("commit", "settings", "store", "core", "wire");

    @ArchTest
    static final ArchRule MEMBERSHIP_USES_VALUES = uses("membership", "settings", "store", "wire");

    @ArchTest
    static final ArchRule MEMBERSHIP_HAS_NO_CLOCK_THREAD_OR_FILE = noClasses()
            .that()
            .resideInAPackage(R + "membership")
            .should()
            .dependOnClassesThat(belongToAnyOf(System.class, Thread.class, Random.class)
                    .or(resideInAnyPackage(
                            "java.io",
                            "java.net",
                            "java.nio..",
                            "java.security",
                            "java.util.concurrent..",
                            R + "log..")));

    @ArchTest
    static final ArchRule LINKS_KNOW_NO_STORE =
            uses("link", "commit", "store", "core", "wire", "marshal", "tls", "access");

    @ArchTest
    static final ArchRule FILES_HAS_NO_DEPENDENCIES = uses("files");

    @ArchTest
    static final ArchRule THE_PORT_KNOWS_NO_STORE =
            uses("ratis.link", "link", "commit", "store", "core", "wire", "marshal", "tls", "access");

    @ArchTest
    static final ArchRule THE_ADAPTER_KNOWS_NEITHER_MEMBER_NOR_CLIENT = uses(
            "ratis",
            "link",
            "files",
            "membership",
            "settings",
            "commit",
            "store",
            "core",
            "wire",
            "marshal",
            "tls",
            "access",
            "near",
            "lease");

    @ArchTest
    static final ArchRule A_MEMBER_KNOWS_NO_CLIENT = uses(
            "member",
            "node",
            "link",
            "files",
            "membership",
            "settings",
            "commit",
            "ratis",
            "store",
            "core",
            "wire",
            "marshal",
            "tls",
            "access",
            "near",
            "lease",
            "evict");

    @ArchTest
    static final ArchRule A_CLIENT_USES_LINKS =
            uses("client", "settings", "commit", "link", "node", "shard.route", "store", "core", "wire", "tls", "near");

    @ArchTest
    static final ArchRule CONFIG_USES_THE_STORE_SPI_AND_WHAT_IT_SETS =
            uses("config", "text", "store", "core", "marshal", "settings", "tls", "access");

    @ArchTest
    static final ArchRule NODE_KNOWS_NEITHER_MEMBERS_NOR_CLIENTS = uses("node", "store", "settings", "management");

    @ArchTest
    static final ArchRule PLACEMENT_USES_VALUES = uses("shard.plan", "store", "core");

    @ArchTest
    static final ArchRule THE_MOVE_PROTOCOL_USES_VALUES = uses("shard.move", "shard.plan", "store", "core");

    @ArchTest
    static final ArchRule THE_MOVE_PROTOCOL_HAS_NO_CLOCK_OR_THREAD = noClasses()
            .that()
            .resideInAnyPackage(R + "shard.plan", R + "shard.move")
            .should()
            .dependOnClassesThat(belongToAnyOf(System.class, Thread.class, Random.class)
                    .or(resideInAnyPackage("java.util.concurrent..", "java.time", R + "log..")));

    @ArchTest
    static final ArchRule THE_ROUTER_USES_THE_STORE_SPI = uses("shard.route", "shard.plan", "store", "core");

    @ArchTest
    static final ArchRule BEANS_USE_THE_STORE_SPI = uses("management", "store");

    @ArchTest
    static final ArchRule ONLY_THE_FILE_READERS_IMPORT_YAML = noClasses()
            .that()
            .doNotHaveFullyQualifiedName(R + "config.ConfigFile")
            .and()
            .doNotHaveFullyQualifiedName(R + "tls.TextFile")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.snakeyaml..");

    /** Restricts a package and its subpackages to these other packages of Concord. */
    private static ArchRule uses(String name, String... others) {
        String[] allowed = new String[others.length + 2];
        allowed[0] = R + name + "..";
        allowed[1] = R + "log.."; // every package may log
        for (int i = 0; i < others.length; i++) {
            allowed[i + 2] = R + others[i] + "..";
        }
        return noClasses()
                .that()
                .resideInAPackage(R + name + "..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.concordcache..").and(not(resideInAnyPackage(allowed))));
    }

    @ArchTest
    static final ArchRule ONLY_THE_ADAPTER_IMPORTS_RATIS = noClasses()
            .that()
            .resideOutsideOfPackage(R + "ratis..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule THE_CORE_IS_LAYERED = layered("core.value", "core.shard", "core");

    @ArchTest
    static final ArchRule THE_STORE_SPI_IS_LAYERED = layered(
            "store.memory",
            "store.metrics",
            "store",
            "store.concurrent",
            "store.definition",
            "store.admin",
            "store.adapter");

    @ArchTest
    static final ArchRule MEMBER_IS_LAYERED = layered(
            "member.memory",
            "member.history",
            "member.replica",
            "member.identity",
            "member.read",
            "member.admin",
            "member.rpc",
            "member");

    @ArchTest
    static final ArchRule THE_ADAPTER_IS_LAYERED = layered(
            "ratis.link",
            "ratis.log",
            "ratis.storage",
            "ratis.replication",
            "ratis.statemachine",
            "ratis.transport",
            "ratis",
            "ratis.lease");

    @ArchTest
    static final ArchRule MARSHAL_IS_LAYERED = layered(
            "marshal.inspect",
            "marshal.format",
            "marshal",
            "marshal.copy",
            "marshal.key",
            "marshal.json",
            "marshal.compress",
            "marshal.result");

    @ArchTest
    static final ArchRule WHAT_THE_ANNOTATIONS_SHARE_NEEDS_NO_LIBRARY = classes()
            .that()
            .resideInAnyPackage(R + "marshal.inspect", R + "text")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(R + "marshal.inspect", R + "text", "java..", "javax..", "org.jspecify..");

    /** No package depends on one that is listed after it. */
    private static ArchRule layered(String... bottomFirst) {
        List<String> layers = Stream.of(bottomFirst).map(name -> R + name).toList();
        return CompositeArchRule.of(IntStream.range(1, layers.size())
                .mapToObj(above -> noClasses()
                        .that()
                        .resideInAPackage(layers.get(above - 1))
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(layers.subList(above, layers.size()).toArray(String[]::new)))
                .toList());
    }

    @ArchTest
    static final ArchRule NO_CYCLES_OF_PACKAGES =
            slices().matching("io.concordcache.raft.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES = ClassCycles.in("io.concordcache")
            // a command applies itself to the state, whose parts take commands as arguments
            .except(
                    "raft.core",
                    "Command",
                    "CacheData",
                    "CacheReader",
                    "CacheState",
                    "ChunkedTransfer",
                    "CommandReader",
                    "EvictionHistory",
                    "LoadHistory",
                    "LogEntry",
                    "Needs",
                    "PartitionData",
                    "PutFromLoadValidator",
                    "ShardCommand",
                    "ShardLedger",
                    "ShardRecovery",
                    "SoftLocks",
                    "VersionFloors")
            // a store hands out its instruments, which return the store API's subscriptions
            .except(
                    "raft.store",
                    "CacheStore",
                    "CacheUses",
                    "InstrumentedStore",
                    "Observers",
                    "OutboxLeases",
                    "RoleClears",
                    "RoleUses",
                    "SqlChangeSources",
                    "StoreInstruments")
            // a stored form holds records and checks them with the filter, and both must recognize it
            .except("raft.marshal", "StoredForm", "ClassFilter", "RecordShape")
            // the grammar of a serialization stream is recursive
            .except("raft.marshal.key", "KeyStreamCanonicalizer", "KeyStreamWriter", "StreamCollections")
            // a provider creates the access to its caches, which takes the marks that the provider has made
            .except("spi", "ProviderSupport", "CacheAccess", "ReadMark")
            .areForbidden();

    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }
}
