package io.concordcache.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.server", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule USES_ONLY_ALLOWED_PACKAGES = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    "picocli..",
                    "com.google.gson..",
                    "me.tongfei.progressbar..",
                    "io.concordcache.server..",
                    "io.concordcache.admin..",
                    "io.concordcache.raft.backup",
                    "io.concordcache.raft.client",
                    "io.concordcache.raft.config",
                    "io.concordcache.raft.core..",
                    "io.concordcache.raft.files",
                    "io.concordcache.raft.management",
                    "io.concordcache.raft.member",
                    "io.concordcache.raft.settings",
                    "io.concordcache.raft.shard..",
                    "io.concordcache.raft.store..",
                    "io.concordcache.raft.text",
                    "io.concordcache.raft.tls");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.concordcache.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES =
            ClassCycles.in("io.concordcache.server").areForbidden();
}
