package io.leasehold.harness.check;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HistoryHeader;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds a test history for the lease {@code printer}, with times in milliseconds. The bounds are
 * 10% drift, 1 s for a response, 100 ms for a loss handler, no settle time and 10 s for recovery.
 */
final class HistoryBuilder {

  static final Handle A = new Handle("n1", 1, "a", "printer");
  static final Handle B = new Handle("n2", 1, "b", "printer");
  static final Handle C = new Handle("n3", 1, "c", "printer");

  private static final long TTL = 1_000;

  private final List<HistoryEvent> events = new ArrayList<>();
  private final Map<Long, Watched> returnedGrants = new HashMap<>();
  private Map<String, String> notes = Map.of();
  private long calls;
  private int faults;

  /** Generates the task IDs of recipe grants, starting above the IDs that tests choose. */
  private long grants = 1_000;

  /** Starts a history in which A requests the lease at 10 ms, and holds token 7 from 20 ms. */
  static HistoryBuilder held() {
    return new HistoryBuilder().granted(A, 10, 20, 7);
  }

  /** Like {@link #held}, and A releases the lease between 30 and 40 ms. */
  static HistoryBuilder freed() {
    return held().released(A, 30, 40);
  }

  /** Adds an acquire that is granted without waiting. */
  HistoryBuilder granted(Handle by, long from, long to, long token) {
    return granted(by, from, to, token, 0);
  }

  /** Adds a granted acquire with a maximum wait, submitted 1 ms after its invocation. */
  HistoryBuilder granted(Handle by, long from, long to, long token, long wait) {
    events.add(Invoke.acquire(nanos(from), ++calls, by, nanos(TTL), nanos(wait)));
    events.add(Return.granted(nanos(to), calls, token).handedAt(nanos(from + 1)));
    returnedGrants.putIfAbsent(token, event(C, to, LeaseEvent.Kind.GRANTED, by, token));
    return this;
  }

  HistoryBuilder refused(Handle by, long from, long to) {
    return refused(by, from, to, 0);
  }

  HistoryBuilder refused(Handle by, long from, long to, long wait) {
    events.add(Invoke.acquire(nanos(from), ++calls, by, nanos(TTL), nanos(wait)));
    events.add(Return.answered(nanos(to), calls, false));
    return this;
  }

  /** Adds an acquire that definitely failed or has an unknown outcome. */
  HistoryBuilder failed(Handle by, long from, long to, boolean certainly) {
    events.add(Invoke.acquire(nanos(from), ++calls, by, nanos(TTL), 0));
    events.add(Return.failed(nanos(to), calls, certainly, "test failure"));
    return this;
  }

  /** Adds a release, submitted 1 ms after its invocation. */
  HistoryBuilder released(Handle by, long from, long to) {
    events.add(Invoke.release(nanos(from), ++calls, by));
    events.add(Return.answered(nanos(to), calls, true).handedAt(nanos(from + 1)));
    return this;
  }

  HistoryBuilder revoked(Handle by, long from, long to, long token, boolean unsafe) {
    events.add(
        new Invoke(
            nanos(from), ++calls, HistoryEvent.Operation.REVOKE, by, 0, 0, false, token, unsafe));
    events.add(Return.answered(nanos(to), calls, true));
    return this;
  }

  HistoryBuilder alive(Handle by, long token, long... instants) {
    for (long instant : instants) {
      events.add(Sample.of(by, token, true, nanos(instant), nanos(instant) + 1));
    }
    return this;
  }

  HistoryBuilder notAlive(Handle by, long... instants) {
    for (long instant : instants) {
      events.add(Sample.of(by, 0, false, nanos(instant), nanos(instant) + 1));
    }
    return this;
  }

  HistoryBuilder lost(Handle by, long token, long at, Reason reason) {
    events.add(Lost.of(by, nanos(at), token, reason));
    return this;
  }

  HistoryBuilder life(String node, int run, long at, Life.Step step) {
    events.add(new Life(nanos(at), node, run, step));
    return this;
  }

  /** Declares nodes to be remote clients. */
  HistoryBuilder clients(String ids) {
    notes = Map.of(HistoryHeader.CLIENTS_NOTE, ids);
    return this;
  }

  HistoryBuilder fault(long from, long to, String... targets) {
    int id = ++faults;
    events.add(
        new Fault(
            nanos(from), id, true, "partition", List.of(targets), Map.of(), true, true, "test"));
    events.add(
        new Fault(
            nanos(to), id, false, "partition", List.of(targets), Map.of(), true, true, "test"));
    return this;
  }

  HistoryBuilder observed(
      Handle observer, long at, LeaseEvent.Kind kind, Handle holder, long token) {
    return and(event(observer, at, kind, holder, token));
  }

  private static Watched event(
      Handle observer, long at, LeaseEvent.Kind kind, Handle holder, long token) {
    return new Watched(
        nanos(at),
        observer.node(),
        observer.run(),
        kind,
        holder.lease(),
        holder.owner(),
        holder.node(),
        token);
  }

  /** Adds a grant that only C's watch reports, with its end. */
  HistoryBuilder unreported(Handle holder, long token, long from, long to, LeaseEvent.Kind end) {
    return observed(C, from, LeaseEvent.Kind.GRANTED, holder, token)
        .observed(C, to, end, holder, token);
  }

  /** Lets C's watch report all grants so far, and finally one of another lease. */
  HistoryBuilder watchedUntil(long at) {
    granted(new Handle("n3", 1, "c", "last"), at, at + 1, 999);
    events.addAll(returnedGrants.values());
    return this;
  }

  HistoryBuilder and(HistoryEvent event) {
    events.add(event);
    return this;
  }

  /** Adds a task event. */
  HistoryBuilder task(Handle by, long task, long token, long at, Task.Moment moment) {
    events.add(new Task(nanos(at), nanos(at) + 1, task, by, token, moment));
    return this;
  }

  /** A recipe's grant that is sampled valid at both ends of a period. */
  HistoryBuilder valid(String node, String lease, long token, long from, long to) {
    Handle by = new Handle(node, 1, node, lease);
    long number = ++grants;
    return task(by, number, token, from, Task.Moment.ALIVE)
        .task(by, number, token, to, Task.Moment.ALIVE);
  }

  HistoryBuilder drained(long at) {
    events.add(new Mark(nanos(at), Mark.What.DRAIN));
    return this;
  }

  HistoryBuilder faultsOver(long at) {
    events.add(new Mark(nanos(at), Mark.What.FAULTS_OVER));
    return this;
  }

  /** Ends the history and returns the rules that it violates. */
  Set<Rule> violatedRulesAt(long end) {
    Set<Rule> broken = EnumSet.noneOf(Rule.class);
    checkAt(end).verdict().violations().forEach(violation -> broken.add(violation.rule()));
    return broken;
  }

  /** Ends the history and checks it. */
  Judgement checkAt(long end) {
    events.add(new Mark(nanos(end), Mark.What.END));
    HistoryHeader.Parameters parameters =
        new HistoryHeader.Parameters(0.1, 0, nanos(1_000), nanos(100), nanos(10_000));
    String clients = notes.getOrDefault(HistoryHeader.CLIENTS_NOTE, "n1");
    List<String> nodes = Stream.of(("n1,n2,n3," + clients).split(",", -1)).distinct().toList();
    HistoryHeader header =
        new HistoryHeader(HistoryHeader.FORMAT, 1, "test", "", nodes, parameters, notes);
    return HistoryChecker.check(header, events);
  }

  static long nanos(long millis) {
    return millis * 1_000_000;
  }
}
