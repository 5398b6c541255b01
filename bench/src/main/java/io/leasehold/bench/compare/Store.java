package io.leasehold.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** A store in the comparison. The {@code peers} profile adds implementations as services. */
public interface Store {

  /** The name on the command line and in the tables. */
  String name();

  /** Whether the store has the features that a scenario needs. */
  default boolean supports(Scenario scenario) {
    return true;
  }

  /**
   * Whether each member runs in a worker together with its callers. Otherwise a single worker
   * starts the members as its child processes and runs all callers.
   */
  default boolean isEmbedded() {
    return false;
  }

  /** Starts one worker's part of the store, which runs until the worker exits. */
  Endpoint open(Site site);

  /** Returns the store of this name. */
  static Store named(String name) {
    return all().stream().filter(store -> store.name().equals(name)).findFirst().orElseThrow();
  }

  /** All stores on the class path, Leasehold first. */
  static List<Store> all() {
    List<Store> stores = new ArrayList<>(List.of(new LeaseholdStore()));
    ServiceLoader.load(Store.class).forEach(stores::add);
    return stores;
  }
}
