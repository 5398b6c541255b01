package io.leasehold.raft.internal.lease;

import io.leasehold.InvalidLeaseArgumentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Argument checks of the public methods. */
final class Arguments {

  private Arguments() {}

  static void check(String field, Optional<String> fault) {
    if (fault.isPresent()) {
      throw new InvalidLeaseArgumentException(field, fault.get());
    }
  }

  static void checkNotNull(String field, @Nullable Object value) {
    if (value == null) {
      throw new InvalidLeaseArgumentException(field, "must not be null");
    }
  }
}
