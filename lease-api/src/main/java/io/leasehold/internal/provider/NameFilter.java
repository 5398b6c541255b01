package io.leasehold.internal.provider;

import io.leasehold.LeaseLimits;

/**
 * Selects the leases of a watch. Invalid text causes an {@link
 * io.leasehold.InvalidLeaseArgumentException}.
 *
 * @param text a lease name if {@code exact}, and otherwise a prefix, which may be empty
 */
public record NameFilter(String text, boolean exact) {

  public NameFilter {
    if (exact) {
      Arguments.check("name", LeaseLimits.faultInName(text));
    } else {
      Arguments.check("prefix", LeaseLimits.faultInPrefix(text));
    }
  }

  public static NameFilter name(String name) {
    return new NameFilter(name, true);
  }

  public static NameFilter prefix(String prefix) {
    return new NameFilter(prefix, false);
  }

  /** Never matches the empty string, which is not a lease name. */
  public boolean matches(String name) {
    return exact ? name.equals(text) : !name.isEmpty() && name.startsWith(text);
  }

  @Override
  public String toString() {
    if (exact) {
      return text;
    }
    return text.isEmpty() ? "all leases" : "the leases with prefix " + text;
  }
}
