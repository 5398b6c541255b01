package io.leasehold.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.ObjectMapper;

/**
 * A JVM that hosts an {@link Endpoint} and its callers. It reads a {@link Site} and then requests
 * as JSON lines, and exits with its child processes when standard input closes.
 */
final class Worker {

  /** Starts a response that reports a failure, which is not JSON. */
  static final String ERROR = "error ";

  static final ObjectMapper JSON = new ObjectMapper();

  private static final Duration GRACE = Duration.ofSeconds(5);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(15);
  private static final int HOLDS_IN_FLIGHT = 200;

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(FindLeader.class),
    @JsonSubTypes.Type(Hold.class),
    @JsonSubTypes.Type(Prepare.class),
    @JsonSubTypes.Type(Run.class),
    @JsonSubTypes.Type(RunPaced.class)
  })
  sealed interface Request {}

  /** Returns the leader's node number. */
  record FindLeader(boolean restore) implements Request {}

  /** Acquires leases and keeps them until the worker exits. */
  record Hold(int count) implements Request {}

  /** Connects callers, so that the round does not include connection setup. */
  record Prepare(List<CallerId> callers) implements Request {}

  /** Runs callers and returns a {@link Tally}. Times are {@link System#nanoTime()} values. */
  record Run(List<CallerId> callers, boolean blocking, long start, long end) implements Request {}

  /** Runs one cycle per period, and returns the {@link PacedCycles#run latencies}. */
  record RunPaced(CallerId caller, long start, long period, int cycles) implements Request {}

  record CallerId(int number, int connection) {}

  private final int number;
  private final Endpoint endpoint;
  private final Map<CallerId, Contender> contenders = new HashMap<>();
  private final List<Contender> held = new ArrayList<>();

  private Worker(Site site) {
    number = site.worker();
    endpoint = Store.named(site.store()).open(site);
  }

  public static void main(String[] args) {
    BenchLog.quiet();
    try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      Worker worker = new Worker(JSON.readValue(in.readLine(), Site.class));
      System.out.println(Commands.RESPONSE + true);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        try {
          System.out.println(
              Commands.RESPONSE
                  + JSON.writeValueAsString(worker.serve(JSON.readValue(line, Request.class))));
        } catch (RuntimeException e) {
          report(e);
        }
      }
    } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
      report(e);
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      System.exit(0);
    }
  }

  private static void report(Throwable failure) {
    failure.printStackTrace();
    System.out.println(Commands.RESPONSE + ERROR + failure);
  }

  private Object serve(Request request) throws InterruptedException {
    if (request instanceof FindLeader find) {
      if (find.restore) {
        endpoint.restoreLeader();
      }
      return Patience.until("an election", ELECTION_TIMEOUT, endpoint::leader);
    }
    if (request instanceof Hold hold) {
      while (held.size() < hold.count) {
        hold(Math.min(HOLDS_IN_FLIGHT, hold.count - held.size()));
      }
      return true;
    }
    if (request instanceof Prepare prepare) {
      prepare.callers.forEach(this::contender);
      return true;
    }
    if (request instanceof RunPaced paced) {
      return new PacedCycles(System::nanoTime, LockSupport::parkNanos)
          .run(contender(paced.caller), paced.start, paced.period, paced.cycles);
    }
    Run run = (Run) request;
    Executor backoff = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);
    ClosedLoop loop = new ClosedLoop(System::nanoTime, backoff, run.start, run.end);
    for (CallerId id : run.callers) {
      if (run.blocking) {
        loop.startBlocking(contender(id));
      } else {
        loop.startAsync(contender(id));
      }
    }
    return loop.finish(GRACE);
  }

  private void hold(int count) {
    List<CompletableFuture<Boolean>> grants = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Contender holder = endpoint.contender(0, "held" + number + "-" + held.size(), "holder");
      held.add(holder);
      grants.add(holder.acquire().toCompletableFuture());
    }
    if (!grants.stream().allMatch(CompletableFuture::join)) {
      throw new IllegalStateException("a lease of --held was denied");
    }
  }

  private Contender contender(CallerId caller) {
    return contenders.computeIfAbsent(
        caller,
        id -> {
          String suffix = number + "-" + id.connection + "-" + id.number;
          return endpoint.contender(id.connection, "lease" + suffix, "owner" + suffix);
        });
  }
}
