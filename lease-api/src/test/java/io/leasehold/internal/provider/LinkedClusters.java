package io.leasehold.internal.provider;

import io.leasehold.LeaseProvider;
import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.ContractCluster.Capability;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/**
 * A pool of clusters whose nodes are clients of one server. The clusters are opened in advance and
 * reused. Each running rule takes one, so the pool size limits concurrency.
 */
public final class LinkedClusters implements AutoCloseable {

  private static final int CLUSTERS = 8;

  private final int port;
  private final Duration ttl;
  private final Set<Capability> extraCapabilities;
  private final Function<String, Client> opener;
  private final Client observer;
  private final BlockingQueue<LinkedCluster> idle = new LinkedBlockingQueue<>();

  /** A client of the server. */
  public interface Client extends AutoCloseable {

    /** Returns a new provider on this client. */
    LeaseProvider newLeases();

    /** Reads whether the server has a holder for a lease. */
    boolean isHeld(String lease);

    @Override
    void close();
  }

  /**
   * Opens the clusters.
   *
   * @param port the server's port
   * @param extraCapabilities the capabilities beyond those that the proxy provides
   * @param opener opens a client, given a URL
   */
  public static LinkedClusters open(
      int port, Duration ttl, Set<Capability> extraCapabilities, Function<String, Client> opener) {
    LinkedClusters clusters = new LinkedClusters(port, ttl, extraCapabilities, opener);
    for (int i = 0; i < CLUSTERS; i++) {
      LinkedCluster cluster = new LinkedCluster(clusters);
      cluster.warmUp();
      clusters.returnToPool(cluster);
    }
    return clusters;
  }

  private LinkedClusters(
      int port, Duration ttl, Set<Capability> extraCapabilities, Function<String, Client> opener) {
    this.port = port;
    this.ttl = ttl;
    this.extraCapabilities = Set.copyOf(extraCapabilities);
    this.opener = opener;
    this.observer = opener.apply("http://127.0.0.1:" + port);
  }

  boolean isHeld(String lease) {
    return observer.isHeld(lease);
  }

  int port() {
    return port;
  }

  Set<Capability> extraCapabilities() {
    return extraCapabilities;
  }

  Duration ttl() {
    return ttl;
  }

  Client open(String url) {
    return opener.apply(url);
  }

  /** Returns a cluster that no other rule uses; closing it returns it to the pool. */
  public ContractCluster take() {
    try {
      return idle.take();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("the test was interrupted", interrupted);
    }
  }

  void returnToPool(LinkedCluster cluster) {
    idle.add(cluster);
  }

  @Override
  public void close() {
    idle.forEach(LinkedCluster::shutDown);
    observer.close();
  }
}
