package io.concordcache.transactions;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;

@AnalyzeClasses(packages = "io.concordcache.transactions", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule NO_DEPENDENCY_ON_THE_PROVIDER_OR_THE_STORE = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.cache..",
                    "org.jspecify..",
                    "org.slf4j",
                    "io.concordcache.raft.marshal.inspect",
                    "io.concordcache.raft.marshal.key",
                    "io.concordcache.spi",
                    "io.concordcache.transactions");

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES = ClassCycles.in("io.concordcache.transactions")
            // a target chooses the access to its cache, and another provider's access reloads through a target
            .except("", "CacheTarget", "CacheFailures", "KeyConversions", "Providers", "StandardAccess")
            // a transaction holds its changes and loads, which move to or check another transaction
            .except("", "CacheTransaction", "CacheChanges", "GuardedLoad")
            // the coordinator keeps the stack of running calls, which begin and end their transactions through it
            .except("", "TransactionCoordinator", "AnnotatedCall")
            .areForbidden();
}
