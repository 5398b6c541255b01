package io.leasehold.server.cli;

import io.leasehold.LeaseException;
import io.leasehold.server.wire.StatusView;
import io.leasehold.server.wire.TransferAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "transfer",
    mixinStandardHelpOptions = true,
    description = {
      "Transfer leadership to another member.",
      "Requests are delayed briefly and no lease is lost. Exits 1 if the member"
          + " does not become leader."
    })
final class TransferCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @Option(
      names = "--to",
      paramLabel = "ID",
      description = "The new leader (default: the first other eligible member).")
  private @Nullable String to;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  TransferCommand() {}

  @Override
  public Integer call() {
    try (Connection connection = target.open(spec)) {
      List<String> failures = new ArrayList<>();
      for (String candidate : to == null ? candidates(connection.members().view()) : List.of(to)) {
        Optional<String> failure = transfer(connection, candidate);
        if (failure.isEmpty()) {
          json.print(
              spec,
              List.of(new TransferAnswer(true, candidate)),
              _ -> candidate + " is now the leader.\n");
          return 0;
        }
        failures.add(failure.get());
      }
      throw new CommandFailedException(String.join("; ", failures));
    }
  }

  private static List<String> candidates(StatusView status) {
    if (status.leader() == null) {
      throw new CommandFailedException(
          status.node() + " has no leader; check that a majority of the members is running");
    }
    List<String> voters =
        status.members().stream()
            .filter(member -> !member.listener())
            .map(StatusView.MemberView::id)
            .filter(id -> !id.equals(status.leader()))
            .toList();
    if (voters.isEmpty()) {
      throw new CommandFailedException(
          "%s is the only %s; add another before transferring leadership"
              .formatted(status.leader(), status.members().size() == 1 ? "member" : "voter"));
    }
    return voters;
  }

  /** Returns why the candidate did not become leader; empty if it did. */
  private static Optional<String> transfer(Connection connection, String candidate) {
    try {
      TransferAnswer response = connection.transfer(candidate);
      return response.transferred()
          ? Optional.empty()
          : Optional.of(
              "%s did not become leader in time; %s is the leader"
                  .formatted(candidate, Objects.requireNonNullElse(response.leader(), "no node")));
    } catch (LeaseException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
