package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.text;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.Role;
import io.leasehold.text.Quoted;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/**
 * Reads the properties that earlier releases ignored. An application that sets them must still
 * start, so they do not enable the auto-configuration, and an unusable value causes a warning.
 */
final class LenientProperties {

  private static final Logger LOG = LoggerFactory.getLogger(LenientProperties.class);

  private LenientProperties() {}

  /** Adds the settings that {@code RaftLeasesConfig} cannot hold. */
  static MemberConfig applyTo(MemberConfig member, Environment environment) {
    if (member.clientPort().isEmpty()
        && RoleProperty.read(environment).equals(Optional.of(Role.AUTO))) {
      LOG.warn(
          "leasehold.role is auto, but this member serves no clients; set leasehold.client-port");
    }
    Binder binder = Binder.get(environment);
    return withAdmins(withAutoReplace(withBootstrap(member, binder), binder), binder);
  }

  private static MemberConfig withBootstrap(MemberConfig member, Binder binder) {
    return read(
            "bootstrap",
            () ->
                Optional.ofNullable(binder.bind("leasehold.bootstrap", Boolean.class).orElse(null)))
        .map(member::withBootstrap)
        .orElse(member);
  }

  private static MemberConfig withAutoReplace(MemberConfig member, Binder binder) {
    return read(
            "auto-replace-after",
            () ->
                text(binder.bind("leasehold.auto-replace-after", String.class).orElse(null))
                    .map(LeaseholdProperties::parseDuration)
                    .map(member::withAutoReplaceAfter))
        .orElse(member);
  }

  private static MemberConfig withAdmins(MemberConfig member, Binder binder) {
    return read(
            "client-admins",
            () -> {
              Set<String> admins =
                  new HashSet<>(
                      binder
                          .bind("leasehold.client-admins", Bindable.listOf(String.class))
                          .orElseGet(List::of));
              admins.remove("");
              if (!admins.isEmpty() && member.clientPort().isEmpty()) {
                throw new IllegalArgumentException("admins need a port; set leasehold.client-port");
              }
              return Optional.of(member.withClientAdmins(admins));
            })
        .orElse(member);
  }

  /** Returns a property's value; empty if it is unset or, with a warning, unusable. */
  static <T> Optional<T> read(String name, Supplier<Optional<T>> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException | BindException | LeaseholdPropertyException e) {
      Throwable cause =
          e instanceof BindException ? NestedExceptionUtils.getMostSpecificCause(e) : e;
      ignore(name, String.valueOf(cause.getMessage()));
      return Optional.empty();
    }
  }

  static void ignore(String name, String reason) {
    LOG.warn("Ignoring leasehold.{}: {}", name, Quoted.line(reason));
  }
}
