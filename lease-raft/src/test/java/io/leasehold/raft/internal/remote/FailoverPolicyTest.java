package io.leasehold.raft.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.internal.remote.FailoverPolicy.Event;
import io.leasehold.raft.internal.remote.FailoverPolicy.Failures;
import io.leasehold.raft.internal.remote.FailoverPolicy.Pause;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailoverPolicyTest {

  private static final long MILLI = 1_000_000L;

  /** Times are in milliseconds. The event has occurred {@code times} times in a row. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          state           | event     | times | budget | claim | spread | from   | to
          # Attempts in progress get a third of the budget, and longer if no deadline is at stake.
          STARTING        | PENDING   | 1     | 4800   |       | 0      | 1600   | 1600
          FAILING_OVER    | PENDING   | 1     | 4800   | 9000  | 16000  | 1600   | 1600
          NEAR_DEADLINE   | PENDING   | 1     | 600    | 600   | 16000  | 200    | 200
          SLOW            | PENDING   | 1     | 2400   | 2400  | 16000  | 800    | 800
          MOVING          | PENDING   | 1     | 4800   | 9000  | 0      | 800    | 800
          AWAITING_QUORUM | PENDING   | 1     | 600    | 600   | 0      | 2400   | 2400
          AWAITING_QUORUM | PENDING   | 1     | 600    | 600   | 4000   | 8000   | 8000
          OUTAGE          | TIMED_OUT | 1     | 4800   |       | 0      | 2400   | 2400
          OUTAGE          | TIMED_OUT | 3     | 4800   |       | 4000   | 12000  | 12000
          OUTAGE          | TIMED_OUT | 20    | 4800   |       | 4000   | 32000  | 32000
          # A failed member's clients spread out, within half of their time.
          FAILING_OVER    | LOST      | 1     | 4800   |       | 0      | 50     | 200
          FAILING_OVER    | LOST      | 1     | 4800   |       | 16000  | 1200   | 4800
          NEAR_DEADLINE   | LOST      | 1     | 2400   | 2400  | 16000  | 300    | 1200
          # The standby gets more time if handshakes would add much load.
          FAILING_OVER    | PROBING   | 1     | 4800   | 9000  | 0      | 400    | 400
          FAILING_OVER    | PROBING   | 1     | 4800   | 9000  | 16000  | 1600   | 1600
          # Rejections back off up to the time of a round.
          FAILING_OVER    | REJECTED  | 1     | 4800   | 9000  | 0      | 200    | 400
          FAILING_OVER    | REJECTED  | 99    | 4800   | 9000  | 0      | 800    | 1600
          NEAR_DEADLINE   | REJECTED  | 99    | 600    | 600   | 0      | 100    | 200
          # Only a grant or a queue position shortens the backoff from busy members.
          STARTING        | BUSY      | 3     | 2400   |       | 0      | 2000   | 4000
          OUTAGE          | BUSY      | 99    | 4800   |       | 0      | 8000   | 16000
          FAILING_OVER    | BUSY      | 99    | 4800   | 9000  | 16000  | 1500   | 3000
          # The same holds for full members, but in a large fleet not below the spread.
          FAILING_OVER    | FULL      | 1     | 4800   | 9000  | 0      | 500    | 1000
          FAILING_OVER    | FULL      | 99    | 4800   | 9000  | 0      | 1500   | 3000
          NEAR_DEADLINE   | FULL      | 99    | 600    | 600   | 0      | 100    | 200
          OUTAGE          | FULL      | 99    | 4800   |       | 0      | 8000   | 16000
          NEAR_DEADLINE   | FULL      | 1     | 600    | 600   | 16000  | 8000   | 16000
          FAILING_OVER    | FULL      | 99    | 4800   | 60000 | 16000  | 10000  | 20000
          OUTAGE          | FULL      | 2     | 4800   |       | 16000  | 16000  | 32000
          OUTAGE          | FULL      | 99    | 4800   |       | 128000 | 20000  | 40000
          # A served client opens its standby.
          SERVED          | PENDING   | 1     | 4800   | 9000  | 0      | 2000   | 3000
          SERVED          | PENDING   | 1     | 4800   | 9000  | 16000  | 5750   | 33000
          SERVED          | REJECTED  | 4     | 4800   | 9000  | 0      | 250    | 500
          SERVED          | REJECTED  | 5     | 4800   | 9000  | 0      | 500    | 1000
          SERVED          | REJECTED  | 99    | 4800   | 9000  | 0      | 150000 | 300000
          SERVED          | LOST      | 1     | 4800   | 9000  | 0      | 2250   | 3500
          SERVED          | BUSY      | 1     | 4800   | 9000  | 0      | 2250   | 3500
          SERVED          | FULL      | 1     | 4800   | 9000  | 16000  | 7625   | 36750
          SERVED          | FULL      | 2     | 4800   | 9000  | 16000  | 65750  | 153000
          """)
  void pauseBeforeTheNextAttempt(
      FailoverState state,
      Event event,
      int times,
      long budget,
      @Nullable Long claim,
      long spread,
      long from,
      long to) {
    Failures failures = Failures.NONE;
    for (int i = 0; i < times; i++) {
      failures = failures.plus(event);
    }
    Situation situation =
        new Situation(
            state,
            budget * MILLI,
            (claim == null ? 2 * budget : Math.min(2 * budget, claim)) * MILLI,
            claim == null ? Long.MAX_VALUE : claim * MILLI,
            spread * MILLI,
            !state.opensConnections());

    assertThat(FailoverPolicy.next(situation, event, failures))
        .isEqualTo(new Pause(from * MILLI, to * MILLI));
  }
}
