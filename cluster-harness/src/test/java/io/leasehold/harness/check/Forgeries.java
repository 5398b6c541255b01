package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointRead;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointSave;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Outcome;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Every place at which one kind of violation can be forged into a history. The places are chosen
 * from the recorded events alone, without the bounds that the rules derive from them.
 */
final class Forgeries {

  private static final long MILLI = 1_000_000;
  private static final long NEW_CALL = Long.MAX_VALUE;

  /** Removes some events and adds others. */
  record Forgery(Predicate<HistoryEvent> removes, List<HistoryEvent> added) {

    static Forgery adding(HistoryEvent... added) {
      return new Forgery(_ -> false, List.of(added));
    }

    static Forgery replacing(HistoryEvent old, HistoryEvent forged) {
      return new Forgery(old::equals, List.of(forged));
    }

    List<HistoryEvent> applyTo(List<HistoryEvent> events) {
      return Stream.concat(events.stream().filter(removes.negate()), added.stream()).toList();
    }
  }

  private final History history;

  Forgeries(History history) {
    this.history = history;
  }

  Stream<Forgery> twoHolders() {
    return pairs((older, newer) -> alive(older.hold(), newer.hold().grantedAt() + MILLI));
  }

  Stream<Forgery> reusedToken() {
    return pairs((older, newer) -> {
      Return end = requireNonNull(newer.acquire().end());
      return hiding(newer.hold(), Return.granted(end.at(), end.call(), older.token()));
    });
  }

  Stream<Forgery> missingLoss() {
    return holds()
        .filter(hold -> !HttpOwners.includes(hold.handle()))
        .flatMap(hold -> hold.losses().stream())
        .map(lost -> new Forgery(lost::equals, List.of()));
  }

  Stream<Forgery> repeatedLoss() {
    return history.losses().stream()
        .map(it -> Forgery.adding(Lost.of(it.handle(), it.at() + 1, it.token(), it.reason())));
  }

  Stream<Forgery> aliveAfterRelease() {
    return holds()
        .filter(hold -> hold.release() != null && hold.losses().isEmpty())
        .filter(hold -> hold.release().end() != null)
        .map(hold -> alive(hold, hold.release().handedAt() + 1));
  }

  /** A watch reports an expiry directly after a grant that did not wait. */
  Stream<Forgery> earlyExpiry() {
    return holds()
        .filter(hold -> hold.grantedAt() - hold.acquire().invokedAt() < ttl(hold) / 2)
        .map(hold -> Forgery.adding(watched(hold, hold.grantedAt() + 1, Kind.EXPIRED)));
  }

  /** A watch reports the grant, but the call reports that it had no effect. */
  Stream<Forgery> failureWithAGrant() {
    return history.leases().stream()
        .flatMap(lease -> lease.grants().stream())
        .filter(grant -> grant.acquire() != null && grant.seen() != null)
        .map(Grant::hold)
        .filter(hold -> !HttpOwners.includes(hold.handle()))
        .map(hold ->
            hiding(hold, Return.failed(hold.grantedAt(), hold.acquire().id(), true, "forged")));
  }

  Stream<Forgery> shortWait() {
    return calls()
        .filter(call -> call.isRefusal() && call.invoke().waitNanos() >= 1_000 * MILLI)
        .map(call ->
            Forgery.replacing(
                call.end(), Return.answered(call.invokedAt() + 100 * MILLI, call.id(), false)));
  }

  /** The store and its watches report a revocation, but the holder keeps the lease. */
  Stream<Forgery> ignoredRevocation() {
    return holds()
        .filter(hold -> hold.lastAliveAt() > hold.grantedAt() + ttl(hold) * 6 / 5)
        .map(hold -> {
          long at = hold.grantedAt();
          return Forgery.adding(
              Invoke.revoke(at, NEW_CALL, stranger(hold), hold.token()),
              watched(hold, at + 1, Kind.REVOKED),
              Return.answered(at + 2, NEW_CALL, true));
        });
  }

  /** A rejection after one grant's end was reported, and before the next one was requested. */
  Stream<Forgery> rejectionOfAFreeLease(Predicate<String> leases) {
    return consecutive()
        .filter(pair -> leases.test(pair.get(0).hold().handle().lease()))
        .filter(pair -> pair.get(0).ending() != null)
        .filter(pair -> pair.get(0).ending().at() + 2 < pair.get(1).acquire().invokedAt())
        .map(pair -> {
          Hold hold = pair.get(0).hold();
          long at = pair.get(0).ending().at() + 1;
          return Forgery.adding(
              Invoke.acquire(at, NEW_CALL, stranger(hold), ttl(hold), 0),
              Return.answered(at + 1, NEW_CALL, false));
        });
  }

  /** A read returns the last token whose end had been reported before the call. */
  Stream<Forgery> staleRead() {
    List<Forgery> forgeries = new ArrayList<>();
    for (LeaseHistory lease : history.leases()) {
      for (Read read : lease.reads()) {
        lease.grants().stream()
            .filter(grant -> grant.ending() != null && grant.ending().at() < read.before())
            .max(Comparator.comparingLong(Grant::token))
            .map(grant -> new Read(read.at(), read.before(), read.handle(), grant.token()))
            .ifPresent(stale -> forgeries.add(Forgery.replacing(read, stale)));
      }
    }
    return forgeries.stream();
  }

  Stream<Forgery> divergedReplica() {
    return history.digests().stream()
        .map(it ->
            Forgery.adding(
                new Digest(
                    it.at(),
                    it.before(),
                    it.node(),
                    it.run() + 1,
                    it.index(),
                    it.leaseTimeNanos(),
                    it.lastToken(),
                    "forged")));
  }

  Stream<Forgery> staleWrite() {
    return history.guarded().stream()
        .filter(write -> write.accepted() && write.value() > 1)
        .map(it ->
            Forgery.replacing(
                it,
                new Guarded(
                    it.at(),
                    it.before(),
                    it.node(),
                    it.run(),
                    it.resource(),
                    1,
                    true,
                    it.value())));
  }

  /** A read lacks the last save that was acknowledged before it. */
  Stream<Forgery> lostSave() {
    return readsOfAPredecessor()
        .map(it ->
            Forgery.replacing(
                it,
                new CheckpointRead(
                    it.at(), it.before(), it.handle(), it.token(), it.savedBy(), it.count() - 1)));
  }

  /** A predecessor's save is in flight during its successor's read, and is then accepted. */
  Stream<Forgery> formerHoldersSave() {
    return readsOfAPredecessor()
        .map(it ->
            Forgery.adding(
                new CheckpointSave(
                    it.at() + MILLI, 0, it.handle(), it.savedBy(), Long.MAX_VALUE, Outcome.OK)));
  }

  private Stream<CheckpointRead> readsOfAPredecessor() {
    return history.checkpointCalls().stream()
        .filter(CheckpointRead.class::isInstance)
        .map(CheckpointRead.class::cast)
        .filter(read -> read.savedBy() > 0 && read.savedBy() < read.token());
  }

  /** A singleton's task, or a recipe's grant, is valid after the next one of its lease was. */
  Stream<Forgery> overlappingTasks(List<TaskRun> runs) {
    return runs.stream()
        .filter(run -> run.firstAlive() != null)
        .sorted(Comparator.comparingLong(TaskRun::token))
        .collect(Collectors.groupingBy(run -> run.handle().lease()))
        .values()
        .stream()
        .flatMap(Forgeries::neighbours)
        .map(pair -> {
          Task older = pair.get(0).first();
          long at = pair.get(1).aliveAt() + 1;
          return Forgery.adding(
              new Task(at, at, older.task(), older.handle(), older.token(), Task.Moment.ALIVE));
        });
  }

  private Stream<Call> calls() {
    return history.leases().stream().flatMap(lease -> lease.calls().stream());
  }

  private Stream<Hold> holds() {
    return history.leases().stream()
        .flatMap(lease -> lease.holds().stream())
        .filter(hold -> hold.acquire() != null);
  }

  /** Consecutive grants that calls returned. A reclaim may overlap its predecessor. */
  private Stream<List<Grant>> consecutive() {
    return history.leases().stream()
        .flatMap(lease -> neighbours(lease.grants()))
        .filter(pair -> pair.stream().allMatch(grant -> grant.acquire() != null))
        .filter(pair -> !pair.get(1).acquire().invoke().reclaim());
  }

  private Stream<Forgery> pairs(BiFunction<Grant, Grant, Forgery> forger) {
    return consecutive().map(pair -> forger.apply(pair.get(0), pair.get(1)));
  }

  private static <T> Stream<List<T>> neighbours(List<T> list) {
    return IntStream.range(1, list.size()).mapToObj(i -> list.subList(i - 1, i + 1));
  }

  /** Replaces the result of a hold's acquire, and removes all that its holder did with it. */
  private static Forgery hiding(Hold hold, Return result) {
    List<HistoryEvent> removed = new ArrayList<>(hold.losses());
    removed.add(hold.acquire().end());
    Stream.concat(hold.confirms().stream(), Stream.ofNullable(hold.confirmedRelease()))
        .forEach(call -> removed.addAll(List.of(call.invoke(), call.end())));
    return new Forgery(
        event ->
            event instanceof Sample sample
                ? sample.token() == hold.token()
                : removed.contains(event),
        List.of(result));
  }

  private static Forgery alive(Hold hold, long at) {
    return Forgery.adding(Sample.of(hold.handle(), hold.token(), true, at, at));
  }

  private static Watched watched(Hold hold, long at, Kind kind) {
    Handle by = hold.handle();
    return new Watched(at, "forger", 1, kind, by.lease(), by.owner(), by.node(), hold.token());
  }

  private static Handle stranger(Hold hold) {
    return new Handle(hold.handle().node(), hold.handle().run(), "stranger", hold.handle().lease());
  }

  private static long ttl(Hold hold) {
    return hold.acquire().invoke().ttlNanos();
  }
}
