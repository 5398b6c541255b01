package io.leasehold.harness.demo;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Operational procedures that are rehearsed on three local node processes. */
public enum Drill {
  /** Restart every node in turn under load; no lease is lost. */
  ROLLING_RESTART {
    @Override
    Play.Script script() {
      return (stage, folder) -> new RollingRestartScene(stage).play();
    }
  },
  /** Save a backup and restore it into a new cluster. */
  BACKUP {
    @Override
    Play.Script script() {
      return (stage, folder) -> new BackupScene(stage, folder).play();
    }
  },
  /** Replace a member that lost its disk; no lease is lost. */
  WIPED_DISK {
    @Override
    Play.Script script() {
      return (stage, folder) -> new WipedDiskScene(stage).play();
    }
  },
  /** Grow from three members to five, then shrink to three. */
  RESIZE {
    @Override
    Play.Script script() {
      return (stage, folder) -> new ResizeScene(stage, folder).play();
    }
  },
  /** Fill and free a node's disk; needs root on Linux. */
  FULL_DISK {
    @Override
    Play.Script script() {
      return (stage, folder) -> new FullDiskScene(stage).play();
    }
  },
  /** Lose a majority and recover a new cluster from the survivor. */
  RECOVERY {
    @Override
    Play.Script script() {
      return (stage, folder) -> new RecoveryScene(stage, folder).play();
    }
  };

  abstract Play.Script script();

  /**
   * Runs the drill. No node process outlives this process.
   *
   * @return whether every check passed
   */
  public boolean play(Narrator narrator) {
    return new Play(narrator, "drill")
        .of((stage, folder) -> {
          Demo.start(stage);
          script().play(stage, folder);
        });
  }

  /** The name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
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
