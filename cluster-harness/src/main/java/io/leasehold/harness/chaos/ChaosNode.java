package io.leasehold.harness.chaos;

import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One member or remote client of a run through all its starts: its place in the network, its disk,
 * its clock, its process. Confined to the run's thread.
 */
final class ChaosNode {

  private static final Duration END_LIMIT = Duration.ofSeconds(6);

  /** How long the others have, to add a node, before they are asked again. */
  private static final Duration ADD_PAUSE = Duration.ofSeconds(3);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
  private static final Duration CLOCK_LIMIT = Duration.ofSeconds(30);
  private static final int HEAP_ATTEMPTS = 15;

  /** What all nodes of a run share. */
  record Surroundings(
      ChaosSettings settings,
      Path work,
      Network network,
      Shims shims,
      TimeSpace time,
      RunLog log,
      ProgramCommand program,
      Path guarded) {}

  private final String id;
  private final int place;
  private final double rate;
  private final @Nullable NodeDisk disk;
  private final Path control;
  private final Surroundings around;
  private final List<HistoryMerge.Part> parts = new ArrayList<>();
  private int run;
  private @Nullable Worker worker;
  private NodeClock clock = NodeClock.ahead(0);
  private long startedAt;
  private boolean paused;
  private boolean heapExhausted;
  private boolean wanted;
  private boolean ready;

  /** Its folder is new, and the others have not added it yet. */
  private boolean forgotten;

  private long askedAt;

  /**
   * @param disk null for a remote client
   */
  ChaosNode(String id, int place, double rate, @Nullable NodeDisk disk, Surroundings around)
      throws IOException {
    this.id = id;
    this.place = place;
    this.rate = rate;
    this.disk = disk;
    this.around = around;
    this.control = around.work().resolve(id + "-control");
    Files.createDirectories(control);
  }

  String id() {
    return id;
  }

  double rate() {
    return rate;
  }

  NodeDisk disk() {
    return Objects.requireNonNull(disk, "a remote client has no disk");
  }

  Path control() {
    return control;
  }

  Path logFile() {
    return around.settings().folder().resolve(id + ".log");
  }

  List<HistoryMerge.Part> parts() {
    placeInTime();
    return parts;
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
    if (forgotten && worker != null && worker.hasSaid("dismissed")) {
      // It received the start of its addition, which a new leader then discarded.
      around.log().say("%s was dismissed during its addition; emptying it again", id);
      deleteData();
    }
    placeInTime();
    run++;
    ready = false;
    wanted = true;
    heapExhausted = false;
    paused = false;
    Path part = around.work().resolve(id + "-" + run + ".part.jsonl");
    around.log().life(id, run, Step.START);
    startedAt = around.log().now();
    long ahead = around.time().aheadNanos(place, run);
    worker = Worker.start(command(part), logFile(), around.log()::now);
    clock = NodeClock.ahead(ahead);
    parts.add(new HistoryMerge.Part(part, clock));
  }

  private List<String> command(Path part) {
    List<String> command = new ArrayList<>(around.network().prefix(id));
    command.addAll(around.time().prefix(place, run));
    Map<String, String> environment = around.shims().environment(control, rate);
    if (!environment.isEmpty()) {
      command.add("env");
      environment.forEach((name, value) -> command.add(name + "=" + value));
    }
    command.addAll(around.program().words());
    command.addAll(
        List.of(
            "--id", id,
            "--run", String.valueOf(run),
            "--position", String.valueOf(place + 1),
            "--history", part.toString(),
            "--guarded", around.guarded().toString(),
            "--leases", String.valueOf(around.settings().leases()),
            "--ttl-millis", String.valueOf(around.settings().ttl().toMillis()),
            "--seed", String.valueOf(around.settings().seed() * 1_000 + place * 100L + run)));
    command.addAll(disk == null ? clientOptions() : memberOptions());
    return command;
  }

  private List<String> clientOptions() {
    return List.of(
        "--members=" + Member.textOf(around.network().seeds(id)),
        "--discovery=" + (around.settings().discovery() && around.network().allowsDiscovery()));
  }

  private List<String> memberOptions() {
    List<String> options = new ArrayList<>();
    options.add("--members=" + Member.textOf(around.network().members(id)));
    options.add("--dir=" + disk().state());
    options.add("--snapshot-log-bytes=" + around.settings().snapshotLogBytes());
    if (around.settings().autoReplace()) {
      options.add("--auto-replace-millis=" + ReplacementTally.DELAY.toMillis());
    }
    if (around.settings().clients() > 0) {
      options.add("--client-port=" + around.network().clientPort(id).port());
      around.network().advertisedAddress(id).ifPresent(at -> options.add("--advertised=" + at));
    }
    return options;
  }

  /**
   * Notes what has become of it since the last time: it is ready, or it has ended by itself.
   *
   * @return whether it is dead though nobody wanted it to be
   */
  boolean look() throws IOException {
    if (worker == null || !wanted) {
      return false;
    }
    if (!worker.isAlive()) {
      wanted = false;
      ready = false;
      // Filling a disk, say, keeps us from looking for seconds, in which it told nobody anything.
      around.log().lifeAt(worker.endedAt(), id, run, Step.EXIT);
      return true;
    }
    if (!ready && worker.hasSaid("ready") && isMember() && isBootstrapped()) {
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
    if (run > 1 || disk == null) {
      return true;
    }
    List<String> status = status();
    return status.size() > 1 && !status.get(1).equals("-");
  }

  private boolean isMember() {
    if (forgotten && status().contains("member") && isAdditionCommitted()) {
      forgotten = false;
      around.log().say("%s is a member again", id);
    }
    return !forgotten;
  }

  /** Until then, a second wipe would destroy the majority of the old configuration. */
  private boolean isAdditionCommitted() {
    try {
      return Boolean.parseBoolean(ask("committed", ANSWER_LIMIT));
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether it has lost all that it had, and is not a member again. */
  boolean hasForgotten() {
    return forgotten;
  }

  /** Whether it is time to have it added once more; the others may have been busy. */
  boolean isToBeAdded() {
    long now = around.log().now();
    if (!forgotten || !isRunning() || now - askedAt < ADD_PAUSE.toNanos()) {
      return false;
    }
    askedAt = now;
    return true;
  }

  /** Has it add another one, as this node reaches that. */
  void add(ChaosNode other) throws IOException {
    List<Member> members = around.network().members(id);
    Member added =
        members.stream().filter(member -> member.id().equals(other.id)).findFirst().orElseThrow();
    tell("add " + added.text());
  }

  /** Kills it, and deletes all that it has on disk. */
  void wipe() throws IOException {
    kill();
    vanish();
    deleteData();
    forgotten = true;
  }

  private void deleteData() throws IOException {
    Shell.run("rm", "-rf", disk().state().toString());
  }

  /** Whether it is up, ready and not paused. */
  boolean isReady() {
    return ready && isRunning();
  }

  /** Compares its clock with ours; harmless to do again. */
  void learnClock() throws IOException {
    for (int i = 0; i < 5; i++) {
      long before = around.log().now();
      long theirs;
      try {
        theirs = Long.parseLong(running().ask("clock", CLOCK_LIMIT));
      } catch (IOException e) {
        if (isAlive()) {
          throw e;
        }
        return; // It exited, as on a full disk; the next look records that.
      }
      long after = around.log().now();
      if (rate == 1) {
        long ours = clock.toOurs(theirs);
        if (ours < before || ours > after) {
          throw new IOException(
              "the clock of %s differs from its expected value by %s ns"
                  .formatted(id, ours < before ? ours - before : ours - after));
        }
      } else {
        if (clock.errorNanos() == 0) {
          clock = new NodeClock(rate, theirs, before);
          parts.set(parts.size() - 1, new HistoryMerge.Part(last().file(), clock));
        }
        clock.observe(before, theirs, after);
        if (!clock.isConsistent()) {
          throw new IOException("the clock of " + id + " does not run at " + rate);
        }
      }
    }
  }

  /**
   * Places a run in time, roughly, that ended before its drifting clock was compared with ours: it
   * said hello after it was started, and before we heard it.
   */
  private void placeInTime() {
    if (worker != null && rate != 1 && clock.errorNanos() == 0) {
      worker
          .hello()
          .ifPresent(
              hello -> {
                clock = new NodeClock(rate, hello.theirs(), startedAt);
                clock.observe(startedAt, hello.theirs(), hello.heardAt());
                parts.set(parts.size() - 1, new HistoryMerge.Part(last().file(), clock));
              });
    }
  }

  private HistoryMerge.Part last() {
    return parts.get(parts.size() - 1);
  }

  void kill() throws IOException {
    wanted = false;
    ready = false;
    around.log().life(id, run, Step.KILL);
    running().kill();
    paused = false;
  }

  /** Stops it for good, so that it writes no more; {@link #vanish} has to follow. */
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

  /** Ends it in order. */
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
