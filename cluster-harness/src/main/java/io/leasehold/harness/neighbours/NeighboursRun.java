package io.leasehold.harness.neighbours;

import io.leasehold.harness.neighbours.Members.Node;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Runs rounds against a new cluster, and checks it during and after them. Confined to one thread.
 *
 * <p>Throughout a round, holders must keep leases with a TTL of 10 s, and probes must succeed
 * within 5 s. On both ports of the loaded member, an admin must connect, list and revoke within 10
 * s. After a round, no member may have exited or, on Linux, used more than 1 GiB. Each load must
 * have sent requests that the member understood. Members run without the optimizing compiler, which
 * would take much of a small machine.
 */
public final class NeighboursRun implements AutoCloseable {

  /**
   * Leaves room for the caches that fill with use, and for the leases that the nodes still renew.
   */
  private static final long HEAP_GROWTH_MAX = 48L << 20;

  private static final int LATENCY_SAMPLES = 9;
  private static final int LATENCY_FACTOR_MAX = 3;
  private static final Duration LATENCY_NOISE = Duration.ofMillis(50);

  /** The faulty application's leases and sessions expire within this time. */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

  private static final Duration RECOVERY_PAUSE = Duration.ofSeconds(5);

  private final Secrets secrets;
  private final Members members;
  private final Findings findings = new Findings();
  private final List<Runnable> stops = new ArrayList<>();
  private final List<Condition> normal = new ArrayList<>();
  private Optional<Actors> actors = Optional.empty();

  private record Actors(Neighbour neighbour, Bystanders bystanders) {}

  private record Condition(long heapBytes, Duration latency) {
    boolean isNear(Condition before) {
      Duration latencyMax = before.latency.multipliedBy(LATENCY_FACTOR_MAX).plus(LATENCY_NOISE);
      return heapBytes <= before.heapBytes + HEAP_GROWTH_MAX && latency.compareTo(latencyMax) <= 0;
    }

    @Override
    public String toString() {
      return "%s MiB and %s ms".formatted(heapBytes >> 20, latency.toMillis());
    }
  }

  /**
   * The result of a check.
   *
   * @param measurements lines for the reader
   * @param failures empty if the check has passed
   */
  public record Result(List<String> measurements, List<String> failures) {}

  /** Creates a run that keeps its files in an existing directory. */
  public NeighboursRun(Path directory, boolean tls) {
    this.secrets = new Secrets(directory, tls);
    this.members = new Members(secrets);
  }

  /**
   * Starts the members and the bystanders, and measures what is normal.
   *
   * @param jar the members' server or harness jar, if not this process' classes
   */
  public void start(long seed, Optional<Path> jar) throws IOException, GeneralSecurityException {
    members.start(jar);
    Neighbour neighbour = new Neighbour(secrets, seed);
    stops.add(neighbour::close);
    members.acquireStock();
    neighbour.awaitReady();
    Bystanders bystanders = new Bystanders(members, findings);
    stops.add(bystanders::close);
    bystanders.start(secrets);
    for (Node node : members.all()) {
      normal.add(condition(node));
    }
    bystanders.confirm();
    List<String> failures = findings.drain().failures();
    if (!failures.isEmpty()) {
      throw new IOException("the cluster fails even without a faulty application: " + failures);
    }
    actors = Optional.of(new Actors(neighbour, bystanders));
  }

  /** Runs a round for the given time. */
  public Result play(Round round, Duration time) throws IOException {
    Actors started = actors.orElseThrow();
    Node leader = members.leader();
    List<Node> all = members.all();
    Node target = round.onLeader() ? leader : all.get((all.indexOf(leader) + 1) % all.size());
    started.bystanders().administer(target);
    var order =
        new NeighbourMain.Order(
            round.toString(),
            target.httpPort(),
            target.clientPort(),
            leader.id(),
            members.plan(leader).address());
    List<LoadConnections.Counts> counts = started.neighbour().run(order, time);
    started.bystanders().confirm();
    List<String> measurements = new ArrayList<>();
    for (int i = 0; i < counts.size(); i++) {
      measurements.add(check(round.loads().get(i), counts.get(i), target));
    }
    return result(measurements);
  }

  /** A load that does not reach its route would pass for the wrong reason. */
  private String check(Round.Load load, LoadConnections.Counts counts, Node target) {
    boolean mayBeInvalid = load.call().traits().contains(Call.Trait.INVALID);
    if (counts.sent() == 0 || (counts.invalid() > 0 && !mayBeInvalid)) {
      findings.fail("loads with invalid requests, or none", load.toString());
    }
    return "%s on %s: %s connections, %s sent, %s served, %s rejected, %s invalid"
        .formatted(
            load,
            target.id(),
            counts.connections(),
            counts.sent(),
            counts.served(),
            counts.rejected(),
            counts.invalid());
  }

  /** Waits until each member's heap and latency are near those before the first round. */
  public Result recover() throws IOException {
    long start = System.nanoTime();
    List<String> measurements = new ArrayList<>();
    for (int i = 0; i < normal.size(); i++) {
      Node node = members.all().get(i);
      Condition before = normal.get(i);
      Condition now = condition(node);
      while (!now.isNear(before) && System.nanoTime() - start < RECOVERY_MAX.toNanos()) {
        Patience.rest(RECOVERY_PAUSE);
        now = condition(node);
      }
      String text = "%s: heap and latency were %s, and are %s".formatted(node.id(), before, now);
      if (!now.isNear(before)) {
        findings.fail("members that did not recover", text);
      }
      var peak = Members.peakMemory(node);
      measurements.add(
          peak.isEmpty() ? text : text + "; peak memory " + (peak.getAsLong() >> 20) + " MiB");
    }
    actors.orElseThrow().bystanders().confirm();
    return result(measurements);
  }

  /** Returns false once a member has exited, or would have been killed for its memory. */
  public boolean canContinue() {
    return members.all().stream().allMatch(node -> end(node).isEmpty());
  }

  /** Returns stderr or else the last line of stdout, where the JVM reports a full heap. */
  private static String lastWords(ChildProcess process) {
    String errors = process.errorText();
    return errors.isEmpty() ? process.pendingLines().getLast() : errors;
  }

  private static Optional<String> end(Node node) {
    if (!node.process().isAlive()) {
      return Optional.of(node.id() + " exited: " + lastWords(node.process()));
    }
    long peak = Members.peakMemory(node).orElse(0);
    return peak > Members.MEMORY_BYTES
        ? Optional.of(
            "%s used %s MiB, more than its container has".formatted(node.id(), peak >> 20))
        : Optional.empty();
  }

  private Result result(List<String> measurements) {
    members.all().forEach(node -> end(node).ifPresent(why -> findings.fail("members ended", why)));
    Findings.Summary summary = findings.drain();
    measurements.add("slowest: " + summary.slowest());
    return new Result(measurements, summary.failures());
  }

  /** Measures the live heap, and the median time to acquire and release a lease. */
  private Condition condition(Node node) throws IOException {
    long[] nanos = new long[LATENCY_SAMPLES];
    try (HttpCaller http = members.admin(node)) {
      for (int i = 0; i < nanos.length; i++) {
        long start = System.nanoTime();
        http.post("/leases/latency/acquire", "{'owner':'drill','ttl':'10s','renewal':'node'}");
        http.post("/leases/latency/release", "{'owner':'drill'}");
        nanos[i] = System.nanoTime() - start;
      }
    }
    Arrays.sort(nanos);
    return new Condition(members.liveHeap(node), Duration.ofNanos(nanos[nanos.length / 2]));
  }

  /** Kills all processes. */
  @Override
  public void close() {
    stops.forEach(Runnable::run);
    members.close();
  }
}
