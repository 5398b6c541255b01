package io.leasehold.store.member.port.admission;

import io.leasehold.store.config.ClientPortConfig;
import java.util.Optional;
import java.util.Set;

/** One caller's permissions, on any port. Immutable. */
public record Rights(
    String identity,
    PermittedNames names,
    boolean isAdmin,
    boolean mayRevoke,
    boolean mayMonitor,
    Reserve reserve) {

  /** The identity under which unauthenticated callers are counted. */
  public static final String ANONYMOUS = "client";

  /**
   * Starts the client name of an operator's command. Without TLS, or with a shared certificate,
   * only the name distinguishes it from a leaking application. It grants no access right.
   */
  public static final String TOOL_PREFIX = "leasehold-cli-";

  /** The part of a {@link Capacity}'s reserve that a caller may use. */
  public enum Reserve {
    /** None, because the caller may use no lease name. */
    NONE,
    /** The applications' reserve. */
    APPLICATION,
    /** Both reserves, unless the identity itself uses half of the limit. */
    ADMIN,
    /** Both reserves, whatever the identity's usage and quota. */
    TOOL
  }

  /**
   * Derives a caller's rights from the settings.
   *
   * @param identity empty if the caller is not authenticated
   * @param name the name that the caller gave itself; may be empty
   */
  public static Rights of(Optional<String> identity, String name, ClientPortConfig config) {
    boolean isAdmin = includes(config.admins(), identity);
    boolean mayRevoke = isAdmin || includes(config.revokers(), identity);
    PermittedNames names = PermittedNames.of(identity, isAdmin, config);
    Reserve reserve = Reserve.APPLICATION;
    if (names.isEmpty()) {
      reserve = Reserve.NONE;
    } else if (name.startsWith(TOOL_PREFIX) && (mayRevoke || identity.isEmpty())) {
      reserve = Reserve.TOOL;
    } else if (lists(config.admins(), identity) || lists(config.revokers(), identity)) {
      reserve = Reserve.ADMIN;
    }
    return new Rights(
        identity.orElse(ANONYMOUS),
        names,
        isAdmin,
        mayRevoke,
        isAdmin || includes(config.monitors(), identity),
        reserve);
  }

  private static boolean includes(Set<String> identities, Optional<String> identity) {
    return identities.contains("*") || lists(identities, identity);
  }

  private static boolean lists(Set<String> identities, Optional<String> identity) {
    return identity.filter(identities::contains).isPresent();
  }
}
