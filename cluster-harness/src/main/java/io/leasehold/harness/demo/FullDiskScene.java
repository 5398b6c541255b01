package io.leasehold.harness.demo;

import io.leasehold.harness.process.Patience;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fills a node's disk, checks that only this node stops serving, then frees space and restarts it.
 */
final class FullDiskScene {

  private static final Duration DETECTION_TIMEOUT = Duration.ofMinutes(1);
  private static final int DISK_MEGABYTES = 96;

  private final Stage stage;
  private final HeldLeases heldLeases;

  FullDiskScene(Stage stage) {
    this.stage = stage;
    this.heldLeases = new HeldLeases(stage);
  }

  void play() {
    stage.scene("full-disk", "A node's disk fills up");
    List<String> nodes = stage.leaderLast();
    String full = nodes.get(nodes.size() - 1);
    List<String> others = nodes.subList(0, nodes.size() - 1);
    Path store = stage.cluster().plan(full).store();
    moveToSmallDisk(full, store);
    try {
      others.forEach(heldLeases::acquire);
      play(full, others, store);
    } finally {
      stage.cluster().kill(full);
      run("umount", "-l", store.toString());
    }
  }

  private void play(String full, List<String> others, Path store) {
    try (Load load = Load.on(stage)) {
      long start = System.nanoTime();
      Path ballast = store.resolve("ballast");
      fill(ballast);
      stage.say("The disk of %s is full. All nodes are under load.".formatted(full));
      String failure = awaitStopped(full);
      stage.check(
          failure.contains("full"),
          full + " reports the full disk and stops serving",
          "after " + Figures.of(Stage.since(start)));
      stage.say("Status: " + failure);
      heldLeases.checkHeld(others);

      stage.cluster().kill(full);
      delete(ballast);
      long again = System.nanoTime();
      stage.cluster().restart(full);
      var restarted = NodeClient.await(stage.node(full).status());
      stage.check(
          restarted.failure() == null && restarted.waitsFor() == null,
          "After freeing space and a restart, %s is serving again".formatted(full),
          "after " + Figures.of(Stage.since(again)));
      heldLeases.checkHeld(others);
      load.checkServed();
    }
    heldLeases.acquire(full);
    stage.checkSameTables(stage.cluster().ids());
  }

  /** Restarts the node with its data on a small tmpfs. */
  private void moveToSmallDisk(String node, Path store) {
    stage.cluster().process(node).terminate();
    var _ = stage.cluster().process(node).awaitExit(Stage.START_MAX);
    Path aside = store.resolveSibling("aside");
    try {
      Files.move(store, aside);
      Files.createDirectories(store);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a directory for the small disk", e);
    }
    if (run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MEGABYTES + "m", "tmpfs", store.toString())
        != 0) {
      throw new SceneFailedException(
          "cannot mount a small disk: this drill has to run as root on Linux");
    }
    run("cp", "-a", aside + "/.", store.toString());
    stage.cluster().restart(node);
    stage.say("%s keeps its data on a %s MB disk.".formatted(node, DISK_MEGABYTES));
  }

  private static int run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getInputStream().transferTo(OutputStream.nullOutputStream());
      return process.waitFor(10, TimeUnit.SECONDS) ? process.exitValue() : 1;
    } catch (IOException e) {
      return 1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  private static void fill(Path ballast) {
    byte[] zeros = new byte[64 << 10];
    try (OutputStream out = Files.newOutputStream(ballast)) {
      while (true) {
        out.write(zeros);
      }
    } catch (IOException e) {
      // Expected: the disk is now full.
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + file, e);
    }
  }

  /** Waits until the node's status reports a failure, and returns its description. */
  private String awaitStopped(String node) {
    return Patience.until(
        node + " reporting its full disk",
        DETECTION_TIMEOUT,
        () -> {
          try {
            return Optional.ofNullable(NodeClient.await(stage.node(node).status()).failure());
          } catch (NodeCallException e) {
            return Optional.empty();
          }
        });
  }
}
