package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.Network.Undo;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts, signals and queries the process of one member or remote client, and records its life
 * cycle. Confined to the run's thread.
 */
final class ChaosNode {

  private static final Duration END_LIMIT = Duration.ofSeconds(6);

  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(2);
  private static final Duration DUMP_LIMIT = Duration.ofSeconds(5);
  private static final int HEAP_ATTEMPTS = 15;

  private final String id;
  private final NodeLaunch launch;
  private final RunEnvironment env;
  private final Rejoin rejoin;
  private final Deque<NodeRecording> recordings = new ArrayDeque<>();
  private int run;
  private @Nullable Worker worker;
  private boolean paused;
  private boolean heapExhausted;
  private boolean shouldRun;
  private boolean ready;
  private boolean calibrated;
  private boolean logLocked;
  private boolean threadsSaved;

  /** Whether the latest status request got no response. */
  private boolean unresponsive;

  ChaosNode(NodeLaunch launch) throws IOException {
    this.id = launch.id();
    this.launch = launch;
    this.env = launch.env();
    this.rejoin = new Rejoin(this, env);
    Files.createDirectories(launch.control());
  }

  String id() {
    return id;
  }

  double rate() {
    return launch.rate();
  }

  NodeDisk disk() {
    return Objects.requireNonNull(launch.disk(), "a remote client has no disk");
  }

  Path control() {
    return launch.control();
  }

  Path logBlocker() {
    return launch.logBlocker();
  }

  Path logFile() {
    return env.settings().folder().resolve(id + ".log");
  }

  List<HistoryMerge.Part> parts() {
    return recordings.stream().map(NodeRecording::part).toList();
  }

  Rejoin rejoin() {
    return rejoin;
  }

  /** Whether the process is up and able to respond. */
  boolean isRunning() {
    return worker != null && worker.isAlive() && !paused && !heapExhausted;
  }

  /** Whether the process is running and has started its store, as a member or not. */
  boolean isServingCommands() {
    return worker != null && isRunning() && worker.hasSent("ready");
  }

  /** Whether the process exists, even if it is paused. */
  boolean isAlive() {
    return worker != null && worker.isAlive();
  }

  /** Starts a new process once the previous one has exited. Does not wait until it is ready. */
  void start() throws IOException {
    if (worker != null && !worker.endsWithin(END_LIMIT)) {
      if (!shouldRun) { // Otherwise, an overlapping fault has already restarted the node.
        saveThreads("has not exited");
      }
      kill();
      worker.endsWithin(END_LIMIT);
    }
    if (rejoin.isPending() && worker != null && worker.hasSent("dismissed")) {
      // The node received the configuration entry that adds it, but a new leader discarded that
      // entry.
      env.log().say("%s was dismissed during its addition; emptying it again", id);
      rejoin.begin();
    }
    if (run > 0 && launch.disk() != null) {
      env.network().prepareRestart(id).ifPresent(address -> env.moves().moved(id, address));
    }
    run++;
    calibrated = false;
    logLocked = false;
    threadsSaved = false;
    unresponsive = false;
    ready = false;
    shouldRun = true;
    heapExhausted = false;
    paused = false;
    Path part = env.work().resolve(id + "-" + run + ".part.jsonl");
    env.log().life(id, run, Step.START);
    long startedAt = env.log().now();
    worker = Worker.start(launch.program(run, part), logFile(), env.log()::now);
    recordings.add(new NodeRecording(launch, run, worker, part, startedAt));
  }

  /**
   * Records whether the process has become ready or has exited.
   *
   * @return whether it exited unexpectedly
   */
  boolean poll() throws IOException {
    if (worker == null || !shouldRun) {
      return false;
    }
    if (!worker.isAlive()) {
      shouldRun = false;
      ready = false;
      // Uses the time of the exit, because filling a disk can delay this poll by seconds.
      env.log().lifeAt(worker.endedAt(), id, run, Step.EXIT);
      return true;
    }
    if (!calibrated && isServingCommands()) {
      // Not only when ready, because a pod works long before the others resolve its address.
      calibrated = true;
      calibrateClock();
    }
    if (!ready
        && worker.hasSent("ready")
        && rejoin.pollMembership()
        && isBootstrapped()
        && env.moves().isResolved(id)) {
      ready = true;
      env.log().life(id, run, Step.READY);
      calibrateClock();
    }
    return false;
  }

  /**
   * Returns false during a member's first start until the member knows a leader, so that the
   * checker's settle time begins after the first election.
   */
  private boolean isBootstrapped() {
    if (run > 1 || launch.disk() == null) {
      return true;
    }
    List<String> status = status();
    return status.size() > 1 && !status.get(1).equals("-");
  }

  /** Kills the process and deletes its data directory. */
  void wipe() throws IOException {
    kill();
    killAndWait();
    rejoin.begin();
  }

  boolean isReady() {
    return ready && isRunning();
  }

  /** Calibrates the process' clock against the harness' clock. May be called repeatedly. */
  void calibrateClock() throws IOException {
    recordings.getLast().calibrate();
  }

  void kill() throws IOException {
    saveThreadsIfUnresponsive();
    shouldRun = false;
    ready = false;
    env.log().life(id, run, Step.KILL);
    running().kill();
    paused = false;
  }

  /** Pauses the process permanently to stop its writes. Call {@link #killAndWait} afterwards. */
  void freeze() throws IOException {
    saveThreadsIfUnresponsive();
    shouldRun = false;
    ready = false;
    env.log().life(id, run, Step.KILL);
    running().freeze();
  }

  /** Kills the process and waits for its exit. */
  void killAndWait() throws IOException {
    running().kill();
    paused = false;
    if (!running().endsWithin(END_LIMIT)) {
      throw new IOException(id + " cannot be killed");
    }
  }

  void pause() throws IOException {
    env.log().life(id, run, Step.PAUSE);
    running().signal("STOP");
    paused = true;
  }

  void resume() throws IOException {
    if (paused) {
      running().signal("CONT");
      paused = false;
      env.log().life(id, run, Step.RESUME);
    }
  }

  /** Starts a graceful shutdown. */
  void close() throws IOException {
    shouldRun = false;
    env.log().life(id, run, Step.CLOSE);
    ready = false;
    running().send("close");
  }

  /** Waits for the process to exit; returns false on timeout. */
  boolean endsWithin(Duration limit) {
    return worker == null || worker.endsWithin(limit);
  }

  /**
   * Returns a member's role, known leader, term, applied index, membership and singleton state;
   * empty if it does not respond. A remote client reports its member and its singleton state.
   */
  List<String> status() {
    if (!isServingCommands()) {
      return List.of();
    }
    try {
      String response = running().ask("status", RESPONSE_LIMIT);
      unresponsive = false;
      return List.of(response.split(" "));
    } catch (IOException _) {
      unresponsive = true;
      return List.of();
    }
  }

  /** A member's term; 0 if it does not respond. */
  long term() {
    return statusNumber(2);
  }

  /** A member's applied index; 0 if it does not respond. */
  long appliedIndex() {
    return statusNumber(3);
  }

  private long statusNumber(int position) {
    List<String> status = status();
    return status.size() > position ? Long.parseLong(status.get(position)) : 0;
  }

  /** The latency of its recent calls; empty if it has measured none or does not respond. */
  Optional<Duration> latency() {
    try {
      long nanos = isReady() ? Long.parseLong(ask("latency", RESPONSE_LIMIT)) : -1;
      return nanos < 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  boolean leads() {
    return status().contains("LEADER");
  }

  /** Sends a command to its workload and returns the response. */
  String ask(String word, Duration limit) throws IOException {
    return running().ask(word, limit);
  }

  String ask(String word, String argument, Duration limit) throws IOException {
    return running().ask(word, argument, limit);
  }

  /**
   * Makes the workload keep the heap full for the given time. Call {@link #awaitHeap} afterwards.
   */
  void exhaustHeap(Duration length) throws IOException {
    heapExhausted = true;
    // Recorded as a pause, because the workload and its loss handlers wait while the heap is full.
    env.log().life(id, run, Step.PAUSE);
    send("heap " + length.toMillis());
  }

  /**
   * Waits until the workload responds again or its process has ended. A process that stays silent
   * is recorded as resumed too, so that the checker reports what it then fails to do.
   */
  void awaitHeap() {
    if (!heapExhausted) {
      // The process has been restarted since exhaustHeap.
      return;
    }
    heapExhausted = false;
    int attempts = HEAP_ATTEMPTS;
    while (isReady() && status().isEmpty() && attempts > 0) {
      attempts--;
    }
    if (attempts == 0) {
      env.log().say("%s has not responded since its heap was exhausted; see %s", id, logFile());
      saveThreadsIfUnresponsive();
    }
    if (isReady()) {
      env.log().life(id, run, Step.RESUME);
    }
  }

  /**
   * Leaks a hold on the lock of the member's Raft log. The result kills and restarts the process,
   * because releasing the hold would deliver overdue loss notifications and hide them from S13.
   */
  Undo lockLog() throws FaultNotPossibleException {
    try {
      String outcome = ask("lock-log", RESPONSE_LIMIT);
      if (!outcome.equals("true")) {
        throw new FaultNotPossibleException("cannot lock the log: " + outcome);
      }
    } catch (IOException _) {
      // A slow process executes the request later, so it still needs the restart.
      env.log().say("%s has not confirmed that its log is locked", id);
    }
    logLocked = true;
    int lockedRun = run;
    return () -> {
      if (run == lockedRun && shouldRun) {
        var _ = status(); // Shows whether the process hangs.
        if (isAlive()) {
          kill();
          start();
        }
      }
    };
  }

  boolean hasLockedLog() {
    return logLocked;
  }

  /** Saves the thread dump of a running process that has not started or does not respond. */
  void saveThreadsUnlessServing() {
    if (isRunning() && status().isEmpty()) {
      saveThreads(isServingCommands() ? "does not respond" : "has not started");
    }
  }

  private void saveThreadsIfUnresponsive() {
    if (unresponsive) {
      saveThreads("does not respond");
    }
  }

  /** Saves a thread dump, once per process, and prints its path or why there is none. */
  void saveThreads(String symptom) {
    if (threadsSaved || paused || !isAlive()) {
      return;
    }
    threadsSaved = true;
    Path file = env.settings().folder().resolve(id + "-" + run + ".threads.txt");
    try {
      Files.writeString(file, running().threadDump(DUMP_LIMIT));
      env.log().say("%s %s; its thread dump is in %s", id, symptom, file);
    } catch (IOException e) {
      env.log().say("%s %s; cannot save its thread dump: %s", id, symptom, e);
    }
  }

  void send(String word) throws IOException {
    running().send(word);
  }

  /** Kills the process without recording an event. */
  void destroy() {
    shouldRun = false;
    if (worker != null) {
      worker.kill();
    }
  }

  private Worker running() throws IOException {
    if (worker == null) {
      throw new IOException(id + " was never started");
    }
    return worker;
  }
}
