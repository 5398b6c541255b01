package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.Network.Undo;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A node's storage: a small dedicated file system, so that disk-full and power-loss faults affect
 * no other node. Falls back to a plain directory if mounting fails.
 *
 * <p>Power loss is simulated by remounting a copy of the disk image, which lacks writes that were
 * only cached. The journal's commit interval is so long that it rarely commits without an fsync.
 * Confined to the run's thread.
 */
final class NodeDisk implements AutoCloseable {

  private static final int MEGABYTES = 160;

  private final Path folder;
  private final Path images;
  private final boolean mounted;
  private final String unavailableReason;
  private int image;
  private boolean filled;

  private NodeDisk(Path folder, Path images, boolean mounted, String unavailableReason) {
    this.folder = folder;
    this.images = images;
    this.mounted = mounted;
    this.unavailableReason = unavailableReason;
  }

  static NodeDisk folder(Path folder) throws IOException {
    Files.createDirectories(folder);
    return new NodeDisk(folder, folder, false, "plain data directories");
  }

  /**
   * Mounts a dedicated file system, or falls back to a plain directory.
   *
   * @param images the directory for the disk image
   */
  static NodeDisk mount(Path folder, Path images) throws IOException {
    Files.createDirectories(folder);
    NodeDisk disk = new NodeDisk(folder, images, true, "");
    try {
      Shell.run("truncate", "--size=" + MEGABYTES + "M", disk.image().toString());
      Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", disk.image().toString());
      disk.mountImage();
      return disk;
    } catch (IOException e) {
      return new NodeDisk(
          folder, images, false, "per-node file systems unavailable (" + e.getMessage() + ")");
    }
  }

  private Path image() {
    return images.resolve(folder.getFileName() + "-" + image + ".img");
  }

  private void mountImage() throws IOException {
    Shell.run("mount", "-o", "loop,commit=300,noatime", image().toString(), folder.toString());
  }

  Path state() {
    return folder.resolve("state");
  }

  /** Describes this disk, for the report. */
  String means() {
    return mounted ? "a small ext4 file system per node" : unavailableReason;
  }

  /** Fills the disk and returns an action that frees the space. */
  Undo fill() throws IOException, FaultNotPossibleException {
    requireMounted();
    filled = true;
    writeBallast();
    return () -> {
      filled = false;
      Files.deleteIfExists(ballast());
    };
  }

  private Path ballast() {
    return folder.resolve("ballast");
  }

  private void writeBallast() {
    byte[] zeros = new byte[64 << 10];
    try (OutputStream out = Files.newOutputStream(ballast())) {
      while (true) {
        out.write(zeros);
      }
    } catch (IOException _) {
      // Expected: the disk is full.
    }
  }

  void requireMounted() throws FaultNotPossibleException {
    if (!mounted) {
      throw new FaultNotPossibleException(unavailableReason);
    }
  }

  /** Copies the disk image. The node must be frozen. */
  void copy() throws IOException {
    Path from = image();
    image++;
    Shell.run("cp", "--sparse=always", from.toString(), image().toString());
  }

  /** Mounts the copy in place of the original, which discards unsynced writes. */
  void mountCopy() throws IOException {
    Shell.run("umount", "-l", folder.toString());
    Files.delete(images.resolve(folder.getFileName() + "-" + (image - 1) + ".img"));
    mountImage();
    if (filled) {
      writeBallast();
    } else {
      Files.deleteIfExists(ballast());
    }
  }

  @Override
  public void close() {
    if (mounted) {
      Shell.attempt("umount", "-l", folder.toString());
    }
  }
}
