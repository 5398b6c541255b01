package io.leasehold.harness.drill;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One operation, written as {@code KIND TARGET [FLAG...] [FAULT]}.
 *
 * @param target a member's name, {@link #ALL}, or the size of a new cluster
 */
record Step(Kind kind, String target, Set<Flag> flags, Optional<Fault> fault) {

  static final String ALL = "all";

  /** {@code leasehold help drill} describes the kinds and their flags. */
  enum Kind {
    START,
    ADD,
    REMOVE,
    MOVE,
    WIPE,
    RESTART,
    REBUILD_TABLE,
    TRANSFER,
    SNAPSHOT,
    BACKUP,
    RESTORE,
    RECOVER,
    RENEW,
    ROTATE_CA,
    MAP_IDENTITY,
    SWITCH_TLS;

    List<Flag> flags() {
      return switch (this) {
        case START -> List.of(Flag.TLS, Flag.AUTO_REPLACE, Flag.NO_BOOTSTRAP, Flag.SMALL_LOG);
        case ADD -> List.of(Flag.LISTENER, Flag.REMOTE);
        case REMOVE -> List.of(Flag.KILLED, Flag.REMOTE);
        case MOVE -> List.of(Flag.TOGETHER, Flag.STALE);
        case WIPE -> List.of(Flag.AUTO_REPLACE, Flag.KILLED, Flag.STALE, Flag.REMOTE);
        case RESTART -> List.of(Flag.TOGETHER, Flag.KILLED, Flag.STALE);
        case REBUILD_TABLE -> List.of(Flag.KILLED);
        case TRANSFER, SNAPSHOT, BACKUP -> List.of(Flag.REMOTE);
        case RECOVER -> List.of(Flag.SINGLE);
        case RESTORE, RENEW, ROTATE_CA, MAP_IDENTITY, SWITCH_TLS -> List.of();
      };
    }

    boolean createsCluster() {
      return this == START || this == RESTORE || this == RECOVER;
    }
  }

  enum Flag {
    TLS,
    AUTO_REPLACE,
    NO_BOOTSTRAP,
    SMALL_LOG,
    LISTENER,
    TOGETHER,
    KILLED,
    STALE,
    SINGLE,
    REMOTE
  }

  Step {
    flags = Set.copyOf(flags);
  }

  static Step parse(String text) {
    List<String> words = new ArrayList<>(List.of(text.strip().split("\\s+", -1)));
    Kind kind = Words.parse("step", words.removeFirst(), List.of(Kind.values()));
    if (words.isEmpty()) {
      throw new IllegalArgumentException(
          "step '%s' has no target; add a member, 'all' or a cluster size".formatted(text.strip()));
    }
    String target = words.removeFirst();
    Optional<Fault> fault = Optional.empty();
    if (!words.isEmpty() && words.getLast().contains("=")) {
      fault = Optional.of(Fault.parse(words.removeLast()));
    }
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    words.forEach(word -> flags.add(Words.parse(Words.of(kind) + " flag", word, kind.flags())));
    return new Step(kind, target, flags, fault);
  }

  boolean has(Flag flag) {
    return flags.contains(flag);
  }

  @Override
  public String toString() {
    List<String> words = new ArrayList<>(List.of(Words.of(kind), target));
    flags.stream().sorted().map(Words::of).forEach(words::add);
    fault.map(Fault::toString).ifPresent(words::add);
    return String.join(" ", words);
  }
}
