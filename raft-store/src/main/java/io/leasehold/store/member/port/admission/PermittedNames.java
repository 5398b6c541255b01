package io.leasehold.store.member.port.admission;

import io.leasehold.LeaseInspector;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.ClientPortConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The lease names that one client may use. Immutable. */
public final class PermittedNames {

  /**
   * The permitted prefixes. No prefix starts with another, so a name can match only the greatest
   * prefix that does not sort after it.
   */
  private final NavigableSet<String> prefixes = new TreeSet<>();

  private final Optional<String> identity;

  public PermittedNames(Optional<String> identity, Collection<String> granted) {
    this.identity = identity;
    for (String prefix : new TreeSet<>(granted)) {
      if (!contains(prefix)) {
        prefixes.add(prefix);
      }
    }
  }

  static PermittedNames of(Optional<String> identity, boolean isAdmin, ClientPortConfig config) {
    Map<String, Set<String>> rules = config.prefixes();
    List<String> granted = new ArrayList<>(rules.getOrDefault("*", Set.of()));
    identity.map(rules::get).ifPresent(granted::addAll);
    if (rules.isEmpty() || isAdmin) {
      granted.add("");
    }
    return new PermittedNames(identity, granted);
  }

  public boolean isEmpty() {
    return prefixes.isEmpty();
  }

  public boolean contains(String name) {
    String nearest = prefixes.floor(name);
    return nearest != null && name.startsWith(nearest);
  }

  /**
   * Returns the permitted parts of a prefix's range, as disjoint prefixes in the order of a
   * listing.
   */
  public List<String> within(String prefix) {
    return contains(prefix)
        ? List.of(prefix)
        : prefixes.stream()
            .filter(own -> own.startsWith(prefix))
            .sorted(LeaseInspector.NAME_ORDER)
            .toList();
  }

  /** Explains a denial, without revealing the prefixes of other identities. */
  public String remedy() {
    String change =
        identity
            .map(id -> "add %s=PREFIX to the members' client-prefixes".formatted(id))
            .orElse("use TLS, or add *=PREFIX to the members' client-prefixes");
    return isEmpty()
        ? change
        : "use a name that starts with %s, or %s"
            .formatted(
                prefixes.stream().limit(3).map(Quoted::text).collect(Collectors.joining(" or ")),
                change);
  }
}
