package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.SessionClient;
import io.leasehold.store.core.Command;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Releases grants in the store and tracks the unconfirmed releases. Confined to the strand. */
final class Releaser {

  private final Set<Long> releasing = new HashSet<>();
  private final SessionClient session;
  private long deferredToken;

  Releaser(SessionClient session) {
    this.session = session;
  }

  /** Releases the grant with this token, retrying until the store responds or the session ends. */
  void release(String name, long token, Consumer<CommandResult> onResult) {
    releasing.add(token);
    session.sendAwaited(
        new Command.Release(name, token),
        token == deferredToken,
        answer -> {
          releasing.remove(token);
          onResult.accept(answer);
        });
  }

  /** Lets this grant's release wait briefly for another command. Only the latest call counts. */
  void defer(long token) {
    deferredToken = token;
  }

  /** Whether the grant is being released and so must not be accepted. */
  boolean isReleasing(long token) {
    return releasing.contains(token);
  }

  /** Releases an unwanted or lost grant, unless its release is already pending. */
  void releaseInBackground(String name, long token) {
    if (releasing.add(token)) {
      session.send(new Command.Release(name, token), _ -> releasing.remove(token));
    }
  }

  /** Makes {@link #releaseInBackground} skip a grant that must expire instead. */
  void leaveToExpire(long token) {
    releasing.add(token);
  }
}
