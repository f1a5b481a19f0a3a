package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.onAnotherThread;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Caches inside transactions. Concord's annotations behave the same with and without {@code setTransactionAware}. Caffeine ignores transactions
 * without it, and with it defers puts and evictions to the commit.
 */
interface TransactionContract extends Contract {
    /** One key in the cache of one application, as seen from inside and outside of a transaction. */
    final class Entry {
        private final Application application;
        private final Cache cache;
        private final String key = newKey();

        Entry(Subject subject, boolean isAware) {
            application = isAware ? subject.transactionAware() : subject.application();
            cache = application.cache("values");
        }

        void commit(Runnable work) {
            template().executeWithoutResult(status -> work.run());
        }

        void rollBack(Runnable work) {
            template().executeWithoutResult(status -> {
                work.run();
                status.setRollbackOnly();
            });
        }

        /** Suspends the current transaction, if there is one. */
        private TransactionTemplate template() {
            TransactionTemplate template = new TransactionTemplate(application.bean(PlatformTransactionManager.class));
            template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            return template;
        }

        @Nullable
        String value() {
            return cache.get(key, String.class);
        }

        @Nullable
        String valueOutside() {
            return onAnotherThread(this::value);
        }

        String load(String loaded) {
            return application.read(Style.VALUE, key, loaded);
        }

        String loadSynchronized(String loaded) {
            return application.read(Style.SYNC_VALUE, key, loaded);
        }

        String put(String value) {
            return application.put(Style.VALUE, key, value);
        }

        String evict() {
            return application.evict(Style.VALUE, key);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void aCommitKeepsPutsLoadsAndEvictions(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.commit(() -> entry.load("loaded"));
        assertThat(entry.value()).isEqualTo("loaded");
        entry.commit(() -> entry.put("put"));
        assertThat(entry.value()).isEqualTo("put");
        entry.commit(entry::evict);
        assertThat(entry.value()).isNull();
        entry.commit(() -> entry.loadSynchronized("loaded"));
        assertThat(entry.value()).isEqualTo("loaded");
        entry.application.methods().evictInTransaction(entry.key, () -> "done");
        assertThat(entry.value()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void theLastWriteOfATransactionWins(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.commit(() -> {
            entry.evict();
            entry.put("first");
            entry.put("last");
        });
        assertThat(entry.value()).isEqualTo("last");
        entry.commit(() -> {
            entry.put("put");
            entry.evict();
        });
        assertThat(entry.value()).isNull();
        entry.commit(() -> {
            entry.put("put");
            entry.cache.clear();
        });
        assertThat(entry.value()).isNull();
    }

    @Test
    default void aCacheWorksInTheTransactionThatCreatesIt() {
        String name = newKey();
        new Entry(subject(), false).commit(() -> {
            methods().named(name, "key", () -> "first");
            assertThat(methods().named(name, "key", () -> "second")).isEqualTo("first");
        });
    }

    @Test
    default void differenceDirectCallsOfATransactionAwareCacheSeeTheirOwnChanges() {
        Entry entry = new Entry(subject(), true);
        entry.cache.put(entry.key, "old");
        entry.commit(() -> {
            entry.cache.put(entry.key, "new");
            assertThat(entry.value()).isEqualTo(subject().differs("new", "old"));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void aPutAfterAClearInTheSameTransactionIsStored(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.put("old");
        entry.commit(() -> {
            entry.cache.clear();
            entry.put("new");
        });
        assertThat(entry.value()).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void evictIfPresentAndInvalidateAreImmediate(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.put("old");
        entry.commit(() -> {
            assertThat(entry.cache.evictIfPresent(entry.key)).isTrue();
            assertThat(entry.valueOutside()).isNull();
        });
        entry.put("old");
        entry.commit(() -> {
            assertThat(entry.cache.invalidate()).isTrue();
            assertThat(entry.valueOutside()).isNull();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceAnEvictionIsImmediate(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        String expected = subject().differs(null, isAware ? "old" : null);
        entry.put("old");
        entry.rollBack(() -> {
            entry.evict();
            assertThat(entry.value()).isEqualTo(expected);
            assertThat(entry.valueOutside()).isEqualTo(expected);
        });
        assertThat(entry.value()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceAnEvictionAlsoRemovesWhatOthersLoadedBeforeTheCommit(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        for (Runnable eviction : List.<Runnable>of(entry::evict, entry.cache::clear)) {
            entry.commit(() -> {
                eviction.run();
                onAnotherThread(() -> entry.load("old"));
            });
            assertThat(entry.value()).isEqualTo(subject().differs(null, isAware ? null : "old"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceOnlyItsTransactionSeesAPutBeforeTheCommit(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.commit(() -> {
            entry.put("new");
            assertThat(entry.load("loaded")).isEqualTo(subject().differs("new", isAware ? "loaded" : "new"));
            String outside = subject().differs(null, isAware ? null : "new");
            assertThat(entry.valueOutside()).isEqualTo(outside);
            entry.commit(() ->
                    assertThat(entry.value()).as("in an inner transaction").isEqualTo(outside));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceARolledBackPutLeavesNoValue(boolean isAware) {
        Entry entry = new Entry(subject(), isAware);
        entry.put("old");
        entry.rollBack(() -> entry.put("new"));
        assertThat(entry.value()).isEqualTo(subject().differs(null, isAware ? "old" : "new"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceARollbackRemovesWhatItsTransactionLoaded(boolean isAware) {
        Entry plain = new Entry(subject(), isAware);
        Entry synced = new Entry(subject(), isAware);
        plain.rollBack(() -> {
            plain.load("uncommitted");
            synced.loadSynchronized("uncommitted");
        });
        assertThat(plain.value()).isEqualTo(subject().differs(null, isAware ? null : "uncommitted"));
        assertThat(synced.value()).isEqualTo(subject().differs(null, "uncommitted"));
    }

    /** The transaction may read from a snapshot that is older than the eviction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void differenceALoadIsNotStoredIfItsKeyWasWrittenSinceTheTransactionBegan(boolean isAware) {
        Entry plain = new Entry(subject(), isAware);
        Entry synced = new Entry(subject(), isAware);
        plain.commit(() -> {
            onAnotherThread(() -> plain.evict() + synced.evict());
            assertThat(plain.load("snapshot")).isEqualTo("snapshot");
            assertThat(synced.loadSynchronized("snapshot")).isEqualTo("snapshot");
        });
        assertThat(plain.value()).isEqualTo(subject().differs(null, "snapshot"));
        assertThat(synced.value()).isEqualTo(subject().differs(null, "snapshot"));
    }
}
