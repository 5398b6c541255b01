package io.leasehold.harness.chaos;

import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Starts, signals and queries the process of one member or remote client, and records its life
 * cycle. Confined to the run's thread.
 */
final class ChaosNode {

  private static final Duration END_LIMIT = Duration.ofSeconds(6);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
  private static final int HEAP_ATTEMPTS = 15;

  private final String id;
  private final NodeLaunch launch;
  private final Surroundings around;
  private final Rejoin rejoin;
  private final Deque<NodeRecording> recordings = new ArrayDeque<>();
  private int run;
  private @Nullable Worker worker;
  private boolean paused;
  private boolean heapExhausted;
  private boolean wanted;
  private boolean ready;

  ChaosNode(NodeLaunch launch) throws IOException {
    this.id = launch.id();
    this.launch = launch;
    this.around = launch.around();
    this.rejoin = new Rejoin(this, around);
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

  Path logFile() {
    return around.settings().folder().resolve(id + ".log");
  }

  List<HistoryMerge.Part> parts() {
    return recordings.stream().map(NodeRecording::part).toList();
  }

  Rejoin rejoin() {
    return rejoin;
  }

  /** Whether it is up and able to respond. */
  boolean isRunning() {
    return worker != null && worker.isAlive() && !paused && !heapExhausted;
  }

  /** Whether it is running and has started its store, as a member or not. */
  boolean isServingCommands() {
    return worker != null && isRunning() && worker.hasSaid("ready");
  }

  /** Whether it is there to be killed. */
  boolean isAlive() {
    return worker != null && worker.isAlive();
  }

  /** Starts its process, once the one before has ended; returns before it is ready. */
  void start() throws IOException {
    if (worker != null && !worker.endsWithin(END_LIMIT)) {
      kill();
      worker.endsWithin(END_LIMIT);
    }
    if (rejoin.isPending() && worker != null && worker.hasSaid("dismissed")) {
      // It received the start of its addition, which a new leader then discarded.
      around.log().say("%s was dismissed during its addition; emptying it again", id);
      rejoin.begin();
    }
    run++;
    ready = false;
    wanted = true;
    heapExhausted = false;
    paused = false;
    Path part = around.work().resolve(id + "-" + run + ".part.jsonl");
    around.log().life(id, run, Step.START);
    long startedAt = around.log().now();
    worker = Worker.start(launch.command(run, part), logFile(), around.log()::now);
    recordings.add(new NodeRecording(launch, run, worker, part, startedAt));
  }

  /**
   * Records whether the process has become ready or has exited.
   *
   * @return whether it exited unexpectedly
   */
  boolean look() throws IOException {
    if (worker == null || !wanted) {
      return false;
    }
    if (!worker.isAlive()) {
      wanted = false;
      ready = false;
      // Uses the time of the exit, because filling a disk can delay this poll by seconds.
      around.log().lifeAt(worker.endedAt(), id, run, Step.EXIT);
      return true;
    }
    if (!ready && worker.hasSaid("ready") && rejoin.pollMembership() && isBootstrapped()) {
      ready = true;
      around.log().life(id, run, Step.READY);
      learnClock();
    }
    return false;
  }

  /**
   * A member's first start includes the first election, so the checker's settle time follows it.
   */
  private boolean isBootstrapped() {
    if (run > 1 || launch.disk() == null) {
      return true;
    }
    List<String> status = status();
    return status.size() > 1 && !status.get(1).equals("-");
  }

  /** Kills it, and deletes all that it has on disk. */
  void wipe() throws IOException {
    kill();
    vanish();
    rejoin.begin();
  }

  /** Whether it is up, ready and not paused. */
  boolean isReady() {
    return ready && isRunning();
  }

  /** Compares its clock with ours; harmless to do again. */
  void learnClock() throws IOException {
    recordings.getLast().calibrate();
  }

  void kill() throws IOException {
    wanted = false;
    ready = false;
    around.log().life(id, run, Step.KILL);
    running().kill();
    paused = false;
  }

  /** Pauses it permanently, so that it writes no more; {@link #vanish} has to follow. */
  void freeze() throws IOException {
    wanted = false;
    ready = false;
    around.log().life(id, run, Step.KILL);
    running().freeze();
  }

  /** Ends what was frozen, and waits until it is gone. */
  void vanish() throws IOException {
    running().kill();
    paused = false;
    if (!running().endsWithin(END_LIMIT)) {
      throw new IOException(id + " cannot be killed");
    }
  }

  void pause() throws IOException {
    around.log().life(id, run, Step.PAUSE);
    running().signal("STOP");
    paused = true;
  }

  void resume() throws IOException {
    if (paused) {
      running().signal("CONT");
      paused = false;
      around.log().life(id, run, Step.RESUME);
    }
  }

  /** Starts a graceful shutdown. */
  void close() throws IOException {
    wanted = false;
    around.log().life(id, run, Step.CLOSE);
    ready = false;
    running().tell("close");
  }

  /** Waits for the end of a process that was told to close. */
  boolean endsWithin(Duration limit) {
    return worker == null || worker.endsWithin(limit);
  }

  /**
   * Its role, the leader it knows, its term, its applied index, whether it is a member, and whether
   * it runs the singleton's task; empty when it does not answer. A remote client reports its member
   * and the task.
   */
  List<String> status() {
    if (!isServingCommands()) {
      return List.of();
    }
    try {
      return List.of(running().ask("status", ANSWER_LIMIT).split(" "));
    } catch (IOException e) {
      return List.of();
    }
  }

  boolean leads() {
    return status().contains("LEADER");
  }

  /** Sends a command to its workload and returns the response. */
  String ask(String word, Duration limit) throws IOException {
    return running().ask(word, limit);
  }

  /** Has its workload keep the heap full for a time; {@link #awaitHeap} has to follow. */
  void exhaustHeap(Duration length) throws IOException {
    heapExhausted = true;
    around
        .log()
        .life(id, run, Step.PAUSE); // The workload, with its loss handlers, waits meanwhile.
    tell("heap " + length.toMillis());
  }

  /** Waits until the workload responds again or its process has ended. */
  void awaitHeap() {
    if (!heapExhausted) {
      return; // It was restarted meanwhile.
    }
    heapExhausted = false;
    int attempts = HEAP_ATTEMPTS;
    while (isReady() && status().isEmpty() && attempts > 0) {
      attempts--;
    }
    if (isReady()) {
      around.log().life(id, run, Step.RESUME);
    }
  }

  void tell(String word) throws IOException {
    running().tell(word);
  }

  /** Makes sure that nothing of it is left running. */
  void destroy() {
    wanted = false;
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
