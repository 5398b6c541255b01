package io.leasehold.harness.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Names for the nodes in {@link Namespaces}, which behave like the pods of a StatefulSet: a
 * replaced pod keeps its name and gets a new address, and its old address is silent. It resolves
 * its own name immediately; the others get the old address until the lag has passed.
 *
 * <p>Each node's JVM resolves names from its own hosts file, and keeps its default address cache.
 * Thread-safe, if nothing else changes the namespaces.
 */
public final class Pods implements AutoCloseable {

  private final Namespaces namespaces;
  private final Path directory;
  private final Executor afterLag;

  /** Each node's current address. */
  private final Map<String, String> current = new HashMap<>();

  /** The address that the other nodes resolve. */
  private final Map<String, String> published = new TreeMap<>();

  /** The node whose name a pod takes for its own, if that is another node. */
  private final Map<String, String> impersonated = new HashMap<>();

  private boolean closed;

  /**
   * Publishes the nodes' current addresses.
   *
   * @param directory an existing directory for the hosts files
   * @param lag the time until other nodes resolve a new address
   */
  public Pods(Namespaces namespaces, Path directory, Duration lag) throws IOException {
    this(
        namespaces,
        directory,
        CompletableFuture.delayedExecutor(lag.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
  }

  /** {@code afterLag} must run its tasks in order. */
  Pods(Namespaces namespaces, Path directory, Executor afterLag) throws IOException {
    this.namespaces = namespaces;
    this.directory = directory.toAbsolutePath();
    this.afterLag = afterLag;
    namespaces.nodes().forEach(node -> current.put(node, namespaces.address(node)));
    published.putAll(current);
    writeHostsFiles();
  }

  /** A node's host name. */
  public static String host(String node) {
    return node + ".pods.test";
  }

  /** The command prefix that runs a JVM, or a script that starts one, as a node's pod. */
  public List<String> prefix(String node) {
    List<String> prefix = new ArrayList<>(namespaces.prefix(node));
    prefix.add("env");
    // Vert.x has its own resolver, which would ignore the hosts file.
    prefix.add(
        "JDK_JAVA_OPTIONS=-Dvertx.disableDnsResolver=true \"-Djdk.net.hosts.file=%s\""
            .formatted(hostsFile(node)));
    return prefix;
  }

  /** Moves a node to a new address. Call it between the exit of its process and the next start. */
  public synchronized void replace(String node) throws IOException {
    namespaces.changeAddress(node);
    String address = namespaces.address(node);
    current.put(node, address);
    writeHostsFiles();
    afterLag.execute(() -> publish(node, address));
  }

  /** Makes a spare pod resolve a node's name to itself. The others still resolve the real node. */
  synchronized void impersonate(String spare, String node) throws IOException {
    impersonated.put(spare, node);
    writeHostsFiles();
  }

  private synchronized void publish(String node, String address) {
    if (closed) {
      return;
    }
    published.put(node, address);
    try {
      writeHostsFiles();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void writeHostsFiles() throws IOException {
    for (Map.Entry<String, String> self : current.entrySet()) {
      Map<String, String> resolved = new TreeMap<>(published);
      resolved.put(impersonated.getOrDefault(self.getKey(), self.getKey()), self.getValue());
      StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
      resolved.forEach((node, address) -> text.append(address + " " + host(node) + "\n"));
      Path next = Files.writeString(directory.resolve("next.hosts"), text);
      Files.move(next, hostsFile(self.getKey()), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private Path hostsFile(String node) {
    return directory.resolve(node + ".hosts");
  }

  /** Stops writing the hosts files. The namespaces stay open. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
