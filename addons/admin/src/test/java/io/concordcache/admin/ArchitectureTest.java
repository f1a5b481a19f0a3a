package io.concordcache.admin;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.admin", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule USES_ONLY_ALLOWED_PACKAGES = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.net.ssl",
                    "com.sun.net.httpserver",
                    "org.jspecify..",
                    "org.slf4j",
                    "com.google.gson..",
                    "io.micrometer..",
                    "io.concordcache.admin..",
                    "io.concordcache.metrics",
                    "io.concordcache.raft.access",
                    "io.concordcache.raft.config",
                    "io.concordcache.raft.core..",
                    "io.concordcache.raft.log",
                    "io.concordcache.raft.marshal..",
                    "io.concordcache.raft.shard..",
                    "io.concordcache.raft.store..",
                    "io.concordcache.raft.tls");

    @ArchTest
    static final ArchRule SHARED_WRITES_USE_ONLY_THE_STORE_SPI = classes()
            .that()
            .resideInAPackage("io.concordcache.admin.write")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    "io.concordcache.admin.write",
                    "io.concordcache.raft.core..",
                    "io.concordcache.raft.store..");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.concordcache.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES =
            ClassCycles.in("io.concordcache.admin").areForbidden();
}
