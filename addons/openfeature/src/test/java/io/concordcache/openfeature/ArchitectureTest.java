package io.concordcache.openfeature;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.openfeature", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES =
            slices().matching("io.concordcache.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule ONLY_ALLOWED_DEPENDENCIES = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.concordcache.openfeature..",
                    "io.concordcache.jcache",
                    "io.concordcache.jcache.event",
                    "io.concordcache.raft.core..",
                    "io.concordcache.raft.log",
                    "io.concordcache.raft.store..",
                    "dev.openfeature.sdk..",
                    "com.google.gson..",
                    "javax.cache..",
                    "org.jspecify..",
                    "org.slf4j",
                    "java..");

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES =
            ClassCycles.in("io.concordcache.openfeature").areForbidden();
}
