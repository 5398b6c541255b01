package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.store.core.Placeholders;

/** Distinguishes rejections for a missing access right from the store's other rejections. */
final class Rejections {

  private Rejections() {}

  /** Returns the exception for a rejected command. The reason is appended to the message. */
  static LeaseUnavailableException of(String message, String reason) {
    String text = message + ": " + reason;
    return Placeholders.isDenial(reason)
        ? new LeaseDeniedException(text)
        : new LeaseUnavailableException(text);
  }
}
