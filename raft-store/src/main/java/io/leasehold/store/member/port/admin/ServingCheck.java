package io.leasehold.store.member.port.admin;

import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.member.peers.Delay;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Waits until an added member has committed and applied a request of its own. Thread-safe. */
public final class ServingCheck {

  static final Duration LIMIT = Duration.ofSeconds(30);

  private static final AdminRequest REPORT =
      AdminRequest.newBuilder().setReport(AdminRequest.Empty.getDefaultInstance()).build();

  private final Administration.Peers peers;
  private final Ticker ticker;
  private final Delay pause;

  public ServingCheck(Administration.Peers peers, Ticker ticker, Timer timer) {
    this.peers = peers;
    this.ticker = ticker;
    this.pause = new Delay(timer, Duration.ofMillis(200));
  }

  /** Fails with a {@link ProposeException} that has the member's own explanation. */
  public CompletableFuture<Void> await(Member member) {
    return await(member, ticker.nanos() + LIMIT.toNanos());
  }

  private CompletableFuture<Void> await(Member member, long untilNanos) {
    return peers
        .call(member, REPORT, AdminProtocol.REPORT_TIMEOUT)
        .thenApply(ServingCheck::problem)
        .thenCompose(problem -> {
          if (problem.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          if (ticker.nanos() - untilNanos < 0) {
            return pause.then(() -> await(member, untilNanos));
          }
          throw failure(member.id(), LIMIT, problem.get());
        });
  }

  static ProposeException failure(String member, Duration waited, String problem) {
    return new ProposeException(
        "%s is a member, but does not serve after %s (%s): fix the cause and repeat the addition, or remove the member"
            .formatted(member, DurationText.of(waited), Quoted.line(problem)),
        false,
        null);
  }

  private static Optional<String> problem(AdminResponse response) {
    if (response.hasFailure()) {
      return Optional.of(response.getFailure().getMessage());
    }
    return response.getReport().hasNoQuorum()
        ? Optional.of(response.getReport().getNoQuorum())
        : Optional.empty();
  }
}
