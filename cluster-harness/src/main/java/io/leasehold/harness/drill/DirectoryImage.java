package io.leasehold.harness.drill;

import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The contents of a small directory tree at one moment. */
record DirectoryImage(Path root, Set<Path> directories, Map<Path, Content> files) {

  record Content(ByteBuffer bytes, FileTime modified) {}

  /** Reads the tree until two passes agree, because its owner may still be writing. */
  static DirectoryImage of(Path root) {
    return new Retry(() -> {})
        .get(
            root + " stops changing",
            () -> {
              DirectoryImage first = read(root);
              Retry.expect(first.equals(read(root)), "a change");
              return first;
            });
  }

  private static DirectoryImage read(Path root) {
    Set<Path> directories = new HashSet<>();
    Map<Path, Content> files = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        if (Files.isDirectory(path)) {
          directories.add(path);
        } else {
          files.put(
              path,
              new Content(
                  ByteBuffer.wrap(Files.readAllBytes(path)), Files.getLastModifiedTime(path)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new DirectoryImage(root, directories, files);
  }

  /** Replaces the tree with this image. */
  void restore() throws IOException {
    WorkFolder.remove(root);
    for (Path directory : directories) {
      Files.createDirectories(directory);
    }
    for (Map.Entry<Path, Content> file : files.entrySet()) {
      try (var channel =
          Files.newByteChannel(
              file.getKey(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        channel.write(file.getValue().bytes().duplicate());
      }
      Files.setLastModifiedTime(file.getKey(), file.getValue().modified());
    }
  }
}
