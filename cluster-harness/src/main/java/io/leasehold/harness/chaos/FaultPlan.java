package io.leasehold.harness.chaos;

import io.leasehold.harness.check.history.SteadyLeases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * The fault schedule, derived from a seed before the run starts. Only targets that depend on a role
 * (leader, holder, or the singleton's node) are resolved at injection time. Faults come in bursts,
 * so that they overlap. A fault-free period follows each burst, so that time bounds can be checked.
 * The run delays later bursts if the cluster recovers slowly.
 *
 * @param faults sorted by start time
 * @param end the time after which no fault is active
 */
record FaultPlan(List<Planned> faults, Duration end) {

  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final int BURST_SIZE = 12;

  /** Client faults come in sets of one of each kind; a set accompanies this many member faults. */
  private static final int FAULTS_PER_CLIENT_SET = 6;

  /**
   * The shortest pause after a burst: three times the checker's settle time. Time bounds are
   * checked only in the rest of it.
   */
  private static final Duration PAUSE_AFTER_BURST = Duration.ofSeconds(18);

  private static final String AT = "at";
  private static final String TASK = "task";
  private static final String LEADER = "leader";
  private static final String PREPARATION = "preparation";

  /** About half of these faults target the node that runs the singleton's task. */
  private static final Set<FaultKind> MAY_TARGET_SINGLETON =
      EnumSet.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.PARTITION, FaultKind.RESTART);

  /**
   * One scheduled fault.
   *
   * @param at the start time, relative to the start of the plan
   * @param length the duration
   * @param victim the target's index, modulo the number of candidates; a target selected by role
   *     takes precedence
   * @param parameters options specific to the kind
   */
  record Planned(
      FaultKind kind, Duration at, Duration length, int victim, Map<String, String> parameters) {
    Planned {
      parameters = Map.copyOf(parameters);
    }

    String parameter(String name) {
      return parameters.getOrDefault(name, "");
    }

    /** Whether the fault targets the node that runs the singleton's task, if there is one. */
    boolean targetsSingleton() {
      return parameter(AT).equals(TASK);
    }

    /** Whether the fault targets the leader, if there is one. */
    boolean targetsLeader() {
      return parameter(AT).equals(LEADER);
    }

    /**
     * Whether the fault prepares a later one. Its transfer goes to the victim even if that member
     * leads.
     */
    boolean isPreparation() {
      return parameters.containsKey(PREPARATION);
    }

    Planned delayedBy(Duration delay) {
      return new Planned(kind, at.plus(delay), length, victim, parameters);
    }

    Duration until() {
      return at.plus(length);
    }
  }

  FaultPlan {
    faults = List.copyOf(faults);
  }

  /**
   * The plan for a seed; it contains the {@linkplain FaultKind#isPlanned planned} kinds only.
   * Client faults fall within the bursts of member faults, so they change neither those nor the
   * fault-free periods between them.
   */
  static FaultPlan of(long seed, Duration duration, Set<FaultKind> kinds, int nodes, Duration ttl) {
    List<FaultKind> planned = kinds.stream().filter(FaultKind::isPlanned).sorted().toList();
    List<FaultKind> ofMembers = planned.stream().filter(kind -> !kind.targetsClient()).toList();
    List<FaultKind> ofClients = planned.stream().filter(FaultKind::targetsClient).toList();
    Generator clients =
        new Generator(new Random(seed).nextLong(), duration, ofClients, Integer.MAX_VALUE, ttl);
    return ofMembers.isEmpty()
        ? clients.plan()
        : clients.addTo(new Generator(seed, duration, ofMembers, nodes, ttl).plan());
  }

  /**
   * The faults for {@link SerialFaults}, which sets their times; more than fit into the duration.
   * Each has one target. A kill or restart targets the leader.
   *
   * @param moves whether a restart changes a member's address. A kill or restart is then preceded
   *     by two transfers and by that of a follower, so that a former leader has an idle connection
   *     to an old address when the leader stops
   */
  static List<Planned> serial(
      long seed, Duration duration, Set<FaultKind> kinds, int nodes, Duration ttl, boolean moves) {
    List<FaultKind> single =
        kinds.stream()
            .filter(FaultKind::isPlanned)
            .filter(kind -> kind != FaultKind.RESTART_ALL)
            .sorted()
            .toList();
    return new Generator(seed, duration, single, nodes, ttl).serial(moves);
  }

  /** The faults that begin at or after the given time, grouped by burst. */
  List<List<Planned>> burstsFrom(Duration time) {
    List<List<Planned>> bursts = new ArrayList<>();
    List<Planned> burst = new ArrayList<>();
    for (Planned fault : faults) {
      if (fault.at().compareTo(time) < 0) {
        continue;
      }
      if (burst.isEmpty() || fault.at().compareTo(latestEnd(burst).plus(PAUSE_AFTER_BURST)) >= 0) {
        burst = new ArrayList<>();
        bursts.add(burst);
      }
      burst.add(fault);
    }
    return bursts;
  }

  static Duration latestEnd(List<Planned> faults) {
    return faults.stream().map(Planned::until).max(Duration::compareTo).orElse(FIRST);
  }

  /** Returns the length of the fault-free period at the end of a run. */
  static Duration finalFaultFreePeriod(Duration duration) {
    return min(Duration.ofSeconds(25), duration.dividedBy(3));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static final class Generator {
    private final Random random;
    private final Random aim;
    private final Duration duration;
    private final List<FaultKind> kinds;
    private final int nodes;
    private final Duration ttl;
    private final List<FaultKind> deck = new ArrayList<>();

    Generator(long seed, Duration duration, List<FaultKind> kinds, int nodes, Duration ttl) {
      this.random = new Random(seed);
      this.aim = new Random(~seed);
      this.duration = duration;
      this.kinds = kinds;
      this.nodes = nodes;
      this.ttl = ttl;
    }

    FaultPlan plan() {
      Duration end = duration.minus(finalFaultFreePeriod(duration));
      List<Planned> faults = new ArrayList<>();
      Duration at = FIRST;
      while (!kinds.isEmpty() && at.compareTo(end) < 0) {
        Planned fault = fault(at, end.minus(at));
        faults.add(fault);
        boolean endsBurst = faults.size() % BURST_SIZE == 0;
        at =
            endsBurst
                ? latestEnd(faults).plus(PAUSE_AFTER_BURST).plusMillis(random.nextInt(3_000))
                : at.plusMillis(400 + random.nextInt(2_600));
      }
      return new FaultPlan(faults, end);
    }

    List<Planned> serial(boolean moves) {
      List<Planned> faults = new ArrayList<>();
      while (!kinds.isEmpty() && faults.size() < duration.toSeconds()) {
        Planned drawn = fault(Duration.ZERO, duration);
        FaultKind kind = drawn.kind();
        int victim = drawn.victim();
        if (kind == FaultKind.KILL || kind == FaultKind.RESTART) {
          if (moves && nodes > 2) {
            faults.add(brief(FaultKind.TRANSFER, victim, Map.of(PREPARATION, "true")));
            faults.add(brief(FaultKind.TRANSFER, victim + 1, Map.of(PREPARATION, "true")));
            faults.add(brief(kind, victim + 2, Map.of(PREPARATION, "true")));
          }
          faults.add(brief(kind, victim, Map.of(AT, LEADER)));
        } else if (kind == FaultKind.POWER) {
          faults.add(brief(kind, victim, Map.of("scope", "one")));
        } else {
          faults.add(drawn);
        }
      }
      return faults;
    }

    private static Planned brief(FaultKind kind, int victim, Map<String, String> parameters) {
      return new Planned(kind, Duration.ZERO, Duration.ofSeconds(2), victim, parameters);
    }

    /** Adds one fault of each kind to each half of a burst. */
    FaultPlan addTo(FaultPlan plan) {
      List<Planned> faults = new ArrayList<>(plan.faults());
      int count = faults.size();
      for (int first = 0; first < count; first += FAULTS_PER_CLIENT_SET) {
        List<Planned> half =
            plan.faults().subList(first, Math.min(first + FAULTS_PER_CLIENT_SET, count));
        Duration from = half.getFirst().at();
        Duration until = latestEnd(half);
        for (int i = 0; i < kinds.size(); i++) {
          Duration at = from.plus(until.minus(from).multipliedBy(i).dividedBy(kinds.size() + 1));
          faults.add(fault(at, until.minus(at)));
        }
      }
      faults.sort(Comparator.comparing(Planned::at));
      return new FaultPlan(faults, plan.end());
    }

    /** Draws kinds without replacement, so that a short run covers many. */
    private FaultKind next() {
      if (deck.isEmpty()) {
        deck.addAll(kinds);
      }
      return deck.remove(random.nextInt(deck.size()));
    }

    private Planned fault(Duration at, Duration left) {
      FaultKind kind = next();
      Map<String, String> parameters = new TreeMap<>();
      Duration length =
          switch (kind) {
            case KILL, RESTART, RESTART_ALL, WIPE, CLIENT_KILL -> millis(500, 4_000);
            case PAUSE, CLIENT_PAUSE -> pause();
            case PARTITION, CLIENT_PARTITION, CLIENT_LINK -> {
              parameters.put("direction", oneOf("both", "in", "out"));
              parameters.put("by", oneOf("silence", "silence", "reset"));
              yield millis(1_000, 9_000);
            }
            case HOLDER, LEADER -> {
              parameters.put("direction", oneOf("both", "both", "in", "out"));
              parameters.put("by", "silence");
              yield millis(2_000, 9_000);
            }
            case SLOW -> {
              parameters.put("rate", oneOf("128kbit", "256kbit", "1mbit"));
              yield millis(3_000, 8_000);
            }
            case DELAY -> {
              parameters.put("how", oneOf("delay 20", "delay 100", "delay 400", "stall both"));
              yield millis(3_000, 8_000);
            }
            case TRANSFER -> Duration.ofSeconds(1);
            case LOSSY -> {
              parameters.put("loss", oneOf("0.05", "0.15", "0.3"));
              yield millis(3_000, 8_000);
            }
            case WALL -> {
              parameters.put("seconds", oneOf("-86400", "-3600", "-30", "30", "3600", "86400"));
              yield millis(1_000, 8_000);
            }
            case FSYNC -> {
              parameters.put("mode", oneOf("delay 200", "delay 700", "delay 2500", "eio"));
              yield millis(1_500, 6_000);
            }
            case DISK, HEAP -> millis(1_500, 5_000);
            case LOG -> {
              if (random.nextBoolean()) {
                parameters.put(AT, LEADER);
              }
              // Some outlast the TTL of the steady leases.
              yield millis(5_000, 12_000);
            }
            case LOCKED_LOG -> {
              if (random.nextBoolean()) {
                parameters.put(AT, LEADER);
              }
              // A client may block only once a request times out. Its leases must then expire, and
              // S13 counts a loss as unreported only if the process runs on for 9 s.
              yield Collections.max(List.of(ttl, SteadyLeases.TTL)).plusSeconds(20);
            }
            // The process runs on beside later faults; see Duplicates.
            case STRAY, CLONE -> Duration.ZERO;
            case POWER -> {
              parameters.put("scope", oneOf("one", "all"));
              yield millis(500, 4_000);
            }
            case DRIFT, LARGE_SESSION -> throw new IllegalStateException(kind + " is not planned");
          };
      if (MAY_TARGET_SINGLETON.contains(kind) && aim.nextBoolean()) {
        parameters.put(AT, TASK);
      }
      return new Planned(kind, at, min(length, left), random.nextInt(nodes), parameters);
    }

    /**
     * Draws the length of a pause. Long runs include pauses beyond 10 s and 60 s, the thresholds at
     * which Ratis reacts.
     */
    private Duration pause() {
      boolean roomForLong = duration.compareTo(Duration.ofSeconds(90)) >= 0;
      boolean roomForVeryLong = duration.compareTo(Duration.ofMinutes(5)) >= 0;
      int choice = random.nextInt(10);
      if (roomForVeryLong && choice == 0) {
        return Duration.ofSeconds(70);
      }
      if (roomForLong && choice < 3) {
        return Duration.ofSeconds(12);
      }
      return choice < 6 ? Duration.ofSeconds(1) : millis(2_000, 5_000);
    }

    private Duration millis(int least, int most) {
      return Duration.ofMillis(least + random.nextInt(most - least + 1));
    }

    private String oneOf(String... choices) {
      return choices[random.nextInt(choices.length)];
    }
  }
}
