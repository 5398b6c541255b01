package io.leasehold.server.http;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.member.port.admission.Rights;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The sender of a request. The {@code require} methods throw a {@link Refusal} with status 403.
 *
 * @param hasToken whether the request had a valid token, even if it needed none
 * @param tokenKnown whether the request's token still has this identity
 * @param identityKnown whether any token still has this identity
 */
record HttpCaller(
    Rights rights, boolean hasToken, BooleanSupplier tokenKnown, BooleanSupplier identityKnown) {

  private static final Rights ALL_RIGHTS =
      Rights.of(Optional.of(""), "", ClientPortConfig.CLOSED.withAdmins(Set.of("*")));

  /** Returns a caller that {@link HttpAccess} has permitted without an identity. */
  static HttpCaller unrestricted(boolean hasToken) {
    return new HttpCaller(ALL_RIGHTS, hasToken, () -> true, () -> true);
  }

  Optional<String> identity() {
    return Optional.of(rights.identity()).filter(identity -> !identity.isEmpty());
  }

  boolean hasWithdrawnToken() {
    return !tokenKnown.getAsBoolean();
  }

  /** Stays false across a rotation, since the identity's new token can release its leases. */
  boolean hasRemovedIdentity() {
    return hasWithdrawnToken() && !identityKnown.getAsBoolean();
  }

  boolean mayUse(String name) {
    return rights.names().contains(name);
  }

  void requireName(String action, String name) {
    if (!mayUse(name)) {
      throw denial(action + " lease " + Quoted.text(name), rights.names().remedy());
    }
  }

  /** Returns the permitted parts of a prefix's range, of which there must be one. */
  List<String> requireWithin(String prefix) {
    List<String> permitted = rights.names().within(prefix);
    if (permitted.isEmpty()) {
      throw denial(
          prefix.isEmpty() ? "use any lease" : "read the leases under " + Quoted.text(prefix),
          rights.names().remedy());
    }
    return permitted;
  }

  void requireRevoker(String name) {
    if (!rights.mayRevoke()) {
      throw denial("revoke", "add it to the members' client-revokers or client-admins");
    }
    requireName("revoke", name);
  }

  void requireAdmin() {
    if (!rights.isAdmin()) {
      throw denial("administer the cluster", "add it to the members' client-admins");
    }
  }

  Refusal denial(String action, String remedy) {
    return Refusal.invalid(403, "name", Placeholders.denial(rights.identity(), action, remedy));
  }
}
