package io.leasehold.servers;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds installed programs on the PATH and in Debian's directories for servers. */
public final class Programs {

  private Programs() {}

  public static Optional<Path> find(String name) {
    Stream<String> path =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1));
    Stream<String> postgres =
        Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
            .flatMap(Stream::of)
            .sorted()
            .map(version -> version + "/bin");
    return Stream.concat(path, Stream.concat(Stream.of("/usr/sbin"), postgres))
        .map(directory -> Path.of(directory, name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  public static boolean areInstalled(String... names) {
    return Stream.of(names).allMatch(name -> find(name).isPresent());
  }

  public static String path(String name) {
    return find(name)
        .orElseThrow(() -> new IllegalStateException(name + " is not installed"))
        .toString();
  }
}
