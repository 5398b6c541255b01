package io.leasehold.store.member.port.clients;

import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.port.admission.PermittedNames;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.SessionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides which of a client's commands reach the log. Immutable.
 *
 * <p>A command beyond the client's rights or limits is replaced by one that the state machine
 * always refuses. The rest of the batch still renews the session, and a retry through a member that
 * would decide differently gets the stored reply.
 */
record CommandPolicy(SessionRange sessions, Rights rights, String name, int leasesMax) {

  PermittedNames names() {
    return rights.names();
  }

  String node() {
    return ClientProtocol.node(rights.identity(), name);
  }

  /** Returns the reason for rejecting a batch that no correct client sends. */
  Optional<String> faultIn(Batch batch) {
    if (batch.origin().filter(origin -> sessions.contains(origin.session())).isEmpty()) {
      return Optional.of("a client may use only its own sessions");
    }
    int reconciles = 0;
    for (Command command : batch.commands()) {
      if (CommandKind.of(command).sender() == CommandKind.Sender.LEADER) {
        return Optional.of("a client may not send " + command.getClass().getSimpleName());
      }
      if (command instanceof Command.Reconcile && ++reconciles > 1) {
        return Optional.of("a batch may contain only one Reconcile");
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the batch to propose, with at most {@code claimsLeft} acquires.
   *
   * @param mayOpen if false, a new session gets a TTL of zero, which the state machine refuses
   * @param mayAddCheckpoints if false, a save can only replace a checkpoint
   */
  Batch restrict(Batch batch, int claimsLeft, boolean mayOpen, boolean mayAddCheckpoints) {
    List<Command> commands = new ArrayList<>(batch.commands().size());
    int acquires = 0;
    for (Command command : batch.commands()) {
      if (obstacle(command).isPresent()) {
        commands.add(Placeholders.DENIED);
      } else if (command instanceof Command.Acquire acquire) {
        commands.add(++acquires <= claimsLeft ? scoped(acquire) : Placeholders.DENIED);
      } else if (command instanceof Command.OpenSession open) {
        commands.add(new Command.OpenSession(node(), mayOpen ? open.ttlNanos() : 0));
      } else if (command instanceof Command.SaveCheckpoint save && !mayAddCheckpoints) {
        commands.add(new Command.SaveCheckpoint(save.name(), save.token(), save.text(), true));
      } else {
        commands.add(command);
      }
    }
    return new Batch(batch.origin(), commands);
  }

  /**
   * Restricts a reclaim to holders with this client's identity. Otherwise it could take the lease
   * of any holder whose owner name is known.
   */
  private Command scoped(Command.Acquire acquire) {
    return acquire.reclaim()
        ? acquire.withReclaim(true, ClientProtocol.node(rights.identity(), ""))
        : acquire;
  }

  /**
   * Replaces each {@link Placeholders#DENIED_REPLY} with the actual reason for the denial, and
   * passes that reason to {@code rejected}.
   *
   * @param identityLimit the reason, if acquires exceeded a limit of the identity instead of the
   *     client
   */
  BatchReply explain(
      Batch requested,
      BatchReply reply,
      boolean isRetry,
      Optional<String> identityLimit,
      Consumer<String> rejected) {
    if (!reply.replies().contains(Placeholders.DENIED_REPLY)) {
      return reply;
    }
    // A retry may omit its commands, in which case the denied command is unknown.
    boolean hasCommands = reply.replies().size() == requested.commands().size();
    List<Reply> replies = new ArrayList<>(reply.replies());
    for (int i = 0; i < replies.size(); i++) {
      if (replies.get(i).equals(Placeholders.DENIED_REPLY)) {
        String reason =
            hasCommands
                ? reason(requested.commands().get(i), isRetry, identityLimit)
                : unknownReason();
        replies.set(i, new Reply.Refused(reason));
        rejected.accept(reason);
      }
    }
    return new BatchReply(
        reply.status(), reply.index(), reply.news(), reply.newsLost(), replies, reply.heldDigest());
  }

  private String reason(Command command, boolean isRetry, Optional<String> identityLimit) {
    return obstacle(command)
        .or(() -> identityLimit.filter(_ -> command instanceof Command.Acquire))
        .orElseGet(
            () -> isRetry || !(command instanceof Command.Acquire) ? unknownReason() : overLimit());
  }

  /** Returns why a command must not reach the log, whatever the client's limits. */
  private Optional<String> obstacle(Command command) {
    return missingRight(command)
        .or(() -> AuditLog.isAudited(command) ? AuditLog.rejection() : Optional.empty());
  }

  /**
   * Returns the denial if the client lacks the right to a command. Those that only end a claim of
   * the session need none.
   */
  private Optional<String> missingRight(Command command) {
    boolean isOperators =
        CommandKind.of(command).sender() == CommandKind.Sender.REVOKER
            || (command instanceof Command.SaveCheckpoint save
                && JobRequest.isChange(save.name(), save.text()));
    if (isOperators && !rights.mayRevoke()) {
      return Optional.of(
          Placeholders.denial(
              node(),
              switch (command) {
                case Command.Revoke _ -> "revoke";
                case Command.SaveCheckpoint _ -> "change a job";
                default -> "delete another holder's checkpoint";
              },
              "add its identity, or * without TLS, to the members' client-revokers or client-admins"));
    }
    return switch (command) {
      case Command.Acquire acquire -> missingName("acquire lease", acquire.name());
      case Command.Revoke revoke -> missingName("revoke lease", revoke.name());
      case Command.SaveCheckpoint save -> missingName("save the checkpoint of lease", save.name());
      case Command.DeleteCheckpoint delete ->
          missingName("delete the checkpoint of lease", delete.name());
      case Command.DiscardCheckpoint discard ->
          missingName("delete the checkpoint of lease", discard.name());
      default -> Optional.empty();
    };
  }

  private Optional<String> missingName(String action, String lease) {
    return names().contains(lease)
        ? Optional.empty()
        : Optional.of(denial(action + " " + Quoted.text(lease)));
  }

  /** Returns the message for an action outside the client's prefixes. */
  String denial(String action) {
    return Placeholders.denial(node(), action, names().remedy());
  }

  /**
   * Lists the possible reasons for a denial. A stored reply gives none, and may come from a member
   * with other settings.
   */
  private String unknownReason() {
    return overLimit()
        + "; or an earlier attempt lacked a right in client-prefixes or client-revokers, exceeded client-quotas, or found the store nearly full or the audit log blocked";
  }

  private String overLimit() {
    return "client %s holds or waits for its limit of %s leases; release some, or raise the members' client-max-leases"
        .formatted(node(), leasesMax);
  }
}
