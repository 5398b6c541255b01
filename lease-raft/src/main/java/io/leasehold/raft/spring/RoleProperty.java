package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.text;

import io.leasehold.raft.Role;
import io.leasehold.raft.RoleChoice;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Reads {@code leasehold.role}. Conditions use it before it is known whether the application has
 * its own provider, so invalid properties are reported later, by the beans.
 */
final class RoleProperty {

  private RoleProperty() {}

  /** Returns the role; empty if it is unset or invalid. */
  static Optional<Role> read(Environment environment) {
    try {
      return parse(environment);
    } catch (IllegalArgumentException | BindException invalid) {
      return Optional.empty();
    }
  }

  /** Earlier releases ignored the role, so one without members must not stop a client. */
  private static Optional<Role> parse(Environment environment) {
    Optional<Role> role = value(environment, "role").map(Role::parse);
    if (role.filter(it -> it != Role.CLIENT).isPresent() && hasOnlySeeds(environment)) {
      throw new IllegalArgumentException(
          "the role %s needs leasehold.members, but only leasehold.connect is set"
              .formatted(role.orElseThrow()));
    }
    return role;
  }

  private static boolean hasOnlySeeds(Environment environment) {
    try {
      return !OnRemoteClientCondition.seeds(environment).isBlank()
          && MembersProperty.read(environment).isBlank();
    } catch (LeaseholdPropertyException invalidMembers) {
      return false;
    }
  }

  /** Returns the choice; empty without a role, or if auto lacks a valid id or member list. */
  static Optional<RoleChoice> choice(Environment environment) {
    return read(environment)
        .flatMap(
            role -> role == Role.AUTO ? auto(environment) : Optional.of(RoleChoice.fixed(role)));
  }

  private static Optional<RoleChoice> auto(Environment environment) {
    try {
      return value(environment, "id")
          .map(
              id ->
                  new RoleChoice(
                      Role.AUTO, id, Member.parseAll(MembersProperty.read(environment))));
    } catch (IllegalArgumentException | LeaseholdPropertyException invalid) {
      return Optional.empty();
    }
  }

  /** Logs the chosen role, or why the property is ignored. */
  static void log(Environment environment) {
    var unused = LenientProperties.read("role", () -> parse(environment));
    choice(environment).ifPresent(choice -> choice.log(value(environment, "dir").map(Path::of)));
  }

  private static Optional<String> value(Environment environment, String name) {
    return text(Binder.get(environment).bind("leasehold." + name, String.class).orElse(null));
  }
}
