package suspending

import dev.handover.guard.GuardRegistry
import dev.handover.guard.GuardTimeoutException
import dev.handover.spring.Guarded
import dev.handover.spring.LeaderOnly
import java.io.IOException
import java.util.concurrent.atomic.AtomicInteger
import kotlin.system.exitProcess
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import org.springframework.boot.SpringApplication
import org.springframework.boot.autoconfigure.EnableAutoConfiguration

/** A call that never answers, and shows when it begins and when it is cancelled. */
class Hang {
    val begun = CompletableDeferred<Unit>()
    val cancelled = CompletableDeferred<Unit>()

    suspend fun await(): Nothing {
        try {
            begun.complete(Unit)
            awaitCancellation()
        } finally {
            cancelled.complete(Unit)
        }
    }
}

@EnableAutoConfiguration
open class Partner {
    @Guarded("values")
    open suspend fun value(item: String? = "tea"): String? {
        delay(1)
        return item
    }

    @Guarded("values")
    open suspend fun echo(item: String?): String? = item

    @Guarded("values")
    open suspend fun unit(calls: AtomicInteger) {
        calls.incrementAndGet()
    }

    @Guarded("failures")
    open suspend fun failure(pause: Long): Int {
        delay(pause)
        throw IOException("no connection")
    }

    @Guarded("retries", idempotent = true)
    open suspend fun thirdAttempt(calls: AtomicInteger): String {
        delay(1)
        if (calls.incrementAndGet() < 3) throw IOException("no connection")
        return "attempt $calls in ${currentCoroutineContext()[CoroutineName]?.name}"
    }

    @Guarded("limited", fallbackMethod = "late")
    open suspend fun limited(hang: Hang): Int = hang.await()

    private suspend fun late(hang: Hang, failure: GuardTimeoutException): Int {
        hang.cancelled.await()
        return failure.guard().length
    }

    @Guarded("unlimited", fallbackMethod = "listPrice")
    open suspend fun unlimited(hang: Hang): String = hang.await()

    @Guarded("breaker", fallbackMethod = "listPrice")
    open suspend fun price(calls: AtomicInteger): String {
        delay(1)
        throw IOException("call ${calls.incrementAndGet()}")
    }

    open suspend fun listPrice(failure: Exception): String {
        delay(1)
        return "list price after ${failure.javaClass.simpleName} in ${currentCoroutineContext()[CoroutineName]?.name}"
    }

    @Guarded("flows", fallbackMethod = "noOffers")
    open suspend fun offers(): Flow<String> = flow {
        emit("tea")
        throw IOException("no connection")
    }

    open suspend fun noOffers(failure: IOException): Flow<String> = flowOf(failure.javaClass.simpleName)
}

@EnableAutoConfiguration
open class BlockingFallback {
    @Guarded("prices", fallbackMethod = "listPrice")
    open suspend fun price(item: String): String = item

    open fun listPrice(item: String, failure: Exception): String = "$item $failure"
}

@EnableAutoConfiguration
open class SuspendingJob {
    @LeaderOnly("billing")
    open suspend fun bill() = delay(1)
}

fun main(arguments: Array<String>) {
    val context = SpringApplication.run(Class.forName("suspending." + arguments[0]), *arguments)
    val partner = context.getBean(Partner::class.java)
    val status = { name: String -> context.getBean(GuardRegistry::class.java).find(name).get().status() }
    runBlocking(CoroutineName("checkout")) {
        val calls = AtomicInteger()
        partner.unit(calls)
        println("values: ${partner.value()} ${partner.echo(null)} $calls, ${status("values").succeeded()} succeeded")
        println("Spring takes null for the default: ${partner.value(null)}")

        val failures = listOf(0L, 5L).map { runCatching { partner.failure(it) }.exceptionOrNull()?.javaClass?.simpleName }
        println("failures: $failures, ${status("failures").failed()} failed")

        println("retry: ${partner.thirdAttempt(AtomicInteger())}")
        println("time limit: ${partner.limited(Hang())}, ${status("limited").failed()} failed")

        val hang = Hang()
        val caller = launch { println("not cancelled: ${partner.unlimited(hang)}") }
        hang.begun.await()
        val held = status("unlimited").inUse()
        caller.cancelAndJoin()
        hang.cancelled.await()
        println("cancellation: $held, then ${status("unlimited").inUse()} in use, ${status("unlimited").failed()} failed")

        val slow = Hang()
        val timeout = runCatching { withTimeout(200) { partner.unlimited(slow) } }.exceptionOrNull()
        slow.cancelled.await()
        println("withTimeout: ${timeout?.javaClass?.simpleName}, ${status("unlimited").inUse()} in use")

        val reached = AtomicInteger()
        println("breaker: ${List(11) { partner.price(reached) }.distinct()}, $reached calls")
        println("flow: ${partner.offers().toList()}")
    }
    exitProcess(SpringApplication.exit(context))
}
