package io.leasehold.bench.compare;

import java.nio.file.Path;
import java.util.List;

/**
 * A worker's configuration.
 *
 * @param store the {@link Store#name()}
 * @param worker the node number of an embedded member, or {@link #NODES} for its remote clients
 * @param folder the cluster's directory
 * @param ports the ports of embedded members
 * @param clientPorts their client ports; empty unless remote callers are measured
 */
public record Site(
    String store, int worker, Path folder, List<Integer> ports, List<Integer> clientPorts) {

  /** The size of every cluster. */
  public static final int NODES = 3;

  /** The address of every node. */
  public static final String HOST = "127.0.0.1";
}
