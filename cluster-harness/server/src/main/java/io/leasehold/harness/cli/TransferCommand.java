package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeCallException;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.TransferAnswer;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Has another member lead. */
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

  @Mixin private NodeAddress node;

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
    NodeClient client = node.client();
    List<String> failures = new ArrayList<>();
    for (String heir : to == null ? others(NodeClient.await(client.status())) : List.of(to)) {
      String failure = failureOf(client, heir);
      if (failure == null) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(
            json.isWanted()
                ? Wire.text(new TransferAnswer(true, heir))
                : heir + " is now the leader.");
        out.flush();
        return 0;
      }
      failures.add(failure);
    }
    throw new CommandFailedException(String.join("; ", failures));
  }

  private static List<String> others(StatusView status) {
    if (status.leader() == null) {
      throw new CommandFailedException(
          status.node() + " has no leader; check that a majority of the members is running");
    }
    List<String> others =
        status.members().stream()
            .map(StatusView.MemberView::id)
            .filter(id -> !id.equals(status.leader()))
            .toList();
    if (others.isEmpty()) {
      throw new CommandFailedException(
          status.leader() + " is the only member; add another before transferring leadership");
    }
    return others;
  }

  private @Nullable String failureOf(NodeClient client, String heir) {
    try {
      TransferAnswer answer = NodeClient.await(client.transfer(heir));
      return answer.transferred()
          ? null
          : heir
              + " did not become leader in time; "
              + (answer.leader() == null ? "no node" : answer.leader())
              + " is the leader";
    } catch (NodeCallException e) {
      if (to != null || e.status() != 503) {
        throw e;
      }
      return e.getMessage();
    }
  }
}
