package io.leasehold.harness.demo;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Operational procedures that are rehearsed on three local node processes. */
public enum Drill {
  ROLLING_RESTART("restart every node in turn under load; no lease is lost") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new RollingRestartScene(stage).play();
    }
  },
  BACKUP("save a backup and restore it into a new cluster") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new BackupScene(stage, folder).play();
    }
  },
  WIPED_DISK("replace a member that lost its disk; no lease is lost") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new WipedDiskScene(stage).play();
    }
  },
  RESIZE("grow from three members to five, then shrink to three") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new ResizeScene(stage, folder).play();
    }
  },
  FULL_DISK("fill and free a node's disk; needs root on Linux") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new FullDiskScene(stage).play();
    }
  },
  RECOVERY("lose a majority and recover a new cluster from the survivor") {
    @Override
    Play.Script script() {
      return (stage, folder) -> new RecoveryScene(stage, folder).play();
    }
  };

  private final String meaning;

  Drill(String meaning) {
    this.meaning = meaning;
  }

  abstract Play.Script script();

  /**
   * Runs the drill. No node process outlives this process.
   *
   * @return whether every check passed
   */
  public boolean play(Narrator narrator) {
    return new Play(narrator, "drill")
        .of(
            (stage, folder) -> {
              Demo.start(stage);
              script().play(stage, folder);
            });
  }

  /** The name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a one-line description of the drill. */
  public String meaning() {
    return meaning;
  }

  /** Finds a drill by its name on the command line. */
  public static Optional<Drill> of(String word) {
    return Arrays.stream(values()).filter(drill -> drill.word().equals(word)).findFirst();
  }

  /** All names, separated by commas. */
  public static String words() {
    return Arrays.stream(values()).map(Drill::word).collect(Collectors.joining(", "));
  }
}
