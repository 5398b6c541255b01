package io.leasehold.harness.node;

import io.leasehold.harness.HostPort;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.folder.StoreLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * What a node is started with.
 *
 * @param cluster the cluster's name
 * @param id this node
 * @param members all members, this one among them
 * @param folder its data folder
 * @param http where its HTTP interface listens
 * @param electionTimeout how long it waits for the leader at least before it wants to lead itself;
 *     at most it is twice that
 * @param listener whether it never votes
 * @param security who may reach it
 * @param overrides applies further settings, such as the bind address, to its store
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

  /** Where a node creates its store, unless {@link StoreLocation} finds an existing one. */
  public static Path storeIn(Path folder) {
    return folder.resolve(StoreLocation.SUBDIRECTORY);
  }

  /** How its member of the store is to run. */
  public StoreConfig store() {
    StoreConfig config =
        StoreConfig.of(cluster, id, members, storeIn(folder))
            .withElectionTimeout(electionTimeout, electionTimeout.multipliedBy(2));
    return overrides.apply(security.applyTo(listener ? config.asListener() : config));
  }
}
