package io.leasehold.store.replica;

import io.leasehold.concurrent.Futures;
import io.leasehold.store.ProposeException;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Placeholders;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps an acquire that needs entry format 2 from blocking its session in a cluster with older
 * members.
 *
 * <p>If the leader rejects the format, the batch is proposed again with a no-op in place of each
 * such acquire. Both copies have the same sequence number, so at most one is applied, even if an
 * earlier attempt is still outstanding. The reply shows which: only the no-op yields {@code
 * NotHeld}.
 */
final class ValueFallback {

  private ValueFallback() {}

  static CompletionStage<BatchReply> propose(
      Batch batch, Function<Batch, CompletionStage<BatchReply>> attempt) {
    CompletionStage<BatchReply> reply = attempt.apply(batch);
    for (Command command : batch.commands()) {
      if (needsFormat2(command)) {
        return reply.exceptionallyCompose(
            failure ->
                isFormatRejection(failure)
                    ? attempt.apply(inFormat1(batch))
                    : CompletableFuture.failedFuture(failure));
      }
    }
    return reply;
  }

  /**
   * Whether a command is an acquire that needs format 2. Only an acquire can be reported as
   * unsupported individually; other commands fail with their whole batch.
   */
  private static boolean needsFormat2(Command command) {
    CommandKind<?> kind = CommandKind.of(command);
    return kind.usage() == CommandKind.Usage.ADDS_CLAIM && kind.format(command) > 1;
  }

  private static boolean isFormatRejection(Throwable failure) {
    return Futures.unwrap(failure) instanceof ProposeException rejection
        && rejection.certainlyNotApplied()
        && Placeholders.isFormatRejection(String.valueOf(rejection.getMessage()));
  }

  private static Batch inFormat1(Batch batch) {
    return new Batch(
        batch.origin(),
        batch.commands().stream()
            .map(each -> needsFormat2(each) ? Placeholders.UNSUPPORTED : each)
            .toList());
  }
}
