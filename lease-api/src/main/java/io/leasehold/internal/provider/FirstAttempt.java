package io.leasehold.internal.provider;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.text.Quoted;

/** The log message of a recipe whose first acquire has failed. */
public final class FirstAttempt {

  private FirstAttempt() {}

  /**
   * Omits the remedies for an outage, because the first election or connection often outlasts a
   * request's timeout. The recipes log the cause if their retry fails too.
   */
  public static String describe(Throwable cause) {
    return cause instanceof LeaseUnavailableException
            || cause instanceof LeaseIndeterminateException
        ? "is waiting for the cluster, which may still be starting"
        : "cannot acquire a lease yet, retrying: "
            + Quoted.line(String.valueOf(cause.getMessage()));
  }
}
