package io.concordcache.hibernate;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** Enforces the module's dependency rules. */
@AnalyzeClasses(packages = "io.concordcache.hibernate", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    private static final String ROOT = "io.concordcache.hibernate";

    @ArchTest
    static final ArchRule NO_DEPENDENCY_ON_RATIS_OR_JCACHE = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.ratis..",
                    "io.concordcache.raft.ratis..",
                    "io.concordcache.raft.member..",
                    "io.concordcache.raft.client..",
                    "io.concordcache.jcache..",
                    "javax.cache..");

    /** Hibernate's stock classes differ between versions, and are not correct in a cluster. */
    @ArchTest
    static final ArchRule NO_DEPENDENCY_ON_STOCK_CLASSES = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.hibernate.cache.spi.support..", "org.hibernate.cache.internal..");

    @ArchTest
    static final ArchRule ONLY_COMPAT_USES_INTERNALS = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + ".compat..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.hibernate..internal..")
            .orShould()
            // Older versions mark Type as internal, although the SPI returns it everywhere.
            .dependOnClassesThat(DescribedPredicate.describe(
                    "are @Internal",
                    type -> type.isAnnotatedWith("org.hibernate.Internal")
                            && !type.getName().equals("org.hibernate.type.Type")))
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java.lang.(reflect.(?!Type$)|invoke.(Method|Var)Handle|StackWalker|StackTraceElement).*|org.hibernate.Version")
            .orShould()
            .callMethodWhere(DescribedPredicate.describe(
                    "is reflection",
                    call -> call.getTargetOwner().isEquivalentTo(Class.class)
                            && call.getName().matches("forName|get(Declared)?(Method|Field|Constructor)s?")));

    @ArchTest
    static final ArchRule LAYERS = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitecture()
            .layer("root")
            .definedBy(ROOT)
            .layer("compat")
            .definedBy(ROOT + ".compat..")
            .layer("config")
            .definedBy(ROOT + ".config")
            .layer("codec")
            .definedBy(ROOT + ".codec")
            .layer("store")
            .definedBy(ROOT + ".store")
            .layer("transaction")
            .definedBy(ROOT + ".transaction")
            .layer("region")
            .definedBy(ROOT + ".region")
            .layer("read")
            .definedBy(ROOT + ".read")
            .layer("access")
            .definedBy(ROOT + ".access")
            .layer("event")
            .definedBy(ROOT + ".event")
            .layer("sql")
            .definedBy(ROOT + ".sql")
            .layer("mapping")
            .definedBy(ROOT + ".mapping")
            .layer("database")
            .definedBy(ROOT + ".database")
            .layer("statement")
            .definedBy(ROOT + ".statement")
            .layer("change")
            .definedBy(ROOT + ".change")
            .layer("verify")
            .definedBy(ROOT + ".verify")
            .layer("outbox")
            .definedBy(ROOT + ".outbox")
            .layer("quarkus")
            .definedBy(ROOT + ".quarkus")
            .layer("cdi")
            .definedBy(ROOT + ".cdi")
            .layer("write")
            .definedBy(ROOT + ".write")
            .layer("registry")
            .definedBy(ROOT + ".registry")
            .layer("jdbc")
            .definedBy(ROOT + ".jdbc")
            .layer("guard")
            .definedBy(ROOT + ".guard")
            .layer("check")
            .definedBy(ROOT + ".check")
            .whereLayer("guard")
            .mayOnlyAccessLayers("compat", "sql", "mapping", "database")
            .whereLayer("check")
            .mayOnlyAccessLayers("compat", "sql", "mapping", "database", "config", "store", "transaction", "region")
            .whereLayer("jdbc")
            .mayOnlyAccessLayers(
                    "check",
                    "compat",
                    "sql",
                    "mapping",
                    "database",
                    "config",
                    "store",
                    "transaction",
                    "region",
                    "write",
                    "registry")
            .whereLayer("registry")
            .mayOnlyAccessLayers(
                    "compat",
                    "guard",
                    "mapping",
                    "database",
                    "config",
                    "codec",
                    "store",
                    "transaction",
                    "region",
                    "write")
            .whereLayer("quarkus")
            .mayOnlyAccessLayers("compat", "config", "jdbc")
            .whereLayer("cdi")
            .mayOnlyAccessLayers("compat", "jdbc")
            .whereLayer("write")
            .mayOnlyAccessLayers(
                    "compat",
                    "guard",
                    "sql",
                    "mapping",
                    "database",
                    "config",
                    "codec",
                    "store",
                    "transaction",
                    "region")
            .whereLayer("outbox")
            .mayOnlyAccessLayers("compat", "database", "config", "store")
            .whereLayer("verify")
            .mayOnlyAccessLayers(
                    "compat", "guard", "mapping", "config", "codec", "store", "transaction", "region", "read", "access")
            .whereLayer("change")
            .mayOnlyAccessLayers("compat", "sql", "mapping", "database", "config", "codec", "store", "region", "write")
            .whereLayer("mapping")
            .mayOnlyAccessLayers("compat", "sql")
            .whereLayer("sql")
            .mayNotAccessAnyLayer()
            .whereLayer("compat")
            .mayNotAccessAnyLayer()
            .whereLayer("config")
            .mayOnlyAccessLayers("compat", "mapping")
            .whereLayer("database")
            .mayOnlyAccessLayers("compat", "sql", "mapping", "config")
            .whereLayer("codec")
            .mayOnlyAccessLayers("compat", "sql", "mapping", "config")
            .whereLayer("store")
            .mayOnlyAccessLayers("compat", "config", "database")
            .whereLayer("transaction")
            .mayOnlyAccessLayers("compat", "sql", "config", "store")
            .whereLayer("region")
            .mayOnlyAccessLayers(
                    "compat", "guard", "sql", "mapping", "database", "config", "codec", "store", "transaction")
            .whereLayer("access")
            .mayOnlyAccessLayers(
                    "compat", "mapping", "database", "config", "codec", "store", "transaction", "region", "read")
            .whereLayer("read")
            .mayOnlyAccessLayers("compat", "mapping", "database", "codec", "store", "transaction", "region")
            .whereLayer("statement")
            .mayOnlyAccessLayers(
                    "compat",
                    "guard",
                    "sql",
                    "mapping",
                    "database",
                    "config",
                    "codec",
                    "store",
                    "transaction",
                    "region",
                    "access",
                    "write")
            .whereLayer("event")
            .mayOnlyAccessLayers("compat", "statement", "mapping", "transaction", "access");

    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES =
            slices().matching("io.concordcache.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES =
            ClassCycles.in("io.concordcache.hibernate").areForbidden();
}
