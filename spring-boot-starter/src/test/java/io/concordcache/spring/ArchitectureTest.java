package io.concordcache.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.concordcache.raft.ClassCycles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import org.springframework.beans.DirectFieldAccessor;

/** The dependency rules of this module. */
@AnalyzeClasses(packages = "io.concordcache.spring", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES =
            slices().matching("io.concordcache.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule CACHES_AND_SESSIONS_ARE_INDEPENDENT = slices().matching("io.concordcache.spring.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(DescribedPredicate.alwaysTrue(), JavaClass.Predicates.resideInAPackage("..compat"));

    @ArchTest
    static final ArchRule ONLY_COMPAT_READS_PRIVATE_FIELDS_OR_THE_STACK = noClasses()
            .that()
            .resideOutsideOfPackage("..compat")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(StackWalker.class, Field.class, VarHandle.class, DirectFieldAccessor.class);

    @ArchTest
    static final ArchRule THE_STORE_IS_USED_THROUGH_ITS_SPI = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.concordcache.raft.client..",
                    "io.concordcache.raft.commit..",
                    "io.concordcache.raft.member..",
                    "io.concordcache.raft.ratis..",
                    "io.concordcache.raft.wire..",
                    "org.apache.ratis..");

    @ArchTest
    static final ArchRule NO_CYCLES_OF_CLASSES = ClassCycles.in("io.concordcache.spring")
            // Spring orders, imports and finds configurations by their class literals
            .except("", "ConcordAutoConfiguration", "ConcordCachingAutoConfiguration", "Boot3Caches", "Boot4Caches")
            // a cache consults the running invocation and transaction, which call back into the invocation's caches
            .except(
                    "cache",
                    "SpringCache",
                    "AsyncLoadCoordinator",
                    "ChangePredictor",
                    "ErrorPolicy",
                    "InvocationCacheView",
                    "InvocationScope",
                    "OffloadedLookup",
                    "SpringTransactions",
                    "SynchronizedLoad",
                    "TransactionTracker")
            // the public event names its source
            .except("session", "ConcordSessionRepository", "SessionEventGapEvent")
            .areForbidden();
}
