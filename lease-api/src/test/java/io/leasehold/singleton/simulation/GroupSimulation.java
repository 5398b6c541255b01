package io.leasehold.singleton.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Three instances of a group with {@code atLeastOnce()}, whose keys come, go, change and are
 * retired, while instances crash, stop, and lose the store or the source. Times are in seconds.
 */
final class GroupSimulation {

  /** Breaks a promise of the group, so that the check must fail. */
  enum Bug {
    NONE,
    /** An instance repeats an old list while its source is down. */
    CACHED_SOURCE,
    /** A key keeps its first schedule. */
    IGNORED_CHANGE,
    /** A changed list restarts the group without a grace. */
    RESTART_AT_CHANGE,
    /** A key that leaves loses its record. */
    REMOVAL_AT_DEPARTURE,
    /** One instance gives its jobs other names. */
    OTHER_NAMES
  }

  private static final long FAULTS_UNTIL = 1_200;
  private static final long END = FAULTS_UNTIL + 600;

  /** Outlasts an outage of the source, and a tick that runs meanwhile. */
  private static final long CHANGE_KNOWN_AFTER = 180;

  private static final List<Integer> PERIODS = List.of(20, 30, 45);

  private record Item(String key, int period) {}

  private record Tick(String key, long time) {}

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider operator = cluster.node("operator");
  private final SplittableRandom random;
  private final Bug bug;
  private final List<Member> members = new ArrayList<>();
  private final Map<String, Item> table = new TreeMap<>();
  private final List<Item> absent = new ArrayList<>();
  private final Map<String, Integer> firstPeriods = new HashMap<>();
  private final Set<String> retired = new HashSet<>();

  /** From when each tick of a key's current schedule must run. */
  private final Map<String, Long> owedFrom = new HashMap<>();

  private final Map<Tick, Member> done = new HashMap<>();
  private final Map<String, SingletonContext> running = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private int boots;

  GroupSimulation(long seed, Bug bug) {
    this.random = new SplittableRandom(seed);
    this.bug = bug;
  }

  /** Returns the violations, each of which begins with its kind. */
  List<String> run() {
    for (int i = 0; i < 8; i++) {
      addKey();
    }
    for (int host = 0; host < 3; host++) {
      members.add(new Member(host));
    }
    members.forEach(it -> it.group.start());
    while (now() < FAULTS_UNTIL) {
      time.advance(ofMillis(random.nextInt(20_000)));
      step(members.get(random.nextInt(members.size())));
    }
    time.advance(ofSeconds(END - now()));
    table.values().forEach(this::checkComplete);
    retired.stream().filter(this::hasRecord).forEach(key -> violations.add("recreated: " + key));
    return violations;
  }

  private long now() {
    return Duration.ofNanos(time.nanos()).toSeconds();
  }

  private void after(long seconds, Runnable action) {
    var _ = time.schedule(ofSeconds(seconds), action);
  }

  private void step(Member member) {
    Item item = List.copyOf(table.values()).get(random.nextInt(table.size()));
    switch (random.nextInt(10)) {
      case 0 -> addKey();
      case 1 -> {
        table.put(item.key(), new Item(item.key(), anyPeriod()));
        owedFrom.merge(item.key(), now() + CHANGE_KNOWN_AFTER, Math::max);
      }
      case 2, 3 -> leave(item, member);
      case 4 -> {
        if (!absent.isEmpty()) {
          Item back = absent.removeLast();
          table.put(back.key(), back);
        }
      }
      case 5 -> member.crash();
      case 6 -> member.stop();
      case 7 -> member.disconnect();
      default -> {
        if (now() > member.sourceDownUntil + 15) {
          member.sourceDownUntil = now() + random.nextInt(90);
        }
      }
    }
  }

  private int anyPeriod() {
    return PERIODS.get(random.nextInt(PERIODS.size()));
  }

  private void addKey() {
    Item item = new Item("k" + firstPeriods.size(), anyPeriod());
    table.put(item.key(), item);
    firstPeriods.put(item.key(), item.period());
  }

  private void leave(Item item, Member member) {
    if (table.size() <= 4) {
      return;
    }
    table.remove(item.key());
    if (random.nextBoolean()) {
      var _ = member.group.retire(item.key()).thenRun(() -> retired.add(item.key()));
      return;
    }
    absent.add(item);
    if (bug == Bug.REMOVAL_AT_DEPARTURE) {
      after(
          15,
          () -> {
            var _ = Jobs.of(operator).remove("report/" + item.key());
          });
    }
  }

  private boolean hasRecord(String key) {
    return operator
        .inspector()
        .findCheckpoint("report/" + key)
        .toCompletableFuture()
        .join()
        .isPresent();
  }

  private void checkComplete(Item item) {
    long first =
        done.keySet().stream()
            .filter(it -> it.key().equals(item.key()))
            .mapToLong(Tick::time)
            .min()
            .orElse(FAULTS_UNTIL + CHANGE_KNOWN_AFTER);
    long from = Math.max(first, owedFrom.getOrDefault(item.key(), 0L));
    for (long tick = Math.ceilDiv(from, item.period()) * item.period();
        tick < END - 5;
        tick += item.period()) {
      if (!done.containsKey(new Tick(item.key(), tick))) {
        violations.add("lost: " + new Tick(item.key(), tick));
      }
    }
  }

  /** One process, from its boot to its exit. */
  private final class Member {
    private final int host;
    private final String owner = "n" + boots++;
    private final Timer timer = cluster.timer(owner);
    private final JobGroup group;
    private Map<String, Item> lastRead = Map.of();
    private long sourceDownUntil = -100;

    /** Until when it may lose a lease. */
    private long disturbedUntil = -1;

    private boolean exiting;

    Member(int host) {
      this.host = host;
      String name = bug == Bug.OTHER_NAMES && host == 0 ? "other" : "report";
      this.group =
          JobGroup.builder(
                  cluster.node(owner),
                  LeaseSettings.of(name, owner, ofSeconds(10)),
                  this::read,
                  Item::key)
              .schedule(it ->
                  Schedule.every(
                      ofSeconds(
                          bug == Bug.IGNORED_CHANGE ? firstPeriods.get(it.key()) : it.period())))
              .atLeastOnce()
              .partitions(4)
              .shutdownGrace(bug == Bug.RESTART_AT_CHANGE ? Duration.ZERO : ofMinutes(1))
              .random(random.split())
              .buildAsync(this::attempt);
    }

    private List<Item> read() throws IOException {
      if (now() >= sourceDownUntil) {
        if (bug == Bug.RESTART_AT_CHANGE && !lastRead.equals(table)) {
          after(0, this::restart);
        }
        lastRead = new TreeMap<>(table);
      } else if (bug != Bug.CACHED_SOURCE) {
        throw new IOException("no database");
      }
      return List.copyOf(lastRead.values());
    }

    private void restart() {
      var _ = group.stop();
      group.start();
    }

    private CompletionStage<?> attempt(Item item, SingletonContext context) {
      Tick tick = new Tick(item.key(), context.tickTime().getEpochSecond());
      SingletonContext earlier = running.put(item.key(), context);
      check(earlier == null || !earlier.isHeld(), "overlap", tick);
      check(item.equals(lastRead.get(item.key())), "stale item", tick);
      check(!retired.contains(item.key()), "recreated", tick);
      // Only a process that lost its lease may have failed to record a success.
      check(
          !done.containsKey(tick) || done.get(tick).disturbedUntil >= tick.time(),
          "repeated",
          tick);
      boolean faulty = now() < FAULTS_UNTIL;
      boolean fails = faulty && random.nextInt(15) == 0;
      CompletableFuture<Void> end = new CompletableFuture<>();
      var _ =
          timer.schedule(
              ofMillis(random.nextInt(faulty && random.nextInt(10) == 0 ? 50_000 : 2_000)),
              () -> {
                running.remove(item.key(), context);
                check(context.checkAlive() || disturbedUntil >= now(), "cancelled", tick);
                if (fails) {
                  end.completeExceptionally(new IOException("planned"));
                  return;
                }
                if (context.checkAlive()) {
                  done.put(tick, this);
                }
                end.complete(null);
              });
      return end;
    }

    private void check(boolean holds, String kind, Tick tick) {
      if (!holds) {
        violations.add("%s: %s on %s at %s".formatted(kind, tick, owner, now()));
      }
    }

    void crash() {
      if (!exiting) {
        exiting = true;
        disturbedUntil = Long.MAX_VALUE;
        cluster.crash(owner);
        reboot();
      }
    }

    /** The grace outlasts every tick. */
    void stop() {
      if (!exiting) {
        exiting = true;
        var _ = group.shutdown().thenRun(this::reboot);
      }
    }

    private void reboot() {
      after(
          random.nextInt(40),
          () -> {
            members.set(host, new Member(host));
            members.get(host).group.start();
          });
    }

    void disconnect() {
      if (!exiting && now() > disturbedUntil) {
        int length = random.nextInt(30);
        disturbedUntil = now() + length + 60; // A cancelled tick ends only later.
        cluster.disconnect(owner);
        after(length, () -> cluster.reconnect(owner));
      }
    }
  }
}
