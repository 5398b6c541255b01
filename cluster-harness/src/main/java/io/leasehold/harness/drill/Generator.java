package io.leasehold.harness.drill;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.harness.drill.Step.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws permitted steps from a seed. */
final class Generator {

  private final SplittableRandom random;
  private final boolean tls;
  private ClusterModel model = ClusterModel.NONE;

  Generator(long seed) {
    this.random = new SplittableRandom(seed);
    this.tls = seed % 4 == 0;
  }

  Step next() {
    List<Kind> weighted = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      if (!model.targets(kind).isEmpty()) {
        weighted.addAll(Collections.nCopies(weight(kind), kind));
      }
    }
    Kind kind = pick(weighted);
    Step step;
    do {
      step = new Step(kind, target(kind), flags(kind), fault());
    } while (model.objection(step).isPresent());
    model = model.after(step);
    return step;
  }

  /** Favours membership changes, and growth to three voters, which most procedures need. */
  private int weight(Kind kind) {
    return switch (kind) {
      case ADD -> model.tolerance() == 0 ? 30 : 4;
      case WIPE -> 9;
      case REMOVE, MOVE, ROTATE_CA -> 4;
      case RESTART, RENEW -> 3;
      case SNAPSHOT, MAP_IDENTITY -> 2;
      case SWITCH_TLS -> model.tls() ? 1 : 15;
      case START, REBUILD_TABLE, TRANSFER, BACKUP, RESTORE, RECOVER -> 1;
    };
  }

  private String target(Kind kind) {
    List<String> targets = model.targets(kind);
    if (kind == Kind.ADD) {
      return targets.getFirst(); // reuses the names of removed members
    }
    return targets.contains(Step.ALL) && oneIn(3) ? Step.ALL : pick(targets);
  }

  private Set<Flag> flags(Kind kind) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (Flag flag : kind.flags()) {
      boolean isSet =
          switch (flag) {
            case TLS -> tls;
            case LISTENER, NO_BOOTSTRAP, SMALL_LOG -> oneIn(4);
            default -> oneIn(2);
          };
      if (isSet) {
        flags.add(flag);
      }
    }
    return flags;
  }

  private Optional<Fault> fault() {
    if (!oneIn(3)) {
      return Optional.empty();
    }
    if (oneIn(4)) {
      // Target the leader without delay: only it reads old log segments, and it does so as soon as
      // a member needs them.
      return Optional.of(new Fault(Fault.Type.READ_ERROR, Fault.LEADER, 0));
    }
    return Optional.of(
        new Fault(
            oneIn(3) ? Fault.Type.WRITE_ERROR : Fault.Type.CRASH,
            oneIn(3) ? Fault.LEADER : pick(ClusterModel.NAMES),
            random.nextInt(pick(List.of(20, 100, 600)))));
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
