package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the exceptions of a failed acquire.
 *
 * @param limit the request timeout
 * @param waitsFor why the store cannot serve this client yet, if known
 */
record AcquireFailures(
    String name, String owner, Duration limit, Supplier<Optional<String>> waitsFor) {

  LeaseException overloaded() {
    return new LeaseUnavailableException(
        "This node has too many pending commands to request lease '%s'; retry later or raise calls-max"
            .formatted(name));
  }

  LeaseException refused(String reason) {
    return Rejections.of(
        "The store rejected the request for lease '%s' by '%s'".formatted(name, owner), reason);
  }

  /** The client has stopped sending requests. */
  LeaseException stopped(String why, boolean mayHaveBeenApplied) {
    String message = "'%s' could not acquire lease '%s': %s".formatted(owner, name, why);
    return mayHaveBeenApplied
        ? new LeaseIndeterminateException(message)
        : new LeaseUnavailableException(message);
  }

  /** A timeout of a request that had no effect. */
  LeaseException timedOut(String what) {
    return new LeaseUnavailableException(
        "Lease '%s' %s for '%s' within %s: %s"
            .formatted(
                name,
                what,
                owner,
                DurationText.of(limit),
                waitsFor
                    .get()
                    .orElse(
                        "no leader responded; check that a majority of the members is running and reachable")));
  }

  LeaseException unanswered() {
    return new LeaseIndeterminateException(
        "Request for lease '%s' by '%s' got no response within %s; a late grant will be released"
            .formatted(name, owner, DurationText.of(limit)));
  }

  LeaseException grantedTooLate() {
    return new LeaseIndeterminateException(
        "Grant of lease '%s' to '%s' arrived after its local deadline; releasing it"
            .formatted(name, owner));
  }

  LeaseException silent() {
    return new LeaseIndeterminateException(
        "The store did not respond within the TTL of lease '%s', so '%s' lost its place in the queue; acquire again"
            .formatted(name, owner));
  }

  LeaseException skipped() {
    return new LeaseUnavailableException(
        "'%s' lost its place in the queue of lease '%s': its session was not renewed within the TTL; acquire again"
            .formatted(owner, name));
  }

  LeaseException sessionEnded() {
    return new LeaseIndeterminateException(
        "The session of '%s' ended while it waited for lease '%s', which also ended any grant; acquire again"
            .formatted(owner, name));
  }

  LeaseException leavingUnanswered() {
    return new LeaseIndeterminateException(
        "Request by '%s' to leave the queue of lease '%s' got no response within %s; a late grant will be released"
            .formatted(owner, name, DurationText.of(limit)));
  }
}
