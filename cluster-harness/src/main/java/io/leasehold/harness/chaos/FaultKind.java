package io.leasehold.harness.chaos;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The kinds of fault that a chaos run can inject. */
enum FaultKind {
  KILL("a process is killed with SIGKILL and restarted"),
  PAUSE("a process is paused for 1, 12 or (in long runs) 70 s"),
  PARTITION("a node is partitioned in one or both directions, by drops or resets"),
  HOLDER("a node that holds leases is partitioned"),
  LEADER("the leader is partitioned"),
  SLOW("a node's link has low bandwidth and long queues"),
  DELAY("a node's links are delayed or stalled, then half-closed"),
  LOSSY("a node's link loses packets"),
  TRANSFER("leadership is transferred to another node"),
  WALL("a node's wall clock jumps by up to a day"),
  DRIFT("nodes' clocks run at different rates, for the whole run"),
  FSYNC("a node's fsync is slow or fails"),
  DISK("a node's disk is full"),
  RESTART("a process is shut down gracefully and restarted"),
  RESTART_ALL("all processes are killed together and restarted"),
  POWER("one or all nodes lose power and their unsynced writes"),
  WIPE("a node loses its data directory and is added again"),
  HEAP("the application fills a node's heap for a few seconds"),
  LOG("a node's console blocks, and with it every thread that writes there"),
  LARGE_SESSION("a follower holds 11,000 leases and receives a burst of hand-overs"),
  CLIENT_KILL("a remote client is killed with SIGKILL and restarted"),
  CLIENT_PAUSE("a remote client is paused"),
  CLIENT_PARTITION("a remote client is partitioned from all members"),
  CLIENT_LINK("a remote client is partitioned from the member it is connected to"),
  STRAY("a second process with a member's id runs elsewhere, with an empty data directory"),
  CLONE("a second process with a member's id runs elsewhere, with an old copy of its data"),
  LOCKED_LOG("a hold on the lock of a node's Raft log leaks, until the node is restarted");

  private final String meaning;

  FaultKind(String meaning) {
    this.meaning = meaning;
  }

  String meaning() {
    return meaning;
  }

  /** Whether it recurs during a run; the other kinds are set up once, at its start. */
  boolean isPlanned() {
    return this != DRIFT && this != LARGE_SESSION;
  }

  /** Whether it targets a remote client instead of a member. */
  boolean targetsClient() {
    return name().startsWith("CLIENT_");
  }

  /** Whether it starts a {@link Duplicate} of a member, which needs {@link Pods}. */
  boolean startsDuplicate() {
    return this == STRAY || this == CLONE;
  }

  /** The name on the command line and in histories. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<FaultKind> of(String word) {
    return Arrays.stream(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }

  static String words() {
    return Arrays.stream(values()).map(FaultKind::word).collect(Collectors.joining(", "));
  }
}
