package io.leasehold.raft.simulation;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.core.MapLeaseTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One run in three phases: a workload under random faults, a settling period, and a last round in
 * which every user must acquire its lease. The seed determines the whole run. Each rule is checked
 * after every step that could violate it.
 */
public final class Simulation implements SimulatedNode.NodeWatcher {

  /** The time for operations in progress to finish after the last fault, except late messages. */
  private static final Duration SETTLING_MIN = Duration.ofSeconds(4);

  private static final Duration SETTLING_MAX = Duration.ofSeconds(14);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final Duration LAST_ROUND = Duration.ofSeconds(20);

  private final Plan plan;
  private final World world;
  private final SimulatedGroup group;
  private final GrantHistory history;
  private final HolderInvariants holders;
  private final List<SimulatedNode> nodes;
  private final List<User> users = new ArrayList<>();
  private final Map<String, Observer> observers = new TreeMap<>();
  private final Faults faults;

  private Simulation(long seed, boolean tracing) {
    plan = Plan.of(seed);
    Deployment deployment = Deployment.start(plan, plan.sharedFormat(), tracing, this);
    world = deployment.world();
    group = deployment.group();
    history = deployment.history();
    holders = deployment.holders();
    nodes = deployment.nodes();
    faults = deployment.faults();
  }

  /**
   * The result of a run.
   *
   * @param steps the number of executed steps
   * @param grants the number of grants
   * @param fingerprint a hash of the run's history
   * @param occurrences the count of each coverage event
   */
  public record Result(
      long steps, long grants, long fingerprint, Map<Occurrence, Long> occurrences) {}

  /** Runs a seed, or throws a {@link Violation} that says how to reproduce it. */
  public static Result run(long seed) {
    try {
      return new Simulation(seed, false).run();
    } catch (Violation violation) {
      throw violation.in(Plan.of(seed));
    }
  }

  /** Runs a seed and returns its events, up to the violation if there is one. */
  public static List<String> trace(long seed) {
    Simulation simulation = new Simulation(seed, true);
    try {
      simulation.run();
    } catch (Violation violation) {
      simulation.world.log(violation::toString);
    }
    return simulation.world.trace();
  }

  private Result run() {
    try (LoggedErrors loggedErrors = LoggedErrors.listen()) {
      world.afterEachStep(holders::check);
      world.afterEachStep(loggedErrors::check);
      begin();
      world.advance(plan.faultPhase());
      faults.healAll();
      users.forEach(User::quiesce);
      settle();
      lastRound();
    } catch (Violation violation) {
      throw violation.after(world.steps());
    } catch (RuntimeException e) {
      throw new Violation(Rule.NO_ERROR, "a task failed: " + e, e).after(world.steps());
    }
    return new Result(world.steps(), history.count(), world.fingerprint(), world.occurrences());
  }

  private void begin() {
    for (SimulatedNode node : nodes) {
      // One node leaves its leases to expire, and the others close their sessions.
      boolean releasesOnClose = nodes.indexOf(node) != 1;
      for (int i = 0; i < plan.usersPerNode(); i++) {
        users.add(
            new User(
                world,
                node,
                history,
                holders,
                settings(node, i),
                plan.thinkPause().toNanos(),
                releasesOnClose));
      }
      started(node);
    }
    faults.begin();
  }

  private LeaseSettings settings(SimulatedNode node, int user) {
    String owner = (plan.sharedOwners() ? "any" : node.name()) + "-" + user;
    Duration ttl =
        Duration.ofNanos(world.between(plan.ttlMin().toNanos(), plan.ttlMax().toNanos()));
    // A remote reclaim needs entry format 2.
    boolean mayReclaim = plan.sharedFormat() > 1 || group.members().contains(node.name());
    return LeaseSettings.of("lease-" + world.random().nextInt(plan.leases()), owner, ttl)
        .withRenewalInterval(ttl.dividedBy(world.random().nextInt(2, 6)))
        .withAcquireRetries(world.random().nextInt(1, 4))
        .withAcquireRetryDelay(Duration.ofMillis(world.random().nextInt(10, 300)))
        // Reclaiming is safe only if the owner's previous process is dead, which holds when nodes
        // do not share owner names.
        .withReclaim(mayReclaim && !plan.sharedOwners() && world.chance(0.3));
  }

  @Override
  public void started(SimulatedNode node) {
    observers.put(node.name(), new Observer(world, node));
    users.stream().filter(user -> user.node() == node).forEach(User::begin);
  }

  @Override
  public void closing(SimulatedNode node) {
    holders.closing(node);
  }

  @Override
  public void ended(SimulatedNode node) {
    holders.ended(node);
  }

  /** Advances time until the final checks pass, or throws their last violation on timeout. */
  private void settle() {
    world.advance(SETTLING_MIN);
    long endNanos = world.nanos() + SETTLING_MAX.minus(SETTLING_MIN).toNanos();
    while (!isSettled(world.nanos() >= endNanos)) {
      world.advance(CHECK_INTERVAL);
    }
  }

  private boolean isSettled(boolean throwOnViolation) {
    try {
      checkSettled();
      return true;
    } catch (Violation violation) {
      if (throwOnViolation) {
        throw violation;
      }
      return false;
    }
  }

  private void checkSettled() {
    for (User user : users) {
      if (!user.allCallsCompleted()) {
        throw new Violation(Rule.LIVENESS, user + " has a call that never completed");
      }
    }
    holders.checkSettled();
    for (String name : history.leases()) {
      history.current(name).ifPresent(period -> checkNotOrphaned(name, period));
      group
          .leaderTable()
          .lease(name)
          .filter(lease -> !lease.queue().isEmpty())
          .ifPresent(lease -> {
            throw new Violation(
                Rule.NO_ORPHAN, "no user is waiting, but the queue is not empty: " + lease);
          });
    }
    observers.values().forEach(observer -> observer.checkSettled(history));
    checkReplicas();
  }

  private void checkNotOrphaned(String name, GrantHistory.GrantPeriod period) {
    boolean valid =
        nodes.stream()
            .flatMap(node -> node.holder().validGrants().stream())
            .anyMatch(hold -> hold.token() == period.token);
    if (!valid) {
      throw new Violation(
          Rule.NO_ORPHAN,
          "no node considers token %d of %s valid, but the log has holder %s"
              .formatted(period.token, name, period.holder));
    }
  }

  private void checkReplicas() {
    MapLeaseTable.Contents first = group.replica(nodes.getFirst().name()).table().contents();
    for (SimulatedNode node : nodes.subList(0, plan.nodes())) {
      MapLeaseTable.Contents other = group.replica(node.name()).table().contents();
      if (other.appliedIndex() == first.appliedIndex() && !other.equals(first)) {
        throw new Violation(
            Rule.SAME_REPLICAS,
            "%s has %s, %s has %s".formatted(nodes.getFirst().name(), first, node.name(), other));
      }
    }
  }

  /** Checks that every user can acquire and release its lease once more. */
  private void lastRound() {
    List<CompletableFuture<Void>> rounds = new ArrayList<>();
    for (User user : users) {
      rounds.add(
          user.call(LAST_ROUND)
              .thenCompose(granted -> {
                if (!granted) {
                  throw new IllegalStateException("refused");
                }
                return user.release();
              }));
    }
    long endNanos = world.nanos() + LAST_ROUND.dividedBy(2).toNanos();
    while (world.nanos() < endNanos && !rounds.stream().allMatch(CompletableFuture::isDone)) {
      world.advance(CHECK_INTERVAL);
    }
    for (int i = 0; i < users.size(); i++) {
      CompletableFuture<Void> round = rounds.get(i);
      if (!round.isDone() || round.isCompletedExceptionally()) {
        throw new Violation(
            Rule.LIVENESS,
            "%s cannot acquire and release the lease after the faults ended: %s"
                .formatted(users.get(i), round));
      }
    }
    checkNothingIsLeft();
  }

  private void checkNothingIsLeft() {
    MapLeaseTable.Contents table = group.leaderTable().contents();
    if (!table.leases().isEmpty() || !table.claims().isEmpty() || !table.revoked().isEmpty()) {
      throw new Violation(
          Rule.NO_ORPHAN, "all leases were released, but the table contains " + table);
    }
    for (SimulatedNode node : nodes) {
      if (!node.holder().isIdle()) {
        throw new Violation(
            Rule.NO_ORPHAN, node.name() + " holds no lease, but still schedules lease renewals");
      }
    }
  }
}
