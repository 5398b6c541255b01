package io.leasehold.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A directory tree that a test copies, searches or compares. */
public record FileTree(Path root) {

  public FileTree copyTo(Path target) throws IOException {
    for (Path path : paths()) {
      Files.copy(path, target.resolve(root.relativize(path)));
    }
    return new FileTree(target);
  }

  /** Like {@link #copyTo}, but files that are hard links to each other remain so in the copy. */
  public void copyWithHardLinksTo(Path target) throws IOException {
    Map<Object, Path> copies = new HashMap<>();
    for (Path path : paths()) {
      Path copy = target.resolve(root.relativize(path));
      Object inode = Files.getAttribute(path, "fileKey");
      Path earlier = inode == null ? null : copies.putIfAbsent(inode, copy);
      if (earlier == null) {
        Files.copy(path, copy);
      } else {
        Files.createLink(copy, earlier);
      }
    }
  }

  /** Returns the last path, in sorted order, whose file name matches. */
  public Path find(String regex) throws IOException {
    return findAll(regex).getLast();
  }

  /** Returns the paths whose file names match, in sorted order. */
  public List<Path> findAll(String regex) throws IOException {
    return paths().stream().filter(path -> path.getFileName().toString().matches(regex)).toList();
  }

  /** Returns a hash of each file's contents; empty if the root does not exist. */
  public Map<Path, Integer> hashes() throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    if (Files.exists(root)) {
      for (Path file : paths().stream().filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private List<Path> paths() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.sorted().toList();
    }
  }
}
