package io.concordcache.kotlin

import java.util.function.Supplier
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.Dispatchers.Unconfined
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.single
import kotlinx.coroutines.flow.singleOrNull
import kotlinx.coroutines.reactive.asFlow
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import org.springframework.cache.annotation.CacheEvict
import org.springframework.cache.annotation.CachePut
import org.springframework.cache.annotation.Cacheable
import org.springframework.cache.annotation.Caching
import org.springframework.context.annotation.Import
import reactor.core.publisher.Mono

typealias Body = Supplier<Mono<String>>

open class Suspending {
    @Cacheable("a", key = "#key", unless = "#result == 'skipped'")
    open suspend fun read(key: String, body: Body) = body.get().awaitSingleOrNull()

    @Cacheable("a", key = "#key", sync = true)
    open suspend fun sync(key: String, body: Body) = read(key, body)

    @CachePut("a", key = "#key")
    open suspend fun put(key: String, body: Body) = read(key, body)

    @CacheEvict("a", "b", key = "#key")
    open suspend fun evict(key: String, body: Body) {
        read(key, body)
    }

    @CacheEvict("a", key = "#key", beforeInvocation = true)
    open suspend fun evictBefore(key: String, body: Body) = read(key, body)

    @Cacheable("a", "b", key = "#key")
    open suspend fun inTwoCaches(key: String, body: Body) = read(key, body)

    @Caching(cacheable = [Cacheable("a", key = "#key"), Cacheable("b", key = "#key")])
    open suspend fun withTwoAnnotations(key: String, body: Body) = read(key, body)

    @Cacheable("b", key = "#key")
    @CacheEvict("a", key = "#key")
    open suspend fun readAndEvict(key: String, body: Body) = read(key, body)

    @Cacheable("b", key = "#key")
    @CacheEvict("b", key = "#key", beforeInvocation = true)
    open suspend fun reload(key: String, body: Body) = read(key, body)

    @Cacheable("refreshed", key = "#key")
    open suspend fun refreshed(key: String, value: String) = value

    @Cacheable("a")
    open suspend fun name(key: String) = currentCoroutineContext()[CoroutineName]?.name

    @Cacheable("a", condition = "false")
    open fun uncachedName() = flow { emit(name("")) }

    @CacheEvict("a", key = "#key", beforeInvocation = true)
    open fun nameAfterEviction(key: String) = flow { emit(name(key)) }
}

open class SuspendingFlows {
    @Cacheable("a", key = "#key")
    open suspend fun read(key: String, body: Body): Flow<String> = body.get().asFlow()

    @Cacheable("a", key = "#key", sync = true)
    open suspend fun sync(key: String, body: Body) = read(key, body)

    @CachePut("a", key = "#key")
    open suspend fun put(key: String, body: Body) = read(key, body)

    @CacheEvict("a", "b", key = "#key")
    open suspend fun evict(key: String, body: Body) = read(key, body)

    @CacheEvict("a", key = "#key", beforeInvocation = true)
    open suspend fun evictBefore(key: String, body: Body) = read(key, body)
}

/** Calls the functions in unconfined coroutines, as WebFlux does. */
@Import(Suspending::class, SuspendingFlows::class)
class KotlinCoroutines(private val values: Suspending, private val flows: SuspendingFlows) : Coroutines {
    override fun value(operation: Operation, key: String, body: Body) = mono(Unconfined) {
        when (operation) {
            Operation.READ -> values.read(key, body)
            Operation.SYNC -> values.sync(key, body)
            Operation.PUT -> values.put(key, body)
            Operation.EVICT -> values.evict(key, body).let { null }
            Operation.EVICT_BEFORE -> values.evictBefore(key, body)
        }
    }

    override fun flow(operation: Operation, key: String, body: Body) = mono(Unconfined) {
        when (operation) {
            Operation.READ -> flows.read(key, body)
            Operation.SYNC -> flows.sync(key, body)
            Operation.PUT -> flows.put(key, body)
            Operation.EVICT -> flows.evict(key, body)
            Operation.EVICT_BEFORE -> flows.evictBefore(key, body)
        }.singleOrNull()
    }

    override fun inTwoCaches(key: String, body: Body) = mono(Unconfined) { values.inTwoCaches(key, body) }

    override fun withTwoAnnotations(key: String, body: Body) = mono(Unconfined) { values.withTwoAnnotations(key, body) }

    override fun readAndEvict(key: String, body: Body) = mono(Unconfined) { values.readAndEvict(key, body) }

    override fun reload(key: String, body: Body) = mono(Unconfined) { values.reload(key, body) }

    override fun refreshed(key: String, value: String) = mono(Unconfined) { values.refreshed(key, value) }

    override fun names(name: String) =
        mono(Unconfined + CoroutineName(name)) { listOf(values.name(name), values.uncachedName().single()) }

    override fun nameAfterEviction(name: String) =
        mono(Unconfined + CoroutineName(name)) { values.nameAfterEviction(name).single() }

    override fun timer() = mono(Unconfined) {
        while ("DefaultExecutor" !in Thread.currentThread().name) delay(1)
        true
    }
}
