package values

import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonInclude
import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.annotation.JsonTypeName
import com.fasterxml.jackson.annotation.JsonValue
import dev.handover.spring.jackson.JacksonCodec
import java.util.UUID
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import tools.jackson.core.JsonGenerator
import tools.jackson.core.JsonParser
import tools.jackson.databind.DeserializationContext
import tools.jackson.databind.SerializationContext
import tools.jackson.databind.ValueDeserializer
import tools.jackson.databind.ValueSerializer
import tools.jackson.databind.annotation.JsonDeserialize
import tools.jackson.databind.annotation.JsonSerialize
import tools.jackson.databind.json.JsonMapper

@JvmInline
value class Id(val value: String)

@JvmInline
value class Cents(@get:JsonValue val value: Long)

@JvmInline
value class Note(val value: String?)

@JvmInline
private value class Token(val value: UUID)

@JvmInline
@JsonSerialize(using = SkuWriter::class)
@JsonDeserialize(using = SkuReader::class)
value class Sku(val number: Int)

class SkuWriter : ValueSerializer<Any>() {
    override fun serialize(sku: Any, to: JsonGenerator, context: SerializationContext) {
        to.writeString("sku-${(sku as Sku).number}")
    }
}

class SkuReader : ValueDeserializer<Any>() {
    override fun deserialize(from: JsonParser, context: DeserializationContext): Any =
        Sku(from.string.removePrefix("sku-").toInt())
}

@JvmInline
@JsonDeserialize(using = CodeReader::class)
value class Code(val text: String)

class CodeReader : ValueDeserializer<Any>() {
    override fun deserialize(from: JsonParser, context: DeserializationContext): Any =
        Code(context.readTree(from).get("text").asString())
}

data class Computed(val tries: Int) {
    val timeout: Duration get() = tries.seconds
}

data class Initialized(val tries: Int) {
    val timeout: Duration = tries.seconds
}

data class Assigned(val tries: Int) {
    var owner: Id = Id("none")
}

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
    val asInPreview12 = JacksonCodec.of(Plan::class.java, JsonMapper())
    println("own mapper: " + asInPreview12.decode("""{"id":"old","currency":"EUR"}""".toByteArray()))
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
    write(Sku(7))
    write(Code("c"))
    write(Computed(0))
    write(Initialized(0))
    write<Command>(Open)

    write<Command>(Close)
    write(Cached("p"))
    write(Id("p"))
    write(Assigned(1).apply { owner = Id("p") })
    write(Refund(Id("p"), Cents(0)))
    write(Remark("p", Note(null)))
    write(Boxes(listOf(Id("a")), mapOf(Id("b") to Cents(2)), Cents(3), null, Token(UUID(0, 0))))
    write(Batch(listOf(Close, Pay(Id("p")), Cancel("q"))))
}
