package io.leasehold.server.cli;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.StoreLocation;
import io.leasehold.store.member.storage.backup.HolderWait;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description =
          "How long from now the new cluster grants nothing, because old holders may still be working."
              + " Give the longest TTL that your applications use, or 0 if all holders have exited."
              + " Default: the longest TTL in the data.")
  private @Nullable Duration wait;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  NewMemberOptions() {}

  /** Returns the wait for old holders; empty for the default. */
  Optional<Duration> holderWait() {
    return Optional.ofNullable(wait);
  }

  /** Says how long the new cluster waits, given the longest TTL in its data. */
  String waitAdvice(Duration longestTtl) {
    Duration chosen = holderWait().orElse(longestTtl);
    String effect =
        chosen.isZero()
            ? "The new cluster does not wait for old holders"
            : "The new cluster grants nothing for %s from now, even if you start it earlier"
                .formatted(DurationFormat.roundedUp(chosen));
    return wait != null
        ? effect + "."
        : effect
            + ". If an application uses a longer TTL than the data shows, start the cluster only after that time, or repeat this command with --wait and an empty --dir.";
  }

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
      holderWait().ifPresent(HolderWait::requireValid);
      return StoreConfig.of(cluster, id, members.list(), StoreLocation.storeIn(dir));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
