package io.leasehold.server.cli;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.StoreLocation;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Identifies the member of a new cluster whose data directory a command creates. */
final class NewMemberOptions {

  @Option(
      names = "--id",
      required = true,
      paramLabel = "ID",
      description = "The node's ID, one of --members.")
  private String id;

  @Option(
      names = "--members",
      required = true,
      paramLabel = "N1=HOST:PORT,...",
      description = "All members of the new cluster, the same list on every node.")
  private CommandText.Members members;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "The new node's data directory, which must not contain a store yet.")
  private Path dir;

  @Option(
      names = "--cluster",
      required = true,
      paramLabel = "NAME",
      description = "The new cluster's name, which must differ from the old one.")
  private String cluster;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  NewMemberOptions() {}

  /** Returns a reminder to update the cluster name in the clients' settings and in certificates. */
  String clientAdvice() {
    return "Remote clients need the new cluster name, %s. With TLS, members and clients whose certificates name the old cluster need new ones, such as URI:leasehold-client:%s/ID."
        .formatted(cluster, cluster);
  }

  StoreConfig store(CommandSpec spec) {
    if (members.list().stream().noneMatch(member -> member.id().equals(id))) {
      throw new ParameterException(
          spec.commandLine(), "--id " + id + " is not among the --members");
    }
    PrintWriter err = spec.commandLine().getErr();
    DirOption.warningIfEmpty(dir)
        .ifPresent(warning -> err.printf("warning: %s%n", warning).flush());
    DirOption.requireNotOfUp(spec, dir);
    try {
      return StoreConfig.of(cluster, id, members.list(), StoreLocation.storeIn(dir));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
