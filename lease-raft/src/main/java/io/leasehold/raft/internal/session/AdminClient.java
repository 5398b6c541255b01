package io.leasehold.raft.internal.session;

import io.leasehold.LeaseException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Command;
import java.util.concurrent.CompletableFuture;

/** Sends the requests that belong to no lease handle: reads and revocations. Thread-safe. */
public final class AdminClient {

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final Transport transport;
  private final ClientSettings config;

  public AdminClient(
      ClientRuntime runtime, SessionClient session, Transport transport, ClientSettings config) {
    this.runtime = runtime;
    this.session = session;
    this.transport = transport;
    this.config = config;
  }

  /**
   * Sends a command with the request timeout.
   *
   * @param what names the request in error messages
   * @param hasEffect whether the command changes state, which makes a timeout indeterminate
   * @return completes on the strand; fails with a {@link LeaseException}
   */
  public CompletableFuture<CommandResult.Applied> request(
      Command command, String what, boolean hasEffect) {
    AdminRequest request = new AdminRequest(runtime, session, config, command, what, hasEffect);
    runtime.run(request::sendRequest);
    return request.result();
  }

  /**
   * Returns a linearizable view: commits a no-op, then reads at its log index. Ratis' own
   * linearizable reads have returned stale data on a newly partitioned leader.
   */
  public CompletableFuture<Transport.View> read(String what) {
    return request(PendingCommand.BARRIER, what, false)
        .thenCompose(applied -> transport.readAt(applied.index()));
  }
}
