package io.leasehold.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the files that an earlier release wrote. */
public final class ZipFixtures {

  private ZipFixtures() {}

  /** Unpacks a resource in the package of {@code owner} into a directory. */
  public static void unpack(Class<?> owner, String name, Path directory) throws IOException {
    try (var zip =
        new ZipInputStream(Objects.requireNonNull(owner.getResourceAsStream(name), name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(target.getParent());
          Files.copy(zip, target);
        }
      }
    }
  }
}
