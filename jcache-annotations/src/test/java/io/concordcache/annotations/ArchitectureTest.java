package io.concordcache.annotations;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.annotations", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule ONLY_THE_ADAPTER_KNOWS_CDI = noClasses()
            .that()
            .resideInAPackage("io.concordcache.annotations")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("jakarta..");

    @ArchTest
    static final ArchRule NO_PROVIDER_AND_NO_CONTAINER_BUT_THEIR_STANDARDS = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.cache..",
                    "javax.management..",
                    "javax.naming..",
                    "jakarta..",
                    "org.jspecify..",
                    "io.smallrye.mutiny..",
                    "io.vertx.core",
                    "org.eclipse.microprofile.config",
                    "org.slf4j",
                    "io.concordcache.raft.marshal.inspect",
                    "io.concordcache.raft.text",
                    "io.concordcache.spi",
                    "io.concordcache.transactions",
                    "io.concordcache.annotations..");

    @ArchTest
    static final ArchRule MUTINY_AND_VERTX_ARE_OPTIONAL = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Mutiny|Vertx).*")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.smallrye..", "io.vertx..");

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES = ClassCycles.in("io.concordcache.annotations")
            // a key may be an argument of another key
            .except("", "MethodKey", "KeyTextEncoder")
            .areForbidden();
}
