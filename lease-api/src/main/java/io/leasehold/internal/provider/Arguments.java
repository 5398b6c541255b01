package io.leasehold.internal.provider;

import io.leasehold.InvalidLeaseArgumentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Argument checks that all providers share. */
public final class Arguments {

  private Arguments() {}

  public static void check(String field, Optional<String> fault) {
    if (fault.isPresent()) {
      throw new InvalidLeaseArgumentException(field, fault.get());
    }
  }

  public static void checkNotNull(String field, @Nullable Object value) {
    if (value == null) {
      throw new InvalidLeaseArgumentException(field, "must not be null");
    }
  }
}
