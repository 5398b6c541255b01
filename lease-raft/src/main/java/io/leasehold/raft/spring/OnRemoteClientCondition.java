package io.leasehold.raft.spring;

import io.leasehold.raft.Role;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code leasehold.role} selects a client, or else if there are seeds. */
final class OnRemoteClientCondition extends SpringBootCondition {

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    Environment environment = context.getEnvironment();
    if (RoleProperty.read(environment).isPresent()) {
      return RoleProperty.choice(environment).filter(it -> it.chosen() == Role.CLIENT).isPresent()
          ? ConditionOutcome.match("leasehold.role selects a client")
          : ConditionOutcome.noMatch("leasehold.role selects a member");
    }
    return seeds(environment).isBlank()
        ? ConditionOutcome.noMatch("leasehold.connect is not set")
        : ConditionOutcome.match("leasehold.connect is set");
  }

  /** Returns {@code leasehold.connect}, which is a string or a list; empty if unset. */
  static String seeds(Environment environment) {
    return String.join(
        ",",
        Binder.get(environment)
            .bind("leasehold.connect", Bindable.listOf(String.class))
            .orElseGet(List::of));
  }
}
