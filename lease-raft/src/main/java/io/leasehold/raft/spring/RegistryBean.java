package io.leasehold.raft.spring;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/** Finds the application's meter registry. */
final class RegistryBean {

  private RegistryBean() {}

  /** Returns the only or primary registry, unless it is a mock, whose methods return null. */
  static Optional<MeterRegistry> of(ObjectProvider<MeterRegistry> registries) {
    return Optional.ofNullable(registries.getIfUnique()).filter(it -> it.config() != null);
  }
}
