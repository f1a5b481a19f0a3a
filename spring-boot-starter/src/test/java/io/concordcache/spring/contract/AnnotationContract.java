package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.eventually;
import static io.concordcache.spring.contract.Waits.inBackground;
import static io.concordcache.spring.contract.Waits.onAnotherThread;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Spring's annotations. Tests with a {@link Style} hold for every kind of method, also for those of JSR-107. */
interface AnnotationContract extends Contract {
    @ParameterizedTest
    @EnumSource
    default void aSecondCallIsAHit(Style style) {
        String key = newKey();
        Source source = Source.of("value");
        assertThat(application().read(style, key, source)).isEqualTo("value");
        assertThat(application().read(style, key, source)).isEqualTo("value");
        assertThat(source.calls()).isOne();
        assertThat(application().read(style, newKey(), "other")).isEqualTo("other");
    }

    @ParameterizedTest
    @EnumSource
    default void aNullOrEmptyResultIsCached(Style style) {
        String key = newKey();
        assertThat(application().read(style, key, Source.of(null))).isNull();
        assertThat(application().read(style, key, "second")).isNull();
    }

    @ParameterizedTest
    @EnumSource
    default void aFailureArrivesUnchangedAndIsNotCached(Style style) {
        String key = newKey();
        RuntimeException failure = new IllegalArgumentException("from the method");
        Source source = Source.failing(failure);
        assertThatThrownBy(() -> application().read(style, key, source)).isSameAs(failure);
        assertThat(source.calls()).isOne();
        assertThat(application().read(style, key, "second")).isEqualTo("second");
    }

    /** The method may use another cache itself. Its failure is no outage of this one. */
    @ParameterizedTest
    @EnumSource
    default void aMethodThatThrowsACacheExceptionRunsOnce(Style style) {
        RuntimeException failure =
                new CacheUnavailableException("another cache", new StoreUnavailableException("no quorum"));
        Source source = Source.failing(failure);
        assertThatThrownBy(() -> application().read(style, newKey(), source)).isSameAs(failure);
        assertThat(source.calls()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    default void aPutReplacesAndAnEvictionRemoves(Style style) {
        String key = newKey();
        application().read(style, key, "loaded");
        assertThat(application().put(style, key, "put")).isEqualTo("put");
        assertThat(application().read(style, key, "reloaded")).isEqualTo("put");
        assertThat(application().evict(style, key)).isEqualTo("evicted");
        assertThat(application().read(style, key, "reloaded")).isEqualTo("reloaded");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JSR107") // Spring's @CacheRemove also removes after a failure
    default void differenceAFailedMethodLeavesNoOldValue(Style style) {
        String key = newKey();
        RuntimeException failure = new IllegalArgumentException("from the method");
        application().read(style, key, "loaded");
        assertThatThrownBy(() -> result(style.put(methods(), key, Source.failing(failure))))
                .isSameAs(failure);
        assertThatThrownBy(() -> result(style.evict(methods(), key, Source.failing(failure))))
                .isSameAs(failure);
        assertThat(application().read(style, key, "reloaded"))
                .isEqualTo(subject().differs("reloaded", "loaded"));
        assertThat(application().read(style, key, "unused")).isEqualTo(subject().differs("reloaded", "loaded"));
    }

    @ParameterizedTest
    @EnumSource
    default void aMissRunsTheMethodOnTheCallingThread(Style style) {
        Source source = Source.of("value");
        application().read(style, newKey(), source);
        assertThat(source.awaitCall()).isSameAs(Thread.currentThread());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "SYNC_.*")
    default void synchronizedCallersShareOneLoad(Style style) {
        String key = newKey();
        Source source = Source.pending();
        Set<Thread> callers = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<String>> calls = IntStream.range(0, 4)
                .mapToObj(i -> inBackground(() -> {
                    callers.add(Thread.currentThread());
                    return application().read(style, key, source);
                }))
                .toList();
        source.awaitCall();
        eventually(() -> assertThat(callers)
                .hasSize(calls.size())
                .noneMatch(caller -> caller.getState() == Thread.State.RUNNABLE));

        source.complete("value");

        assertThat(calls.stream().map(Waits::result)).containsOnly("value");
        assertThat(source.calls()).isOne();
    }

    @Test
    default void differenceASynchronizedMethodMayCallAnotherWithItsKey() {
        String key = newKey();
        Supplier<String> nested = () -> methods().syncValue(key, () -> methods().syncValue(key, () -> "value"));
        if (subject().isReference()) {
            return; // undefined: Caffeine forbids recursive loads
        }
        assertThat(onAnotherThread(nested)).isEqualTo("value");
        assertThat(cache().get(key, String.class)).isEqualTo("value");
    }

    @Test
    default void nestedLoadsOfOtherKeysAreAllStored() {
        String outer = newKey();
        String inner = newKey();
        methods().value(outer, () -> "outer " + methods().value(inner, () -> "inner"));
        assertThat(cache().get(outer, String.class)).isEqualTo("outer inner");
        assertThat(cache().get(inner, String.class)).isEqualTo("inner");
    }

    @ParameterizedTest
    @EnumSource
    default void differenceALoadThatRacedAnEvictionIsNotStored(Style style) {
        String cached = afterRace(style, key -> application().evict(style, key));
        assertThat(cached)
                .isEqualTo(style.isSynchronized() ? "reloaded" : subject().differs("reloaded", "stale"));
    }

    @ParameterizedTest
    @EnumSource
    default void differenceALoadThatRacedAClearIsNotStored(Style style) {
        if (subject().isReference() && style == Style.SYNC_VALUE) {
            return; // undefined: Caffeine's clear may skip a running load
        }
        String cached =
                afterRace(style, key -> application().cache(style.cacheName()).invalidate());
        assertThat(cached)
                .isEqualTo(style.isSynchronized() ? "reloaded" : subject().differs("reloaded", "stale"));
    }

    @ParameterizedTest
    @EnumSource
    default void differenceALoadThatRacedAPutIsNotStored(Style style) {
        String cached = afterRace(style, key -> application().put(style, key, "put"));
        assertThat(cached).isEqualTo(style.isSynchronized() ? "put" : subject().differs("put", "stale"));
    }

    /** Writes a key while its load is in progress, and returns what the next call gets. */
    private String afterRace(Style style, Function<String, Object> write) {
        String key = newKey();
        Source slow = Source.pending();
        CompletableFuture<String> load = inBackground(() -> application().read(style, key, slow));
        Thread loader = slow.awaitCall();
        eventually(() -> assertThat(loader.getState()).isEqualTo(Thread.State.TIMED_WAITING));
        CompletableFuture<Object> written = inBackground(() -> write.apply(key));
        if (!subject().isReference() || style != Style.SYNC_VALUE) { // there Caffeine's write waits for the load
            result(written);
        }
        slow.complete("stale");
        result(written);
        assertThat(result(load)).isIn("stale", "put");
        return application().read(style, key, "reloaded");
    }

    @Test
    default void anOptionalIsCachedAsItsContent() {
        String present = newKey();
        String empty = newKey();
        assertThat(methods().optional(present, () -> Optional.of("value"))).contains("value");
        assertThat(methods().syncOptional(empty, Optional::empty)).isEmpty();
        assertThat(methods().syncOptional(present, Optional::empty)).contains("value");
        assertThat(methods().optional(empty, () -> Optional.of("second"))).isEmpty();
        assertThat(cache().get(present, String.class)).isEqualTo("value");
    }

    @Test
    default void conditionAndUnlessPreventCaching() {
        String key = newKey();
        methods().conditional(false, key, () -> "bypassed");
        methods().conditional(true, key, () -> "skipped");
        assertThat(cache().get(key)).isNull();
        methods().conditional(true, key, () -> "cached");
        assertThat(methods().conditional(true, key, () -> "second")).isEqualTo("cached");
        assertThat(methods().conditional(false, key, () -> "bypassed")).isEqualTo("bypassed");
    }

    /** The earlier misses stored nothing, and must not make the put look like their late result. */
    @Test
    default void aPutAfterAnUnstoredMissIsStored() {
        String key = newKey();
        methods().conditional(true, key, () -> "skipped");
        onAnotherThread(() -> application().put(Style.VALUE, key, "other"));
        application().put(Style.VALUE, key, "put");
        assertThat(cache().get(key, String.class)).isEqualTo("put");
    }

    @Test
    default void aLoadFillsAllNamedCaches() {
        String key = newKey();
        methods().inTwoCaches(key, () -> "value");
        assertThat(cache().get(key, String.class)).isEqualTo("value");
        cache().evict(key);
        assertThat(methods().inTwoCaches(key, () -> "second")).isEqualTo("value");
    }

    @Test
    default void cachingCombinesOperations() {
        String key = newKey();
        methods().inTwoCaches(key, () -> "old");
        methods().putAndEvict(key, () -> "new");
        assertThat(cache().get(key, String.class)).isEqualTo("new");
        assertThat(application().cache("others").get(key)).isNull();
    }

    @Test
    default void anEvictionMayPrecedeTheMethodOrCoverAllEntries() {
        String key = newKey();
        cache().put(key, "value");
        assertThat(methods().evictBefore(key, () -> cache().get(key))).isNull();
        cache().put(key, "value");
        methods().evictAll(newKey(), () -> "done");
        assertThat(cache().get(key)).isNull();
    }

    @Test
    default void theDefaultKeyCoversAllArguments() {
        String text = newKey();
        assertThat(methods().byDefaultKey(text, 1))
                .isEqualTo(methods().byDefaultKey(text, 1))
                .isNotEqualTo(methods().byDefaultKey(text, 2));
    }

    @Test
    default void anAnnotationMayNameAManagerOrAResolver() {
        String key = newKey();
        assertThat(methods().byManager(key, () -> "first")).isEqualTo("first");
        assertThat(methods().byManager(key, () -> "second")).isEqualTo("first");
        assertThat(methods().named("values", key, () -> "second")).isEqualTo("first");
        assertThat(methods().named("others", key, () -> "other")).isEqualTo("other");
        assertThat(methods().namedSync("others", key, () -> "second")).isEqualTo("other");
    }

    @Test
    default void differenceLoadsThroughANamedManagerOrResolverAreGuardedToo() {
        String byManager = newKey();
        String byResolver = newKey();
        methods().byManager(byManager, () -> onAnotherThread(() -> application().evict(Style.VALUE, byManager)));
        methods()
                .named(
                        "values",
                        byResolver,
                        () -> onAnotherThread(() -> application().evict(Style.VALUE, byResolver)));
        assertThat(cache().get(byManager, String.class)).isEqualTo(subject().differs(null, "evicted"));
        assertThat(cache().get(byResolver, String.class)).isEqualTo(subject().differs(null, "evicted"));
    }
}
