package io.leasehold.server.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Catches this process' signals and relays them to a job. One thread calls all methods. */
final class Signals {

  /**
   * The named signals to catch. Omits SEGV, BUS, FPE, ILL and TRAP, which the JVM needs for its own
   * faults; they end the JVM, and the watchdog then ends the job. Also omits PIPE and XFSZ, which
   * the JVM ignores because its own writes raise them.
   */
  private static final String NAMES =
      "HUP INT TERM USR1 USR2 ALRM ABRT SYS XCPU VTALRM PROF IO PWR STKFLT"
          + " TSTP TTIN TTOU CONT URG WINCH";

  private static final int FIRST_REAL_TIME = 34;
  private static final int LAST_REAL_TIME = 64;

  /** The real-time signal with which the JDK interrupts blocking I/O. */
  private static final int RESERVED_REAL_TIME = 62;

  private static final long THREAD_DUMP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final List<Signal> caught;
  private final Queue<Signal> pending = new ConcurrentLinkedQueue<>();
  private final @Nullable Path dispatcherIo;
  private String dispatcherWrites;
  private long lastQuitNanos = System.nanoTime() - THREAD_DUMP_NANOS;
  private @Nullable Signal exitSignal;

  private Signals(List<Signal> caught, @Nullable Path dispatcherIo) {
    this.caught = caught;
    this.dispatcherIo = dispatcherIo;
    this.dispatcherWrites = readDispatcherWrites();
  }

  /** Leaves the signals to the application that owns this JVM. */
  static Signals none() {
    return new Signals(List.of(), null);
  }

  /** Catches every signal that was not ignored at startup, as SIGHUP is under {@code nohup}. */
  static Signals catchAll() {
    boolean linux = Files.exists(Path.of("/proc/self/status"));
    Stream<Signal> realTime =
        IntStream.rangeClosed(FIRST_REAL_TIME, LAST_REAL_TIME)
            .filter(number -> linux && number != RESERVED_REAL_TIME)
            .mapToObj(number -> new Signal("RT" + number, number));
    Predicate<Signal> ignored = ProcFs.ignoredBy(ProcessHandle.current());
    List<Signal> caught =
        Stream.concat(
                Stream.of(NAMES.split(" ", -1)).flatMap(name -> JdkInternals.signal(name).stream()),
                realTime)
            // Catch suspending signals only on Linux, where /proc shows whether the job has
            // stopped.
            .filter(signal -> linux || !signal.suspends())
            .filter(ignored.negate())
            .toList();
    Path dispatcherIo =
        ProcFs.list("/proc/self/task").stream()
            .filter(thread -> ProcFs.read(thread.resolve("comm")).startsWith("Signal Dispatch"))
            .map(thread -> thread.resolve("io"))
            .findFirst()
            .orElse(null);
    Signals signals = new Signals(caught, dispatcherIo);
    caught.stream().filter(signal -> !signal.suspends()).forEach(signals::handle);
    return signals;
  }

  private Runnable handle(Signal signal) {
    return JdkInternals.handle(signal, () -> pending.add(signal));
  }

  /** Returns the signal that determines the exit code. */
  Optional<Signal> exitSignal() {
    return Optional.ofNullable(exitSignal);
  }

  /** Whether a fatal signal has cancelled the run. Only for use while no job runs. */
  boolean isCancelled() {
    drain().stream().filter(Signal::isFatal).forEach(this::exitWith);
    return exitSignal != null;
  }

  private void exitWith(Signal signal) {
    exitSignal = exitSignal == null ? signal : exitSignal;
  }

  private Set<Signal> drain() {
    Set<Signal> received = new LinkedHashSet<>();
    for (Signal signal = pending.poll(); signal != null; signal = pending.poll()) {
      received.add(signal);
    }
    if (receivedQuit()) {
      received.add(Signal.QUIT);
    }
    return received;
  }

  /**
   * The JVM allows no handler for SIGQUIT. It prints a thread dump, which is the only output of its
   * signal dispatcher thread, so that thread's write counter reveals the signal.
   */
  private boolean receivedQuit() {
    String writes = readDispatcherWrites();
    if (writes.isEmpty() || writes.equals(dispatcherWrites)) {
      return false;
    }
    dispatcherWrites = writes;
    if (System.nanoTime() - lastQuitNanos < THREAD_DUMP_NANOS) {
      // These writes belong to the thread dump of the previous SIGQUIT.
      return false;
    }
    lastQuitNanos = System.nanoTime();
    return true;
  }

  private String readDispatcherWrites() {
    return dispatcherIo == null ? "" : ProcFs.field(ProcFs.read(dispatcherIo), "wchar");
  }

  /** Must be called before the job starts, so that no signal to the group goes unrecorded. */
  Relay openRelay() {
    return new Relay();
  }

  /** Delivers each signal to the job once. */
  final class Relay implements AutoCloseable {

    private final List<Runnable> restoreHandlers = new ArrayList<>();
    private final GroupWitness witness;

    /** Signals that the witness reported before this JVM did. */
    private final Set<Signal> expected = new HashSet<>();

    private boolean suspending;

    private Relay() {
      List<Signal> recorded = new ArrayList<>(caught);
      recorded.add(Signal.QUIT);
      witness = new GroupWitness(recorded);
    }

    /**
     * Starts catching the signals that suspend a process. Call it once the job has started; until
     * then, they must suspend this process immediately.
     */
    void catchSuspension() {
      caught.stream()
          .filter(Signal::suspends)
          .map(Signals.this::handle)
          .forEach(restoreHandlers::add);
    }

    /** Relays the pending signals. Returns whether a shutdown has been requested. */
    boolean relayTo(ProcessTree job) {
      Set<Signal> received = drain();
      // Also ask the witness once the command has exited: a signal to the process group can end the
      // command before this JVM has handled that signal.
      if (!received.isEmpty() || (job.hasExited() && !caught.isEmpty())) {
        for (Signal signal : witness.drain()) {
          expected.add(signal);
          deliver(signal, true, job);
        }
        for (Signal signal : received) {
          if (!expected.remove(signal)) {
            deliver(signal, false, job);
          }
        }
      }
      // Suspend this process along with the job, because the user's shell takes the terminal back
      // only once its own child has stopped.
      if (suspending && job.isSuspended()) {
        suspending = false;
        Tools.kill("STOP", List.of(ProcessHandle.current()));
      }
      return exitSignal != null;
    }

    private void deliver(Signal signal, boolean sentToGroup, ProcessTree job) {
      if (signal.requestsShutdown()) {
        exitWith(signal);
      }
      suspending = signal.suspends() || (suspending && !signal.name().equals("CONT"));
      job.deliver(signal, sentToGroup);
    }

    @Override
    public void close() {
      restoreHandlers.forEach(Runnable::run);
      witness.close();
    }
  }
}
