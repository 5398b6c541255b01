package io.leasehold.bench.clients;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Measures the time from the launch of a JVM with default options to its first lease. */
final class FirstLease {

  private FirstLease() {}

  /** Returns the seconds that each launch took. */
  static Spread measure(String seeds, String classPath, int rounds, Path folder)
      throws IOException {
    Path errors = folder.resolve("client.err");
    ProcessBuilder launcher =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                classPath + File.pathSeparator + extractMain(folder),
                FirstLeaseMain.class.getName(),
                MemberMain.CLUSTER,
                seeds)
            .redirectError(errors.toFile());
    Spread seconds = new Spread();
    for (int round = 0; round < rounds; round++) {
      long start = System.nanoTime();
      Process client = launcher.start();
      try (BufferedReader out = client.inputReader(StandardCharsets.UTF_8)) {
        if (out.lines().noneMatch(FirstLeaseMain.ACQUIRED::equals)) {
          throw new IllegalStateException(
              "The new client got no lease: " + Files.readString(errors));
        }
        seconds.add((System.nanoTime() - start) / 1e9);
      }
      client.onExit().join();
    }
    return seconds;
  }

  private static Path extractMain(Path folder) throws IOException {
    String name = FirstLeaseMain.class.getName().replace('.', '/') + ".class";
    Path root = folder.resolve("classes");
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    try (InputStream in = FirstLease.class.getResourceAsStream("/" + name)) {
      Files.copy(Objects.requireNonNull(in), file);
    }
    return root;
  }
}
