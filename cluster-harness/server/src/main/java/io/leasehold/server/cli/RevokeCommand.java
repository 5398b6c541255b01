package io.leasehold.server.cli;

import io.leasehold.LeaseException;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.RevokeAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description = {
      "Revoke a lease from its holder.",
      "The holder can no longer renew. The lease stays held until the holder gives it up or it"
          + " expires; the holder of a timed lease is not notified. Exits 1 if there is no such hold."
    })
final class RevokeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "The lease name.")
  private String name;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      defaultValue = "revoked by an operator",
      description = "Reason for the holder's log.")
  private String reason;

  @Option(
      names = {"--fencing-token", "--token"},
      converter = FencingToken.class,
      paramLabel = "N",
      description = "Revoke only the hold with this fencing token (default: the current hold).")
  private @Nullable Long fencingToken;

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
    try (Connection connection = target.open(spec)) {
      LeaseRow before = connection.find(name);
      if (before.holder() == null || before.fencingToken() == null) {
        throw new CommandFailedException(Quoted.text(name) + " is not held; nothing to revoke");
      }
      long token = fencingToken == null ? before.fencingToken() : fencingToken;
      RevokeAnswer response = connection.revoke(name, token, reason, unsafeNow);
      if (!response.revoked()) {
        throw new CommandFailedException(Quoted.text(name) + " is not held with token " + token);
      }
      String holder =
          token == before.fencingToken()
              ? ", from " + Quoted.line(before.holder().owner() + " on " + before.holder().node())
              : "";
      json.print(
          spec,
          List.of(response),
          _ ->
              "Revoked %s, token %s%s. %s"
                      .formatted(Quoted.text(name), token, holder, outcome(connection, token))
                  + "\n");
      return 0;
    }
  }

  /** Reads the lease again, because only that shows whether and for how long it stays held. */
  private String outcome(Connection connection, long token) {
    if (unsafeNow) {
      return "The lease is free immediately. The former holder may consider it valid until its"
          + " deadline; until then only the fencing token protects the resource.";
    }
    String expiry = "";
    try {
      LeaseRow after = connection.find(name);
      if (!Objects.equals(after.fencingToken(), token) || after.remainingMillis() == null) {
        return "That hold has ended.";
      }
      expiry = " in " + DurationFormat.roundedUp(Duration.ofMillis(after.remainingMillis()));
    } catch (LeaseException | NodeCallException _) {
      // The revocation has succeeded, so report it without the time until expiry.
    }
    return "It stays held until its holder gives it up, or until it expires"
        + expiry
        + ". The holder of a timed lease, such as a ShedLock lock, is not notified. If the holder"
        + " has stopped, --unsafe-now frees the lease immediately.";
  }

  /**
   * Parses a fencing token. An error omits the value, which may be a bearer token given by mistake.
   */
  static final class FencingToken implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return Long.valueOf(text);
      } catch (NumberFormatException _) {
        throw new TypeConversionException(
            "a fencing token is a number, as `leases` shows it; pass a bearer token with --token-file");
      }
    }
  }
}
