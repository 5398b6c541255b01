package com.example.async

import com.example.support.FreePorts
import io.leasehold.lock.HeldLease
import io.leasehold.lock.LeaseScope
import io.leasehold.raft.MemberConfig
import io.leasehold.raft.RaftLeases
import io.leasehold.store.Member
import java.nio.file.Path
import java.time.Duration
import java.util.Random
import java.util.concurrent.Callable
import java.util.concurrent.CompletableFuture
import java.util.concurrent.CompletionException
import java.util.concurrent.CompletionStage
import java.util.concurrent.Executors
import java.util.concurrent.TimeUnit
import java.util.concurrent.TimeoutException
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.TimeoutCancellationException
import kotlinx.coroutines.delay
import kotlinx.coroutines.future.await
import kotlinx.coroutines.future.future
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import reactor.core.Exceptions
import reactor.core.publisher.Mono

/** The guide's forms, with timeouts that end before, at and after the grant. */
class CancellationIT {

  private val calls = 10_000
  private val callers = 32
  private val scope = CoroutineScope(SupervisorJob())
  private val started = AtomicInteger()
  private val completed = AtomicInteger()
  private val overlaps = AtomicInteger()
  private lateinit var leases: RaftLeases

  /** An account whose debits must not overlap. */
  private inner class Account(private val name: String) {
    private val running = AtomicInteger()

    fun acquire(): CompletionStage<LeaseScope> =
      LeaseScope.acquireAllAsync(leases, listOf(name), Duration.ofMinutes(5), Duration.ofHours(1))

    fun begin() {
      started.incrementAndGet()
      if (running.incrementAndGet() > 1) overlaps.incrementAndGet()
    }

    fun end(held: HeldLease): Long {
      if (!held.checkAlive()) overlaps.incrementAndGet()
      running.decrementAndGet()
      return held.fencingToken()
    }
  }

  @BeforeEach
  fun start(@TempDir directory: Path) {
    val self = Member("n1", "127.0.0.1", FreePorts.next())
    val config = MemberConfig.of("bank", "n1", listOf(self), directory)
    leases = RaftLeases.start(config.withRequestTimeout(Duration.ofMinutes(1)))
    assertThat(held()).isEmpty()
  }

  @AfterEach fun stop() = leases.close()

  @Test
  fun coroutines() = callWithRandomTimeouts { account, timeout ->
    runBlocking {
      try {
        withTimeout(timeout) {
          LeaseScope.use(account.acquire()) { held ->
              scope.future {
                account.begin()
                delay(2)
                account.end(held)
              }
            }
            .await()
        }
        true
      } catch (e: TimeoutCancellationException) {
        false
      }
    }
  }

  @Test
  fun reactor() = callWithRandomTimeouts { account, timeout ->
    fun debit(held: HeldLease) =
      Mono.delay(Duration.ofMillis(2)).doFirst(account::begin).map { account.end(held) }

    Mono.fromCompletionStage {
        LeaseScope.use(account.acquire()) { held -> debit(held).toFuture().thenApply { true } }
      }
      .timeout(Duration.ofMillis(timeout))
      .onErrorReturn({ Exceptions.unwrap(it) is TimeoutException }, false)
      .block() == true
  }

  @Test
  fun futures() = callWithRandomTimeouts { account, timeout ->
    val later = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS)
    val result =
      LeaseScope.use(account.acquire()) { held ->
        account.begin()
        CompletableFuture.supplyAsync({ account.end(held) }, later)
      }
    try {
      result.toCompletableFuture().orTimeout(timeout, TimeUnit.MILLISECONDS).join()
      true
    } catch (e: CompletionException) {
      if (e.cause is TimeoutException) false else throw e
    }
  }

  /** `call` returns false after a timeout. Each caller's timeouts follow its calls' durations. */
  private fun callWithRandomTimeouts(call: (Account, Long) -> Boolean) {
    val accounts = List(callers / 2) { Account("accounts/$it") }
    val remaining = AtomicInteger(calls)
    val threads = Executors.newFixedThreadPool(callers)
    val loops =
      List(callers) { seed ->
        Callable {
          val random = Random(seed.toLong())
          var longest = 40L
          while (remaining.getAndDecrement() > 0) {
            val succeeded = call(accounts[seed / 2], 1 + random.nextLong(longest))
            if (succeeded) completed.incrementAndGet()
            longest = if (succeeded) maxOf(4, longest * 3 / 4) else minOf(2_000, longest * 5 / 4)
          }
        }
      }
    threads.invokeAll(loops).forEach { it.get() }
    threads.shutdown()

    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted { assertThat(held()).isEmpty() }
    println("$calls calls: $started started their work, and $completed completed in time")
    assertThat(overlaps).hasValue(0)
    assertThat(listOf(0, completed.get(), started.get(), calls)).isSorted().doesNotHaveDuplicates()
  }

  private fun held() = leases.inspector().list().toCompletableFuture().join()
}
