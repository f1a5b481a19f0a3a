package io.concordcache.kotlin

import java.io.Serializable
import java.util.Optional
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.Dispatchers.Unconfined
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.reactor.mono
import org.springframework.cache.annotation.Cacheable
import org.springframework.context.annotation.Import

@JvmInline value class Id(val number: Long) : Serializable

@JvmInline value class Name(val text: String) : Serializable

data class Order(val id: Id, val tags: List<String> = emptyList(), val isPaid: Boolean = true) : Serializable

/** Only JSON can store it. */
data class Item(val name: String, val tags: List<String> = listOf("new"), val isSold: Boolean = true, val note: String? = null)

data class Stock(val id: Id, val name: Name?)

data class Label(val text: String) : Serializable {
    val upper by lazy { text.uppercase() }
}

sealed interface State : Serializable

object Open : State

object Missing

data object Closed : State

object Resolved : State {
    private fun readResolve(): Any = Resolved
}

data class Ticket(val state: State) : Serializable

private val calls = AtomicInteger()

private fun <T> counted(value: T) = value.also { calls.incrementAndGet() }

open class Repository<T>(private val element: T) {
    @Cacheable("json") open suspend fun inherited(key: String): List<T> = counted(listOf(element))
}

open class Results : Repository<Item>(Item("a")) {
    @Cacheable("a", key = "#key") open suspend fun any(key: String, value: Any) = counted(value)

    @Cacheable("a") open suspend fun unit(key: String) = counted(Unit)

    @Cacheable("a") open suspend fun id(key: String, id: Id = Id(7)) = counted(id)

    @Cacheable("a") open suspend fun name(key: String) = counted(Name("a"))

    @Cacheable("json") open suspend fun item(key: String) = counted(Item("a"))

    @Cacheable("json") open suspend fun stock(key: String) = counted(Stock(Id(1), Name("a")))

    @Cacheable("json") open suspend fun jsonId(key: String) = counted(Id(1))

    @Cacheable("json") open suspend fun missing(key: String) = counted(listOf(Missing))

    @Cacheable("json-optional") open suspend fun optional(key: String) = counted(Optional.of(Item("a")))

    @Cacheable("json") open suspend fun nested(key: String) = counted(mapOf("a" to listOf(Item("a") to 1L)))

    @Cacheable("json-flow") open fun flow(key: String) = counted(flowOf(Item("a"), Item("b", emptyList())))

    @Cacheable("json-suspending-flow") open suspend fun suspendingFlow(key: String) = flow(key)
}

@Import(Results::class)
class KotlinValues(private val results: Results) : Values {
    override fun calls() = calls.get()

    override fun read(example: Values.Example, key: String) = mono<Any>(Unconfined) {
        when (example) {
            Values.Example.DATA_CLASS -> results.any(key, Order(Id(1)))
            Values.Example.LAZY_PROPERTY -> results.any(key, Label("a"))
            Values.Example.COLLECTIONS ->
                results.any(key, Triple(emptySet<Int>(), buildList { add(1 to "a") }, buildMap { put(1, emptyMap<Int, Int>()) }))
            Values.Example.OBJECT -> results.any(key, mutableListOf(Ticket(Open)))
            Values.Example.DATA_OBJECT -> results.any(key, Ticket(Closed))
            Values.Example.RESOLVED_OBJECT -> results.any(key, Ticket(Resolved))
            Values.Example.UNIT -> results.unit(key)
            Values.Example.VALUE_CLASS_AND_DEFAULT_ARGUMENT -> results.id(key)
            Values.Example.REFERENCE_VALUE_CLASS -> results.name(key)
            Values.Example.JSON_DATA_CLASS -> results.item(key)
            Values.Example.JSON_VALUE_CLASS -> results.jsonId(key)
            Values.Example.JSON_VALUE_CLASS_PROPERTIES -> results.stock(key)
            Values.Example.JSON_OBJECT -> results.missing(key)
            Values.Example.JSON_OPTIONAL -> results.optional(key)
            Values.Example.JSON_GENERICS -> results.nested(key)
            Values.Example.JSON_TYPE_VARIABLE -> results.inherited(key)
            Values.Example.JSON_FLOW -> results.flow(key).toList()
            Values.Example.JSON_SUSPENDING_FLOW -> results.suspendingFlow(key).toList()
        }
    }
}
