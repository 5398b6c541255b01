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

/**
 * A run under faults, from building its surroundings to the history it leaves. Confined to the
 * thread that opens it. When the process is told to end, by Ctrl-C say, the run is broken off: what
 * was recorded so far becomes its history.
 */
final class ChaosRun implements AutoCloseable {

  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration RECOVER_LIMIT = Duration.ofSeconds(60);
  private static final Duration RESTART_PAUSE = Duration.ofMillis(1_500);
  private static final Duration BREAK_OFF_LIMIT = Duration.ofMinutes(1);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration PUT_OFF = Duration.ofMillis(500);
  private static final Duration PUT_OFF_LIMIT = Duration.ofSeconds(15);

  private final ChaosSettings settings;
  private final ReplacementTally replacements;
  private final Ticker clock;
  private final PrintWriter out;
  private final WorkFolder folder;
  private final ChaosCluster cluster;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::breakOff, "chaos-break-off");
  private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparing(Due::at));

  /** Runs in every step of the run's loop. */
  private Action watch = () -> {};

  /** Something to be done at a time since the start of the faults' clock. */
  private record Due(Duration at, Action action) {}

  @FunctionalInterface
  private interface Action {
    void run() throws IOException;
  }

  /**
   * @param folder for what nobody wants to keep
   */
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
   * Runs, and leaves the history; that of a run that was broken off ends where it was.
   *
   * @throws IOException when the run could not be made
   */
  Path run() throws IOException, UnreadableHistoryException {
    Path ofHarness = folder.path().resolve("harness.part.jsonl");
    try (RunLog log = new RunLog(ofHarness, clock, out)) {
      try {
        FaultRunner faults = cluster.build(log);
        startAll(log);
        if (settings.kinds().contains(FaultKind.LARGE_SESSION)) {
          largeSession(log, faults);
        }
        harm(log, faults);
        finish(log);
        log.mark(Mark.What.END);
      } catch (IOException e) {
        if (!isBrokenOff()) {
          throw e;
        }
        cluster.close(); // Nobody writes any more once this has returned.
      }
      return merge(log, ofHarness);
    }
  }

  /** Whether the process was told to end before the run had. */
  boolean isBrokenOff() {
    return stopped.getCount() == 0;
  }

  /** Leaves nothing behind but the history and the logs. */
  @Override
  public void close() {
    cluster.close();
    folder.close();
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process ends already, and the hook has waited for this.
    }
  }

  /** Called while the process ends, which waits for this to return. */
  private void breakOff() {
    stopped.countDown();
    if (closed.getCount() > 0) {
      out.println("stopping");
      out.flush();
    }
    cluster.close();
    try {
      boolean unusedAsNothingElseHelps =
          closed.await(BREAK_OFF_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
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
        if (node.look()) {
          throw new IOException(
              node.id() + " did not start; see " + settings.folder().resolve(node.id() + ".log"));
        }
      }
      if (log.now() > limit || passes(STEP)) {
        throw new IOException("the cluster did not start within " + START_LIMIT.toSeconds() + " s");
      }
    }
    log.say("%s nodes and %s clients are ready", settings.nodes(), settings.clients());
    while (leader().isEmpty()) {
      if (log.now() > limit || passes(STEP)) {
        throw new IOException("no leader within " + START_LIMIT.toSeconds() + " s");
      }
    }
    log.say("leader: %s", leader().orElse("none"));
  }

  private boolean allAreReady() {
    return cluster.nodes().stream().allMatch(ChaosNode::isReady);
  }

  private Optional<String> leader() {
    return cluster.members().stream().filter(ChaosNode::leads).map(ChaosNode::id).findFirst();
  }

  /** No fault follows for three TTLs, so that the checker cannot excuse a loss. */
  private void largeSession(RunLog log, FaultRunner faults) throws IOException {
    Optional<ChaosNode> holder = faults.buildLargeSession();
    if (holder.isPresent()) {
      Duration calm = Collections.min(List.of(settings.ttl().multipliedBy(3), RECOVER_LIMIT));
      workUntil(log, log.now(), calm);
      log.say("%s holds %s leases", holder.get().id(), holder.get().ask("held", RECOVER_LIMIT));
    }
  }

  private void harm(RunLog log, FaultRunner faults) throws IOException {
    FaultPlan plan =
        FaultPlan.of(settings.seed(), settings.duration(), settings.kinds(), settings.nodes());
    long begin = log.now();
    for (Planned fault : plan.faults()) {
      due.add(new Due(fault.at(), () -> begin(fault, faults, log, begin, plan.end())));
    }
    if (settings.autoReplace()) {
      ReplacementWatch wipes = new ReplacementWatch(cluster.members(), replacements, log);
      watch = () -> killDuringReplacement(wipes, faults, log, begin, plan.end());
    }
    workUntil(log, begin, plan.end());
    faults.endAll();
    if (!await(log, begin, RECOVER_LIMIT, this::allAreReady)) {
      log.say("not every node recovered; see the results below");
    }
    log.mark(Mark.What.FAULTS_OVER);
    log.say("fault injection finished");
    RecipeRecovery recipes = RecipeRecovery.begin(cluster.nodes());
    Duration calm = FaultPlan.calmAtTheEnd(settings.duration());
    workUntil(log, begin, Duration.ofNanos(log.now() - begin).plus(calm));
    if (!await(
        log, begin, RECOVER_LIMIT.plus(settings.ttl().multipliedBy(2)), recipes::isComplete)) {
      log.say("not every recipe or HTTP holder recovered; see the results below");
    }
  }

  private void killDuringReplacement(
      ReplacementWatch wipes, FaultRunner faults, RunLog log, long begin, Duration end)
      throws IOException {
    Optional<Planned> kill = wipes.look(faults.isIdle(), Duration.ofNanos(log.now() - begin));
    if (kill.isPresent()) {
      begin(kill.get(), faults, log, begin, end);
    }
  }

  /** Begins a fault; one for which nobody is fit, as while all are down, is put off for a while. */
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
    boolean putOff =
        !faults.isSomebodyFitFor(fault)
            && now.compareTo(fault.at().plus(PUT_OFF_LIMIT)) < 0
            && now.plus(PUT_OFF).compareTo(end) < 0;
    if (putOff) {
      due.add(new Due(now.plus(PUT_OFF), () -> begin(fault, faults, log, begin, end)));
    } else {
      faults.begin(fault);
      due.add(new Due(now.plus(fault.length()), () -> faults.end(fault)));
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

  /** Does what is due and looks after the nodes until a time since {@code begin}. */
  private void workUntil(RunLog log, long begin, Duration end) throws IOException {
    while (true) {
      Duration now = Duration.ofNanos(log.now() - begin);
      if (now.compareTo(end) >= 0) {
        return;
      }
      Due next = due.peek();
      if (next != null && next.at().compareTo(now) <= 0) {
        due.remove().action().run();
        continue;
      }
      for (ChaosNode node : cluster.nodes()) {
        if (node.look()) {
          log.say("%s exited unexpectedly; restarting it", node.id());
          due.add(new Due(now.plus(RESTART_PAUSE), node::start));
        }
        if (!settings.autoReplace() || replacements.needsOperator()) {
          node.rejoin().requestIfDue(cluster.members());
        }
      }
      watch.run();
      if (passes(STEP)) {
        throw new IOException("interrupted");
      }
    }
  }

  /** Lets a moment pass; true when the run is to be broken off. */
  private boolean passes(Duration moment) {
    try {
      return stopped.await(moment.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Gives everything back, closes all nodes in order, and sees them end. */
  private void finish(RunLog log) throws IOException {
    long begin = log.now();
    log.mark(Mark.What.DRAIN);
    for (ChaosNode node : cluster.nodes()) {
      if (node.isReady()) {
        node.learnClock();
        node.tell("drain");
      }
    }
    workUntil(log, begin, Duration.ofSeconds(3));
    shutDown(cluster.clients(), log); // First, because closing a session needs a quorum.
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
