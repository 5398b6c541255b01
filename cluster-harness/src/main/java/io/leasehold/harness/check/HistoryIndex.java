package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.FaultFreeTime.Disturbance;
import io.leasehold.harness.check.History.Malformed;
import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointCall;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.Recipe;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds a {@link History} from its events. Each process writes its own events in order, and no
 * rule depends on how the events of different processes are interleaved. Not thread-safe.
 */
final class HistoryIndex {

  private final Map<Handle, Handle> handles = new HashMap<>();
  private final Map<Long, Invoke> invocations = new HashMap<>();
  private final Map<Long, Return> returns = new HashMap<>();
  private final Map<Handle, HandleIndex> byHandle = new HashMap<>();
  private final List<Malformed> malformed = new ArrayList<>();
  private final List<Lost> losses = new ArrayList<>();
  private final List<Life> lives = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private final List<Watched> watched = new ArrayList<>();
  private final Map<String, List<Read>> reads = new HashMap<>();
  private final List<Guarded> guarded = new ArrayList<>();
  private final List<CheckpointCall> checkpointCalls = new ArrayList<>();
  private final List<Digest> digests = new ArrayList<>();
  private final Map<Long, TaskRun> tasks = new TreeMap<>();
  private long sampleCount;
  private long endedAt;
  private long faultsOverAt = Call.NEVER;
  private long drainedAt = Call.NEVER;
  private boolean hasEnd;

  /** Reads and indexes a whole history. */
  static History read(Path file) throws UnreadableHistoryException {
    HistoryIndex index = new HistoryIndex();
    HistoryHeader header = HistoryReader.read(file, index::add);
    return index.build(header);
  }

  /** Indexes a history in memory. */
  static History of(HistoryHeader header, List<HistoryEvent> events) {
    HistoryIndex index = new HistoryIndex();
    events.forEach(index::add);
    return index.build(header);
  }

  void add(HistoryEvent event) {
    endedAt = Math.max(endedAt, event.at());
    switch (event) {
      case Sample sample -> {
        sampleCount += sample.count();
        endedAt = Math.max(endedAt, sample.lastAfter());
        handle(sample.handle()).add(sample);
      }
      case Invoke invoke -> {
        Invoke earlier = invocations.putIfAbsent(invoke.call(), invoke);
        if (earlier != null) {
          malformed.add(new Malformed(new Call(invoke, null), "its ID was used before"));
        }
      }
      case Return end -> {
        Return earlier = returns.putIfAbsent(end.call(), end);
        Invoke invoke = invocations.get(end.call());
        if (earlier != null && invoke != null) {
          malformed.add(new Malformed(new Call(invoke, end), "it returned twice"));
        }
      }
      case Lost lost -> losses.add(lost);
      case Life life -> lives.add(life);
      case Fault fault -> faults.add(fault);
      case Watched seen -> watched.add(seen);
      case Read read ->
          reads.computeIfAbsent(read.handle().lease(), _ -> new ArrayList<>()).add(read);
      case Guarded write -> guarded.add(write);
      case CheckpointCall call -> checkpointCalls.add(call);
      case Digest digest -> digests.add(digest);
      case Task task ->
          tasks.compute(task.task(), (_, run) -> run == null ? TaskRun.of(task) : run.and(task));
      case Mark mark -> {
        if (mark.what() == Mark.What.FAULTS_OVER) {
          faultsOverAt = mark.at();
        } else if (mark.what() == Mark.What.DRAIN) {
          drainedAt = mark.at();
        } else {
          hasEnd = true;
        }
      }
    }
  }

  History build(HistoryHeader header) {
    Map<String, List<Call>> callsByLease = joinCalls();
    losses.sort(Comparator.comparingLong(Lost::at));
    lives.sort(Comparator.comparingLong(Life::at));
    for (Lost lost : losses) {
      handle(lost.handle()).add(lost);
    }
    Map<String, List<Hold>> holdsByLease = new HashMap<>();
    Map<Handle, List<Sample>> samples = new HashMap<>();
    Map<Handle, List<Call>> callsByHandle = new HashMap<>();
    Map<Handle, long[]> unknownAcquires = new HashMap<>();
    Map<NodeRun, NodeHistory> nodes = nodes();
    byHandle.forEach((handle, index) -> {
      NodeHistory node =
          nodes.getOrDefault(new NodeRun(handle.node(), handle.run()), NodeHistory.UNKNOWN);
      holdsByLease
          .computeIfAbsent(handle.lease(), _ -> new ArrayList<>())
          .addAll(index.holds(node.closedAt()));
      samples.put(handle, index.samples());
      callsByHandle.put(handle, index.calls());
      unknownAcquires.put(handle, index.unknownAcquires());
      callsByLease.computeIfAbsent(handle.lease(), _ -> new ArrayList<>());
    });
    watched.sort(Comparator.comparingLong(Watched::at));
    Watches watches = new Watches(watched);
    Stream.concat(
            reads.keySet().stream(),
            watched.stream().filter(event -> event.kind() == Kind.GRANTED).map(Watched::lease))
        .forEach(name -> callsByLease.computeIfAbsent(name, _ -> new ArrayList<>()));
    TokenClock clock =
        new TokenClock(holdsByLease.values().stream().flatMap(List::stream).toList(), watches);
    List<LeaseHistory> leases = new ArrayList<>();
    callsByLease.forEach((name, calls) -> {
      List<Hold> holds = holdsByLease.getOrDefault(name, new ArrayList<>());
      holds.sort(Comparator.comparingLong(Hold::token).thenComparingLong(Hold::provenAt));
      List<Grant> grants = Grant.of(name, holds, watches, clock);
      leases.add(new LeaseHistory(name, calls, holds, grants, reads.getOrDefault(name, List.of())));
    });
    List<FaultSpan> spans = spans();
    List<TaskRun> ofSingleton = new ArrayList<>();
    Map<Recipe, List<TaskRun>> grants = new EnumMap<>(Recipe.class);
    for (TaskRun run : tasks.values()) {
      Recipe.of(run.handle().lease())
          .map(recipe -> grants.computeIfAbsent(recipe, _ -> new ArrayList<>()))
          .orElse(ofSingleton)
          .add(run);
    }
    return new History(
        header,
        List.copyOf(leases),
        samples,
        callsByHandle,
        unknownAcquires,
        List.copyOf(losses),
        List.copyOf(lives),
        nodes,
        spans,
        watches,
        List.copyOf(guarded),
        List.copyOf(checkpointCalls),
        List.copyOf(digests),
        List.copyOf(ofSingleton),
        grants,
        List.copyOf(malformed),
        new FaultFreeTime(disturbances(spans, Set.of()), header.parameters().settleNanos()),
        faultFreeByNode(header, spans),
        Math.min(faultsOverAt, endedAt),
        drainedAt,
        endedAt,
        hasEnd,
        sampleCount);
  }

  private Map<String, List<Call>> joinCalls() {
    List<Call> calls = new ArrayList<>(invocations.size());
    for (Invoke invoke : invocations.values()) {
      calls.add(new Call(invoke, returns.remove(invoke.call())));
    }
    calls.sort(Comparator.comparingLong(Call::invokedAt).thenComparingLong(Call::id));
    Map<String, List<Call>> byLease = new TreeMap<>();
    for (Call call : calls) {
      if (call.returnedAt() < call.invokedAt()) {
        malformed.add(new Malformed(call, "it returned before it was invoked"));
      }
      byLease.computeIfAbsent(call.lease(), _ -> new ArrayList<>()).add(call);
      handle(call.handle()).add(call);
    }
    return byLease;
  }

  private HandleIndex handle(Handle handle) {
    Handle known = handles.computeIfAbsent(handle, first -> first);
    return byHandle.computeIfAbsent(known, HandleIndex::new);
  }

  private Map<NodeRun, NodeHistory> nodes() {
    Map<NodeRun, List<Life>> byRun = new HashMap<>();
    for (Life life : lives) {
      byRun.computeIfAbsent(new NodeRun(life.node(), life.run()), _ -> new ArrayList<>()).add(life);
    }
    Map<NodeRun, NodeHistory> nodes = new HashMap<>();
    byRun.forEach((run, steps) -> nodes.put(run, new NodeHistory(steps)));
    return nodes;
  }

  private List<FaultSpan> spans() {
    Map<Integer, Fault> ends = new HashMap<>();
    for (Fault fault : faults) {
      if (!fault.begins()) {
        ends.put(fault.id(), fault);
      }
    }
    return faults.stream()
        .filter(Fault::begins)
        .sorted(Comparator.comparingLong(Fault::at))
        .map(fault -> {
          Fault end = ends.get(fault.id());
          return end == null
              ? new FaultSpan(fault, endedAt)
              : new FaultSpan(fault.and(end), end.at());
        })
        .toList();
  }

  private Map<String, FaultFreeTime> faultFreeByNode(HistoryHeader header, List<FaultSpan> spans) {
    Map<String, FaultFreeTime> byNode = new HashMap<>();
    for (String node : header.nodes()) {
      Set<String> otherClients = new HashSet<>(header.clients());
      otherClients.remove(node);
      byNode.put(
          node,
          new FaultFreeTime(disturbances(spans, otherClients), header.parameters().settleNanos()));
    }
    return byNode;
  }

  private List<Disturbance> disturbances(List<FaultSpan> spans, Set<String> ignoredNodes) {
    List<Disturbance> disturbances = new ArrayList<>();
    for (FaultSpan span : spans) {
      List<String> targets = span.fault().targets();
      boolean ignored = !targets.isEmpty() && ignoredNodes.containsAll(targets);
      if (!ignored && span.fault().disturbs() && span.fault().injected()) {
        disturbances.add(new Disturbance(span.beganAt(), span.endedAt()));
      }
    }
    Map<NodeRun, Life> unfinished = new HashMap<>();
    for (Life life : lives) {
      if (ignoredNodes.contains(life.node())) {
        continue;
      }
      NodeRun run = new NodeRun(life.node(), life.run());
      Life begun = unfinished.remove(run);
      disturbances.add(new Disturbance(begun == null ? life.at() : begun.at(), life.at()));
      if (life.step() == Step.START || life.step() == Step.PAUSE) {
        unfinished.put(run, life);
      }
    }
    unfinished.values().forEach(life -> disturbances.add(new Disturbance(life.at(), endedAt)));
    return disturbances;
  }
}
