package io.leasehold.harness.process;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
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
    FileStore disk = Files.getFileStore(path);
    try (OutputStream out = Files.newOutputStream(path.resolve("ballast"))) {
      byte[] kilobyte = new byte[1 << 10];
      while (disk.getUsableSpace() / kilobyte.length > freeKilobytes) {
        out.write(kilobyte);
      }
    } catch (IOException e) {
      // A running node can take the last page first.
      if (freeKilobytes > 0 || disk.getUsableSpace() > 0) {
        throw e;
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
