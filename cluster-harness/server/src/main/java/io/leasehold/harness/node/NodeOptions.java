package io.leasehold.harness.node;

import io.leasehold.harness.HostPort;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.directory.StoreLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The basic settings of a node.
 *
 * @param cluster the cluster's name
 * @param id this node's id
 * @param members all members, including this node
 * @param folder the data directory
 * @param http the address of the HTTP API
 * @param electionTimeout the minimum election timeout; the maximum is twice this
 * @param listener whether this node is a non-voting member
 * @param security TLS and access control
 * @param overrides applies further settings, such as the bind address, to the store
 */
public record NodeOptions(
    String cluster,
    String id,
    List<Member> members,
    Path folder,
    HostPort http,
    Duration electionTimeout,
    boolean listener,
    NodeSecurity security,
    UnaryOperator<StoreConfig> overrides) {

  public NodeOptions {
    members = List.copyOf(members);
  }

  /** Options with the defaults for all further settings. */
  public NodeOptions(
      String cluster,
      String id,
      List<Member> members,
      Path folder,
      HostPort http,
      Duration electionTimeout,
      boolean listener,
      NodeSecurity security) {
    this(
        cluster,
        id,
        members,
        folder,
        http,
        electionTimeout,
        listener,
        security,
        UnaryOperator.identity());
  }

  /**
   * Returns the directory in which a node creates its store, unless {@link StoreLocation} finds an
   * existing one.
   */
  public static Path storeIn(Path folder) {
    return folder.resolve(StoreLocation.SUBDIRECTORY);
  }

  /** Returns the configuration of this node's replica. */
  public StoreConfig store() {
    StoreConfig config =
        StoreConfig.of(cluster, id, members, storeIn(folder))
            .withElectionTimeout(electionTimeout, electionTimeout.multipliedBy(2));
    return overrides.apply(security.applyTo(listener ? config.asListener() : config));
  }

  NodeSettings settings() {
    StoreConfig store = store();
    RaftLeasesConfig config =
        RaftLeasesConfig.of(store.cluster(), store.nodeId(), store.members(), store.folder());
    return NodeSettings.member(
        MemberConfig.from(config.withStore(store)), http, security.httpToken());
  }
}
