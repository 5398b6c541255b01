package io.leasehold.lock;

import io.leasehold.LeaseProvider;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The open scopes and permits of one provider, by lease name. They explain a timeout without a
 * request to the store, and never decide an acquire. Thread-safe.
 */
final class LocalHolds {

  private static final Map<LeaseProvider, LocalHolds> BY_PROVIDER =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The references are weak because a grant refers to its provider, which must be collectable. */
  private final NavigableMap<String, WeakReference<HeldLease.Grant>> grants =
      new ConcurrentSkipListMap<>();

  private LocalHolds() {}

  static LocalHolds of(LeaseProvider provider) {
    return BY_PROVIDER.computeIfAbsent(provider, _ -> new LocalHolds());
  }

  /** Records a scope or permit until it is released or lost. */
  void add(HeldLease held) {
    for (HeldLease.Grant grant : held.grants()) {
      String name = grant.name();
      var reference = new WeakReference<>(grant);
      grants.put(name, reference);
      held.whenEnded(() -> grants.remove(name, reference));
    }
  }

  /** Returns the name if that lease is held. */
  Optional<String> named(String name) {
    return Optional.ofNullable(grants.get(name))
        .map(WeakReference::get)
        .filter(HeldLease.Grant::isAlive)
        .map(HeldLease.Grant::name);
  }

  /** Returns the name of a held lease that starts with the prefix. */
  Optional<String> startingWith(String prefix) {
    return grants.tailMap(prefix, true).keySet().stream()
        .takeWhile(name -> name.startsWith(prefix))
        .flatMap(name -> named(name).stream())
        .findFirst();
  }
}
