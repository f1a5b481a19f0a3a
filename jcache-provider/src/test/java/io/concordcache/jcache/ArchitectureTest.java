package io.concordcache.jcache;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.jcache", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    /** The root package is excluded: {@code operation} uses its public exceptions and entry type, which are API and cannot move. */
    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_INTERNAL_PACKAGES =
            slices().matching("io.concordcache.jcache.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule INTERNAL_PACKAGES_USE_ONLY_EXCEPTIONS_AND_INTERFACES_OF_THE_ROOT = noClasses()
            .that()
            .resideOutsideOfPackage("io.concordcache.jcache")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "io\\.concordcache\\.jcache\\.(?!Cache\\w+Exception$|ConcordEntry$|CacheEventGapListener$)[A-Z].*");

    @ArchTest
    static final ArchRule NO_DEPENDENCY_ON_RATIS =
            noClasses().should().dependOnClassesThat().resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule NO_DEPENDENCY_ON_STORE_IMPLEMENTATIONS = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.concordcache.raft.ratis..", "io.concordcache.raft.member..", "io.concordcache.raft.client..");

    @ArchTest
    static final ArchRule MANAGEMENT_AND_PROCESSOR_DO_NOT_USE_THE_STORE = noClasses()
            .that()
            .resideInAnyPackage("io.concordcache.jcache.management", "io.concordcache.jcache.processor")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.concordcache.raft..");

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES = ClassCycles.in("io.concordcache.jcache")
            // JSR-107 makes provider, manager and cache refer to each other, and these are their parts
            .except(
                    "",
                    "ConcordCache",
                    "ConcordCacheManager",
                    "ConcordCachingProvider",
                    "AnnotationSupport",
                    "AsyncOperations",
                    "CacheComponents",
                    "CacheCreator",
                    "CacheHandle",
                    "CacheInstanceFactory",
                    "DeferredInvalidations",
                    "DefinitionPoller",
                    "EntryIterator",
                    "ExplicitLoads",
                    "MarshallerSelector")
            .areForbidden();
}
