package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.cluster.SourceCompiler;
import io.concordcache.spring.cache.CachingPostProcessor;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.CacheTransaction;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.ReflectionUtils;

/** Removes the code of one rule at a time. The contract must notice. */
@Tag("slow")
class RuleCanaryTest {
    private static final List<Path> SOURCES = List.of(
            Path.of("../internal/jcache-transactions/src/main/java/io/concordcache/transactions"),
            Path.of("src/main/java/io/concordcache/spring/cache"));

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            aLoadIsPrivateUntilTheCommit | CacheTransaction | return state != State.COMMITTED && | return false &&
            aPrivateLoadIsNotServedAfterAnothersCommit | CacheChanges | loaded.isCurrent.getAsBoolean() | true
            aCommitWithoutAnAnswerLeavesTheKeyLocked | CacheTransaction | changes.abandon(); | changes.release(false);
            aPrivateLoadExpires | CacheChanges | ageMillis() <= ttlMillis / 4 | true
            aRollbackLeavesNoUncommittedPut | CacheChanges | if (isCommitted) | if (true)
            aKeyIsLockedWhileItsMethodRuns | GuardedCacheInterceptor | scope.lockAhead(); | ;
            aClearInATransactionLocksItsCacheWhileItsMethodRuns | Precautions | change.certainty() == Certainty.CERTAIN | false
            aKeyIsLockedUntilItsReactiveTransactionEnds | ReactiveTransactions | !hasEnded && | false &&
            aReactiveRollbackLeavesNoUncommittedValue | ReactiveTransactions | remember(completion.scope); | ;
            aCommitWithoutTheResultLocksAllResults | Precautions | holder.reserveResultsAtCommit(change.target()) | {}
            anOlderCommitDoesNotOverwriteANewerOne | CacheChanges | put.stamp) | Long.MAX_VALUE - 1)
            aPutStoresAnEntityAsItsFlushLeavesIt | PendingValue | State.NONE : State.CURRENT | State.NONE : State.AS_RETURNED
            aPutThatItsCallerChangesLeavesNoValue | PendingValue | State.NONE : State.CURRENT | State.CURRENT : State.CURRENT
            aClearDoesNotCancelLaterPutsAndLoads | CacheChanges | if (isCommitted) | if (!removals.containsKey(ALL))
            aDirectPutIsImmediateAndSurvivesTheTransaction | CacheChanges | update.keep(id); | ;
            aTransactionAwarePutWaitsForTheCommitAndIsNeverDropped | SpringCache | transaction.putAtCommit( | transaction.put(
            onlyMethodsThatChangeNoCacheRunInAnOutage | Precautions | throw first; | ;
            aWaiterRunsItsOwnMethodAfterAnothersFailure | SynchronizedLoad | else if (hasLed) | else if (true)
            aRefreshRunsInItsCallersThreadWhileOthersHit | SynchronizedLoad | return load(refresh) | return java.util.concurrent.CompletableFuture.supplyAsync(() -> load(refresh)).exceptionally(e -> hit).join()
            """)
    void theContractDetectsAMissingRule(String test, String type, String code, String replacement) throws Exception {
        String source = Files.readString(SOURCES.stream()
                .map(folder -> folder.resolve(type + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow());
        assertThat(source).containsOnlyOnce(code);
        Path mutant = Files.writeString(directory.resolve(type + ".java"), source.replace(code, replacement));
        SourceCompiler.compile(mutant, directory);

        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (MutantLoader loader = new MutantLoader(directory)) {
            Thread.currentThread().setContextClassLoader(loader);
            Object contract =
                    create(loader, SpringRulesTest.OnASingleNode.class, create(loader, SpringRulesTest.class));
            invoke(contract, "start");
            try {
                assertThatThrownBy(() -> invoke(contract, test)).isInstanceOf(AssertionError.class);
            } finally {
                invoke(contract, "stop");
            }
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static Object create(ClassLoader loader, Class<?> type, Object... arguments)
            throws ReflectiveOperationException {
        Constructor<?> constructor = loader.loadClass(type.getName()).getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return constructor.newInstance(arguments);
    }

    private static void invoke(Object contract, String name) throws NoSuchMethodException {
        Method method = contract.getClass().getMethod(name);
        method.setAccessible(true);
        ReflectionUtils.invokeMethod(method, contract);
    }

    /** Defines the classes of the starter, the transaction rules and their tests again, preferring the mutant. */
    private static final class MutantLoader extends URLClassLoader {
        MutantLoader(Path mutant) throws IOException {
            super(new URL[] {mutant.toUri().toURL()}, RuleCanaryTest.class.getClassLoader());
            for (Class<?> type : List.of(
                    CacheTransaction.class, AnnotatedMethods.class, CachingPostProcessor.class, RuleCanaryTest.class)) {
                addURL(type.getProtectionDomain().getCodeSource().getLocation());
            }
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.matches("io\\.concordcache\\.(spring|transactions)\\..*")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
