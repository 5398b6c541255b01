package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One chaos run, from the cluster's setup to the merged history. Confined to the thread that opens
 * it. A JVM shutdown, such as by Ctrl-C, aborts the run and keeps the history recorded so far.
 */
final class ChaosRun implements AutoCloseable {

  /** Guards only against a hang: a busy machine can take minutes to start all JVMs. */
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private static final Duration RECOVER_LIMIT = Duration.ofSeconds(60);
  private static final Duration RESTART_PAUSE = Duration.ofMillis(1_500);
  private static final Duration ABORT_LIMIT = Duration.ofMinutes(1);
  private static final Duration OVERRUN_LIMIT = Duration.ofMinutes(2);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration POSTPONE_STEP = Duration.ofMillis(500);
  private static final Duration POSTPONE_LIMIT = Duration.ofSeconds(15);
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(1);

  /**
   * Keeps two thirds of the pause after a burst free of faults, however long the recovery takes.
   */
  private static final int PAUSE_PER_RECOVERY_TIME = 3;

  private final ChaosSettings settings;
  private final ReplacementTally replacements;
  private final Ticker clock;
  private final PrintWriter out;
  private final WorkFolder folder;
  private final ChaosCluster cluster;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::abort, "chaos-break-off");
  private final PriorityQueue<Scheduled> due =
      new PriorityQueue<>(Comparator.comparing(Scheduled::at));

  /** Runs in every step of the run's loop. */
  private Action watch = () -> {};

  /** A scheduled action; {@code at} is relative to the start of the fault plan. */
  private record Scheduled(Duration at, Action action) {}

  @FunctionalInterface
  private interface Action {
    void run() throws IOException;
  }

  private ChaosRun(
      ChaosSettings settings,
      ReplacementTally replacements,
      WorkFolder folder,
      Ticker clock,
      PrintWriter out) {
    this.settings = settings;
    this.replacements = replacements;
    this.folder = folder;
    this.cluster = new ChaosCluster(settings, folder.path());
    this.clock = clock;
    this.out = out;
  }

  /** Prepares a run; nothing is started. */
  static ChaosRun open(
      ChaosSettings settings, ReplacementTally replacements, Ticker clock, PrintWriter out)
      throws IOException {
    ChaosRun run =
        new ChaosRun(settings, replacements, WorkFolder.create("chaos-work"), clock, out);
    Runtime.getRuntime().addShutdownHook(run.hook);
    return run;
  }

  /**
   * Executes the run and returns its history file, which is partial if the run was aborted.
   *
   * @throws IOException if the run could not be completed
   */
  Path run() throws IOException, UnreadableHistoryException {
    Path ofHarness = folder.path().resolve("harness.part.jsonl");
    try (RunLog log = new RunLog(ofHarness, clock, out)) {
      try {
        FaultRunner faults = cluster.build(log);
        startAll(log);
        faults.prepare();
        warmUp(log);
        if (settings.kinds().contains(FaultKind.LARGE_SESSION)) {
          largeSession(log, faults);
        }
        injectFaults(log, faults);
        finish(log);
        log.mark(Mark.What.END);
      } catch (IOException e) {
        if (!isAborted()) {
          cluster.nodes().forEach(ChaosNode::saveThreadsUnlessServing);
          throw e;
        }
        cluster.close(); // Stops all writers before their histories are merged.
      }
      return merge(log, ofHarness);
    }
  }

  /** Whether a JVM shutdown has aborted the run. */
  boolean isAborted() {
    return stopped.getCount() == 0;
  }

  /** Stops the cluster and deletes its temporary files. Keeps the history and the logs. */
  @Override
  public void close() {
    cluster.close();
    folder.close();
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down, and the hook was waiting for this close.
    }
  }

  /** The shutdown hook. Delays the JVM's exit until the partial history is written. */
  private void abort() {
    stopped.countDown();
    if (closed.getCount() > 0) {
      out.println("stopping");
      out.flush();
    }
    cluster.close();
    try {
      var _ = closed.await(ABORT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void startAll(RunLog log) throws IOException {
    for (ChaosNode node : cluster.nodes()) {
      node.start();
    }
    long limit = log.now() + START_LIMIT.toNanos();
    while (!allAreReady()) {
      for (ChaosNode node : cluster.nodes()) {
        if (node.poll()) {
          throw new IOException(
              node.id() + " did not start; see " + settings.folder().resolve(node.id() + ".log"));
        }
      }
      if (log.now() > limit || awaitAbort(STEP)) {
        throw new IOException("the cluster did not start within " + START_LIMIT.toSeconds() + " s");
      }
    }
    log.say("%s nodes and %s clients are ready", settings.nodes(), settings.clients());
    while (cluster.leader().isEmpty()) {
      if (log.now() > limit || awaitAbort(STEP)) {
        throw new IOException("no leader within " + START_LIMIT.toSeconds() + " s");
      }
    }
    log.say("leader: %s", cluster.leader().orElse("none"));
  }

  private boolean allAreReady() {
    return cluster.nodes().stream().allMatch(ChaosNode::isReady);
  }

  /** Runs the workload without faults until its latency has settled, or for the longest warm-up. */
  private void warmUp(RunLog log) throws IOException {
    WarmUp warmUp = new WarmUp(settings.targetLatency());
    long begin = log.now();
    Duration elapsed = Duration.ZERO;
    while (elapsed.compareTo(WarmUp.LIMIT) < 0) {
      workUntil(log, log.now(), WARM_UP_STEP);
      Optional<Duration> latency = highestLatency();
      elapsed = Duration.ofNanos(log.now() - begin);
      if (latency.isPresent() && warmUp.hasSettled(elapsed, latency.get())) {
        log.say(
            "warmed up in %s s; a call takes %s ms", elapsed.toSeconds(), latency.get().toMillis());
        return;
      }
    }
    log.say("the latency has not settled within %s s; continuing", WarmUp.LIMIT.toSeconds());
  }

  /** The latency of the slowest process; empty unless all have reported theirs. */
  private Optional<Duration> highestLatency() {
    List<Duration> all = cluster.nodes().stream().flatMap(node -> node.latency().stream()).toList();
    return all.size() < cluster.nodes().size()
        ? Optional.empty()
        : Optional.of(Collections.max(all));
  }

  /**
   * Builds a large session, then runs without faults for three TTLs (at most {@link
   * #RECOVER_LIMIT}), so that the checker cannot attribute a lost lease to a fault.
   */
  private void largeSession(RunLog log, FaultRunner faults) throws IOException {
    Optional<ChaosNode> holder = faults.buildLargeSession();
    if (holder.isPresent()) {
      Duration faultFree = Collections.min(List.of(settings.ttl().multipliedBy(3), RECOVER_LIMIT));
      workUntil(log, log.now(), faultFree);
      log.say("%s holds %s leases", holder.get().id(), holder.get().ask("held", RECOVER_LIMIT));
    }
  }

  private void injectFaults(RunLog log, FaultRunner faults) throws IOException {
    FaultPlan plan =
        FaultPlan.of(
            settings.seed(),
            settings.duration(),
            settings.kinds(),
            settings.nodes(),
            settings.ttl());
    long begin = log.now();
    if (settings.autoReplace()) {
      ReplacementWatch wipes = new ReplacementWatch(cluster.members(), replacements, log);
      watch = () -> killDuringReplacement(wipes, faults, log, begin, plan.end());
    }
    injectSerially(log, faults, begin, settings.schedule().serialPart(plan.end()));
    Duration burstsFrom =
        settings.schedule() == Schedule.BURSTS
            ? Duration.ZERO
            : Duration.ofNanos(log.now() - begin);
    injectBursts(log, faults, begin, plan.burstsFrom(burstsFrom), plan.end());
    workUntil(log, begin, plan.end());
    faults.endAll();
    if (!await(log, begin, RECOVER_LIMIT, this::allAreReady)) {
      log.say("not every node recovered; see the results below");
    }
    log.mark(Mark.What.FAULTS_OVER);
    log.say("fault injection finished");
    RecipeRecovery recipes = RecipeRecovery.begin(cluster.nodes());
    Duration faultFree = FaultPlan.finalFaultFreePeriod(settings.duration());
    workUntil(log, begin, Duration.ofNanos(log.now() - begin).plus(faultFree));
    if (!await(
        log, begin, RECOVER_LIMIT.plus(settings.ttl().multipliedBy(2)), recipes::isComplete)) {
      log.say("not every recipe or HTTP holder recovered; see the results below");
    }
  }

  /**
   * Injects bursts until {@code end} after {@code begin}. The planned pause after each grows with
   * the time until all nodes are ready again.
   */
  private void injectBursts(
      RunLog log, FaultRunner faults, long begin, List<List<Planned>> bursts, Duration end)
      throws IOException {
    Supplier<Duration> now = () -> Duration.ofNanos(log.now() - begin);
    Duration delay = Duration.ZERO;
    for (List<Planned> burst : bursts) {
      for (Planned planned : burst) {
        Planned fault = planned.delayedBy(delay);
        if (fault.at().compareTo(end) < 0) {
          due.add(new Scheduled(fault.at(), () -> begin(fault, faults, log, begin, end)));
        }
      }
      if (due.isEmpty() || !await(log, begin, end.minus(now.get()), due::isEmpty)) {
        return;
      }
      Duration ended = now.get();
      if (!await(log, begin, end.minus(ended), this::allAreReady)) {
        return;
      }
      Duration recovery = now.get().minus(ended);
      delay =
          ended
              .plus(recovery.multipliedBy(PAUSE_PER_RECOVERY_TIME))
              .minus(FaultPlan.latestEnd(burst));
    }
  }

  /** Injects one fault at a time until {@code end} after {@code begin}, and completes the last. */
  private void injectSerially(RunLog log, FaultRunner faults, long begin, Duration end)
      throws IOException {
    List<Planned> plan =
        FaultPlan.serial(
            settings.seed(),
            settings.duration(),
            settings.kinds(),
            settings.nodes(),
            settings.ttl(),
            settings.network() == NetworkKind.PODS);
    SerialFaults serial = new SerialFaults(plan, faults, cluster, log);
    long deadline = begin + end.toNanos();
    while (log.now() < deadline + (serial.isBusy() ? OVERRUN_LIMIT.toNanos() : 0)) {
      serial.poll();
      workUntil(log, begin, Duration.ofNanos(log.now() - begin).plus(STEP));
    }
  }

  private void killDuringReplacement(
      ReplacementWatch wipes, FaultRunner faults, RunLog log, long begin, Duration end)
      throws IOException {
    Optional<Planned> kill = wipes.poll(faults.isIdle(), Duration.ofNanos(log.now() - begin));
    if (kill.isPresent()) {
      begin(kill.get(), faults, log, begin, end);
    }
  }

  /** Injects a fault, or postpones it for a limited time while it has no eligible target. */
  private void begin(Planned fault, FaultRunner faults, RunLog log, long begin, Duration end)
      throws IOException {
    Duration now = Duration.ofNanos(log.now() - begin);
    if (now.compareTo(end) >= 0) {
      log.notInjected(
          faults.nextId(),
          fault.kind(),
          List.of(),
          fault.parameters(),
          "fault injection had ended");
      return;
    }
    boolean postpone =
        !faults.hasEligibleTarget(fault)
            && now.compareTo(fault.at().plus(POSTPONE_LIMIT)) < 0
            && now.plus(POSTPONE_STEP).compareTo(end) < 0;
    if (postpone) {
      due.add(new Scheduled(now.plus(POSTPONE_STEP), () -> begin(fault, faults, log, begin, end)));
    } else {
      faults.begin(fault);
      due.add(new Scheduled(now.plus(fault.length()), () -> faults.end(fault)));
    }
  }

  /** Keeps the run going until a condition holds; returns false after the limit. */
  private boolean await(RunLog log, long begin, Duration limit, BooleanSupplier condition)
      throws IOException {
    long deadline = log.now() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (log.now() > deadline) {
        return false;
      }
      workUntil(log, begin, Duration.ofNanos(log.now() - begin).plus(STEP));
    }
    return true;
  }

  /** Runs scheduled actions and supervises the nodes until {@code end} after {@code begin}. */
  private void workUntil(RunLog log, long begin, Duration end) throws IOException {
    while (true) {
      Duration now = Duration.ofNanos(log.now() - begin);
      if (now.compareTo(end) >= 0) {
        return;
      }
      Scheduled next = due.peek();
      if (next != null && next.at().compareTo(now) <= 0) {
        due.remove().action().run();
        continue;
      }
      for (ChaosNode node : cluster.nodes()) {
        if (node.poll()) {
          log.say("%s exited unexpectedly; restarting it", node.id());
          due.add(new Scheduled(now.plus(RESTART_PAUSE), node::start));
        }
        if (!settings.autoReplace() || replacements.needsOperator()) {
          node.rejoin().requestIfDue(cluster.members());
        }
      }
      watch.run();
      if (awaitAbort(STEP)) {
        throw new IOException("interrupted");
      }
    }
  }

  /** Sleeps for the given time; returns true, possibly sooner, if the run is aborted. */
  private boolean awaitAbort(Duration timeout) {
    try {
      return stopped.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Releases all leases, shuts the nodes down gracefully and waits for their exit. */
  private void finish(RunLog log) throws IOException {
    long begin = log.now();
    log.mark(Mark.What.DRAIN);
    for (ChaosNode node : cluster.nodes()) {
      if (node.isReady()) {
        node.calibrateClock();
        node.send("drain");
      }
    }
    workUntil(log, begin, Duration.ofSeconds(3));
    // Clients shut down before the members, because closing a session needs a quorum.
    shutDown(cluster.clients(), log);
    shutDown(cluster.members(), log);
  }

  private static void shutDown(List<ChaosNode> nodes, RunLog log) throws IOException {
    for (ChaosNode node : nodes) {
      if (node.isReady()) {
        node.close();
      }
    }
    for (ChaosNode node : nodes) {
      if (!node.endsWithin(Duration.ofSeconds(10))) {
        log.say("%s did not exit within 10 s", node.id());
        node.saveThreads("has not exited");
      }
    }
  }

  private Path merge(RunLog log, Path ofHarness) throws IOException, UnreadableHistoryException {
    List<HistoryMerge.Part> parts = new ArrayList<>();
    parts.add(new HistoryMerge.Part(ofHarness, NodeClock.ahead(0)));
    cluster.nodes().forEach(node -> parts.addAll(node.parts()));
    Map<String, String> notes = new TreeMap<>(cluster.notes());
    if (settings.autoReplace()) {
      notes.put("replacements", replacements.summary());
    }
    HistoryHeader header =
        new HistoryHeader(
            HistoryHeader.FORMAT,
            settings.seed(),
            settings.command(),
            "",
            cluster.nodes().stream().map(ChaosNode::id).toList(),
            HistoryHeader.Parameters.defaults(),
            notes);
    Path history = settings.folder().resolve("history.jsonl");
    HistoryMerge.write(history, header, log.start(), parts);
    return history;
  }
}
