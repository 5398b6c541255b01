package io.leasehold.harness.process;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A tmpfs that a test can fill. Without root, the test is skipped. */
record SmallDisk(Path path) implements AutoCloseable {

  static SmallDisk mount(Path path) throws IOException {
    Files.createDirectory(path);
    assumeThat(Program.of("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", path).run().exitCode())
        .as("mounting a small file system requires root")
        .isZero();
    return new SmallDisk(path);
  }

  void fill(int freeKilobytes) throws IOException {
    long free = Files.getFileStore(path).getUsableSpace();
    try (OutputStream out = Files.newOutputStream(path.resolve("ballast"))) {
      byte[] kilobyte = new byte[1 << 10];
      for (long left = free / kilobyte.length - freeKilobytes; left > 0; left--) {
        out.write(kilobyte);
      }
    }
  }

  void free() throws IOException {
    Files.delete(path.resolve("ballast"));
  }

  @Override
  public void close() throws IOException {
    Program.of("umount", "-l", path).output();
  }
}
