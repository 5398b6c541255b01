package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recorded events of one hold, which is one holder's possession of one fencing token.
 *
 * @param acquire the call that returned the token; null if none did, because its outcome is unknown
 *     or the hold is spurious
 * @param confirms later acquires that returned the same token
 * @param release the holder's first release after the acquire was invoked
 * @param firstTrue the alive sample that ended first; in a merged series, the first counts
 * @param lastTrue the alive sample that began last; in a merged series, the last counts
 * @param firstFalse the first not-alive sample that began after the acquire returned
 * @param losses the loss notifications
 * @param providerClosedAt when the holder's provider was asked to close, or {@link Call#NEVER}
 */
record Hold(
    long token,
    Handle handle,
    @Nullable Call acquire,
    List<Call> confirms,
    @Nullable Call release,
    @Nullable Sample firstTrue,
    @Nullable Sample lastTrue,
    @Nullable Sample firstFalse,
    List<Lost> losses,
    long providerClosedAt) {

  /** The acquire's return time, or {@link Call#NEVER} if no call returned the token. */
  long grantedAt() {
    return acquire == null ? Call.NEVER : acquire.returnedAt();
  }

  /** The first proof that the hold had started: the acquire's return or an alive sample. */
  long provenAt() {
    return Math.min(grantedAt(), firstTrue == null ? Call.NEVER : firstTrue.after());
  }

  /** The start of the last alive sample, or {@link Long#MIN_VALUE} if there is none. */
  long lastAliveAt() {
    return lastTrue == null ? Long.MIN_VALUE : lastTrue.lastBefore();
  }

  /** The release's invocation time, or {@link Call#NEVER}. */
  long releaseInvokedAt() {
    return release == null ? Call.NEVER : release.invokedAt();
  }

  /**
   * Returns the release whose response proves that the grant has left the store, or null. Releasing
   * a lost hold sends nothing (R14), and a response proves nothing once a close has begun (R65).
   */
  @Nullable Call confirmedRelease() {
    boolean held = losses.isEmpty() && firstFalseAt() > releaseInvokedAt();
    boolean confirmed =
        release != null && release.isOk() && release.returnedAt() < providerClosedAt;
    return confirmed && held ? release : null;
  }

  /** The end of the first not-alive sample, or {@link Call#NEVER}. */
  long firstFalseAt() {
    return firstFalse == null ? Call.NEVER : firstFalse.after();
  }

  /** The time of the first loss notification, or {@link Call#NEVER}. */
  long lossReportedAt() {
    return losses.isEmpty() ? Call.NEVER : losses.getFirst().at();
  }
}
