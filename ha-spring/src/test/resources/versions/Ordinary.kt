package ordinary

import dev.handover.guard.GuardRegistry
import dev.handover.spring.Guarded
import java.io.IOException
import java.util.concurrent.Executors
import java.util.concurrent.atomic.AtomicInteger
import kotlin.system.exitProcess
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.catch
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.onEach
import kotlinx.coroutines.flow.take
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.aopalliance.intercept.MethodInterceptor
import org.aspectj.lang.ProceedingJoinPoint
import org.aspectj.lang.annotation.Around
import org.aspectj.lang.annotation.Aspect
import org.springframework.aop.framework.Advised
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor
import org.springframework.beans.factory.config.BeanPostProcessor
import org.springframework.boot.SpringApplication
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.context.annotation.Import
import page.Payments
import page.checkout
import page.readOldReceipt

@JvmInline
value class PaymentId(val value: String)

@JvmInline
value class OrderId(val value: String)

@JvmInline
value class Cents(val value: Long)

fun down(): Nothing = throw IOException("no connection")

suspend fun place(): String {
    delay(1)
    return "${currentCoroutineContext()[CoroutineName]?.name} on ${Thread.currentThread().name.substringBefore(' ')}"
}

open class Renamed {
    @Guarded("a", fallbackMethod = "defer")
    open fun charge(id: PaymentId, parts: Int = 2): String = down()

    open fun defer(id: OrderId, parts: Int, failure: Exception): String = "order"

    open fun defer(id: String, parts: Int, failure: Exception): String = "text"

    open fun defer(id: PaymentId, parts: Int, failure: Exception): String = "payment ${id.value} $parts"

    @Guarded("a", fallbackMethod = "noFee")
    internal open fun fee(): Cents = down()

    internal fun noFee(failure: Exception): Cents = Cents(7)

    @Guarded("a", fallbackMethod = "failed")
    open fun result(): Result<String> = down()

    private fun failed(failure: Exception): Result<String> = Result.failure(failure)

    @Guarded("b", fallbackMethod = "sameId")
    open suspend fun id(id: PaymentId, pause: Long): PaymentId = down()

    internal open suspend fun sameId(id: PaymentId, pause: Long, failure: Exception): PaymentId {
        delay(pause)
        return id
    }

    @Guarded("b", fallbackMethod = "resultInstead")
    open suspend fun resultLater(pause: Long): Result<String> = down()

    open suspend fun resultInstead(pause: Long, failure: Exception): Result<String> {
        delay(pause)
        return if (pause == 0L) Result.success("tea") else Result.failure(failure)
    }

    @Guarded("b")
    open suspend fun cached(): String = down()
}

open class Flows {
    private fun broken() = flow {
        emit(place())
        down()
    }

    @Guarded("c", fallbackMethod = "rest")
    open fun plain(): Flow<String> = broken()

    open fun rest(failure: IOException): Flow<String> = flow { emit(place()) }

    @Guarded("c", fallbackMethod = "restLater")
    open suspend fun later(): Flow<String> = broken()

    open suspend fun restLater(failure: IOException): Flow<String> = flow { emit(place()) }

    @Guarded("c", fallbackMethod = "privateRest")
    open suspend fun refused(): Flow<String> = down()

    private suspend fun privateRest(failure: IOException): Flow<String> = flow { emit(place()) }

    @Guarded("d")
    open suspend fun audited(): Flow<String> = flowOf("tea")

    @Guarded("d")
    open fun gaps(): Flow<String?> = flowOf("a", null, "b")

    @Guarded("f", fallbackMethod = "noGaps")
    open suspend fun gapsLater(fails: Boolean): Flow<String?> = if (fails) down() else flowOf("a", null, "b")

    open suspend fun noGaps(fails: Boolean, failure: Exception): Flow<String?> = flowOf("c", null)

    @Guarded("limited")
    open suspend fun auditedGaps(): Flow<String?> = flowOf("a", null, "b")

    open suspend fun unguardedGaps(): Flow<String?> = flowOf("a", null, "b")

    @Guarded("d")
    open fun numbers(taken: AtomicInteger): Flow<Int> = flow {
        while (true) emit(taken.incrementAndGet())
    }

    @Guarded("d")
    open fun paced(): Flow<Int> = flowOf(1, 2).onEach { delay(1) }

    @Guarded("e", fallbackMethod = "zero")
    open fun many(): Flow<Int> = flow {
        repeat(200) { emit(1) }
        down()
    }

    open fun zero(failure: IOException): Flow<Int> = flowOf(0)

    @Guarded("limited")
    open fun limited(): Flow<Int> = flowOf(1, 2)
}

@Aspect
open class Cache {
    @Around("execution(* ordinary.Renamed.cached(..))")
    fun answer(call: ProceedingJoinPoint): Any = "from the cache"
}

/** Appends an advisor for one function, after the guard's. */
class Audit : BeanPostProcessor {
    override fun postProcessAfterInitialization(bean: Any, name: String): Any {
        if (bean is Flows) {
            val advisor = NameMatchMethodPointcutAdvisor(MethodInterceptor { println("audit ran"); it.proceed() })
            advisor.setMappedName("audited*")
            (bean as Advised).addAdvisor(advisor)
        }
        return bean
    }
}

@EnableAutoConfiguration
@Import(Renamed::class, Flows::class, Cache::class, Audit::class, Payments::class)
open class Shop

@EnableAutoConfiguration
open class OtherId {
    @Guarded("a", fallbackMethod = "defer")
    open fun charge(id: PaymentId): String = down()

    open fun defer(id: OrderId, failure: Exception): String = "order"
}

@EnableAutoConfiguration
open class PlainFlow {
    @Guarded("a")
    open fun lines(): Flow<String> = flowOf()
}

fun main(arguments: Array<String>) {
    val context = SpringApplication.run(Class.forName("ordinary." + arguments[0]), *arguments)
    val renamed = context.getBean(Renamed::class.java)
    val flows = context.getBean(Flows::class.java)
    val show = { name: String, work: suspend () -> Any? ->
        val thread = Executors.newSingleThreadExecutor { Thread(it, "own") }.asCoroutineDispatcher()
        println("$name: " + runCatching { runBlocking(thread + CoroutineName("north")) { work() } }.getOrElse { it })
    }
    println(readOldReceipt())
    println(runBlocking { checkout(context.getBean(Payments::class.java)) })
    show("renamed") { listOf(renamed.charge(PaymentId("p")), renamed.fee(), renamed.result()) }
    show("value class") { listOf(0L, 5L).map { renamed.id(PaymentId("p"), it).value } }
    show("result") { listOf(0L, 5L).map { renamed.resultLater(it).toString() } }
    show("fallbacks") { context.getBean(GuardRegistry::class.java).find("a").get().status().fallbacks() }
    show("aspect") { renamed.cached() }
    show("collector") { flows.plain().let { withContext(CoroutineName("south")) { it.toList() } } }
    show("caller") { flows.later().toList() + flows.refused().toList() }
    show("audited") { flows.audited().toList() }
    show("gaps") { flows.gaps().toList() }
    show("gaps later") {
        listOf(flows.gapsLater(false), flows.gapsLater(true), flows.auditedGaps(), flows.unguardedGaps())
            .map { it.catch { failure -> emit(failure.message!!.substringAfter("Flows.").substringBefore(",")) }.toList() }
    }
    show("failed gaps") { context.getBean(GuardRegistry::class.java).find("f").get().status().fallbacks() }
    show("taken") { AtomicInteger().let { "${flows.numbers(it).take(2).toList()} of $it" } }
    show("many") { flows.many().onEach { delay(1) }.toList().size }
    show("blocking collector") { flows.paced().onEach { if (it == 1) Thread.sleep(2500) }.toList() }
    show("slow collector") { flows.limited().onEach { if (it == 1) delay(2500) }.toList() }
    exitProcess(SpringApplication.exit(context))
}
