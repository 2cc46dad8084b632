package values

import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonInclude
import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.annotation.JsonTypeName
import com.fasterxml.jackson.annotation.JsonValue
import dev.handover.spring.jackson.JacksonCodec
import java.util.UUID

@JvmInline
value class Id(val value: String)

@JvmInline
value class Cents(@get:JsonValue val value: Long)

@JvmInline
value class Note(val value: String?)

@JvmInline
private value class Token(val value: UUID)

data class Plan(val id: String, val parts: Int = 1, val currency: String = "EUR", val note: String? = "none")

data class Options(val parts: Int = 1, val tags: List<String> = listOf("new"))

data class Order(val plans: List<Plan>, val size: Int = plans.size)

data class Price(val cents: Long, val isNet: Boolean = true, var isFinal: Boolean = true)

@JsonInclude(JsonInclude.Include.NON_NULL)
data class Sparse(val id: String, val note: String? = "none", val parts: Int = 1, val currency: String = "EUR")

data class Counted(val id: String, @get:JsonInclude(JsonInclude.Include.NON_DEFAULT) val parts: Int = 1)

data class Cached(val id: String, @get:JsonIgnore val cache: List<String> = emptyList())

data class Refund(val id: Id, val cents: Cents = Cents(5), val reason: Id = Id("unknown"))

data class Remark(val id: String, val note: Note = Note("none"), val parts: Int = 1)

data class Limit(val most: Cents = Cents(9))

abstract class Named {
    var name: String = ""
}

class Shelf : Named() {
    override fun toString() = "Shelf $name"

    companion object {
        @JvmField
        val INSTANCE = Shelf()
    }
}

data class Required(val id: Id, val text: String)

private data class Boxes(val ids: List<Id>, val sums: Map<Id, Cents>, val tip: Cents?, var last: Id?, val token: Token)

@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
sealed interface Command

@JsonTypeName("close")
object Close : Command

@JsonTypeName("open")
data object Open : Command

@JsonTypeName("pay")
data class Pay(val id: Id, val parts: Int = 1) : Command

@JvmInline
@JsonTypeName("cancel")
value class Cancel(val id: String) : Command

data class Batch(val commands: List<Command>)

inline fun <reified T : Any> read(json: String) {
    val value = runCatching { JacksonCodec.of(T::class.java).decode(json.toByteArray()) }
    println("read ${value.getOrElse { "no ${T::class.simpleName}" }}")
}

inline fun <reified T : Any> write(value: T) {
    val codec = JacksonCodec.of(T::class.java)
    println(
        runCatching { codec.encode(value) }
            .map { (if (codec.decode(it) == value) "wrote " else "changed ") + String(it).replace("\t", " exactly") }
            .getOrElse { "refused $it" }
    )
}

fun main() {
    read<Plan>("""{"id":"old"}""")
    read<Options>("{}")
    read<Order>("""{"plans":[{"id":"nested"}]}""")
    read<Price>("""{"cents":1}""")
    read<Sparse>("""{"id":"old"}""")
    read<Refund>("""{"id":"old"}""")
    read<Remark>("""{"id":"old"}""")
    read<Remark>("""{"id":"old","note":"own"}""")
    read<Limit>("{}")
    read<Shelf>("""{"name":"top"}""")
    read<Required>("""{"id":"old"}""")
    read<Command>("""{"@type":"pay","id":"old"}""")

    write(Plan("p", 0, "", null))
    write(Options(0, emptyList()))
    write(Price(1, isNet = false, isFinal = false))
    write(Price(1, isNet = true, isFinal = true))
    write(Sparse("p", null, 0))
    write(Counted("p", 0))
    write<Command>(Open)

    write<Command>(Close)
    write(Cached("p"))
    write(Id("p"))
    write(Refund(Id("p"), Cents(0)))
    write(Remark("p", Note(null)))
    write(Boxes(listOf(Id("a")), mapOf(Id("b") to Cents(2)), Cents(3), null, Token(UUID(0, 0))))
    write(Batch(listOf(Close, Pay(Id("p")), Cancel("q"))))
}
