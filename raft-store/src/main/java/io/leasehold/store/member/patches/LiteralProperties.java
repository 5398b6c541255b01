package io.leasehold.store.member.patches;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.RaftProperties;

/**
 * Ratis properties that return paths exactly as they were set. The superclass splits a path at
 * commas and replaces <code>${name}</code> with a system property or environment variable.
 */
public final class LiteralProperties extends RaftProperties {

  private final Map<String, List<File>> files = new ConcurrentHashMap<>();

  @Override
  public void setFiles(String name, List<File> value) {
    files.put(name, List.copyOf(value));
  }

  @Override
  public List<File> getFiles(String name, List<File> defaultValue) {
    return files.getOrDefault(name, defaultValue);
  }
}
