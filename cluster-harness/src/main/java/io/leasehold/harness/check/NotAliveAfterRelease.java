package io.leasehold.harness.check;

import java.util.List;

/**
 * S7: a hold is not alive once release has been called, even before the request is sent. If the
 * acquire was still in flight at that time, this applies from the release's return.
 */
final class NotAliveAfterRelease implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      for (Hold hold : lease.holds()) {
        Call release = hold.release();
        if (release == null || hold.lastTrue() == null) {
          continue;
        }
        findings.checked(Rule.S7, 1);
        boolean wasGranted = hold.grantedAt() < release.invokedAt();
        long silentFrom = wasGranted ? release.handedAt() : release.returnedAt();
        if (hold.lastAliveAt() > silentFrom) {
          findings.violated(
              Rule.S7,
              lease.name(),
              hold.lastAliveAt(),
              "token %s was alive %s after its release"
                  .formatted(hold.token(), CallText.duration(hold.lastAliveAt() - silentFrom)),
              List.of(
                  Evidence.grantOf("hold", hold),
                  Evidence.of("release", release),
                  Evidence.last("alive", hold.lastTrue())));
        }
      }
    }
  }
}
