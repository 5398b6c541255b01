package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.LeaseRow;
import io.leasehold.harness.wire.RevokeAnswer;
import io.leasehold.harness.wire.Wire;
import io.leasehold.text.Quoted;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes a lease away from its holder. */
@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description = {
      "Revoke a lease from its holder.",
      "The holder is notified and can no longer renew. The lease becomes free when"
          + " the holder's node confirms or the TTL expires. Exits 1 if there is no such hold."
    })
final class RevokeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "The lease name.")
  private String name;

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      defaultValue = "revoked by an operator",
      description = "Reason for the holder's log.")
  private String reason;

  @Option(
      names = "--token",
      paramLabel = "N",
      description = "Revoke only the hold with this fencing token (default: the current hold).")
  private @Nullable Long token;

  @Option(
      names = "--unsafe-now",
      description = {
        "Free the lease immediately. The holder may consider it valid for the rest"
            + " of its TTL, so two holders are possible and only the fencing token tells"
            + " them apart."
      })
  private boolean unsafeNow;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  RevokeCommand() {}

  @Override
  public Integer call() {
    NodeClient client = node.client();
    LeaseRow before = NodeClient.await(client.find(name));
    if (before.holder() == null || before.fencingToken() == null) {
      throw new CommandFailedException(Quoted.text(name) + " is not held; nothing to revoke");
    }
    long meant = token == null ? before.fencingToken() : token;
    RevokeAnswer answer = NodeClient.await(client.revoke(name, meant, reason, unsafeNow));
    if (!answer.revoked()) {
      throw new CommandFailedException(Quoted.text(name) + " is not held with token " + meant);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json.isWanted()) {
      out.println(Wire.text(answer));
      out.flush();
      return 0;
    }
    out.println(
        "Revoked "
            + Quoted.text(name)
            + ", token "
            + meant
            + (meant == before.fencingToken()
                ? ", from " + Quoted.line(before.holder().owner() + " on " + before.holder().node())
                : "")
            + "."
            + (unsafeNow
                ? " The lease is free immediately. The former holder may consider it valid"
                    + " until its deadline; until then only the fencing token protects the resource."
                : " The holder is being notified; the lease becomes free when its node"
                    + " confirms or the TTL expires."));
    out.flush();
    return 0;
  }
}
