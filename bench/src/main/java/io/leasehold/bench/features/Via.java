package io.leasehold.bench.features;

import java.util.Locale;

/** An interface through which a feature is used. */
public enum Via {
  EMBEDDED,
  REMOTE,
  HTTP,
  COMMAND;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
