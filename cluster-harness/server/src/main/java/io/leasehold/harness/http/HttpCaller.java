package io.leasehold.harness.http;

import io.leasehold.store.StoreOptions;
import io.leasehold.store.admission.Rights;
import io.leasehold.store.core.Placeholders;
import io.leasehold.text.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The sender of a request. The {@code require} methods throw a {@link Refusal} with status 403.
 *
 * @param stillKnown whether the request's token still has this identity
 */
record HttpCaller(Rights rights, BooleanSupplier stillKnown) {

  /** A caller that {@link HttpAccess} has permitted without an identity. */
  static final HttpCaller UNRESTRICTED =
      new HttpCaller(
          Rights.of(
              Optional.of(""), "", StoreOptions.DEFAULT.withClientAdmins(Set.of("*")), Set.of()),
          () -> true);

  Optional<String> identity() {
    return Optional.of(rights.identity()).filter(identity -> !identity.isEmpty());
  }

  boolean hasWithdrawnToken() {
    return !stillKnown.getAsBoolean();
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
