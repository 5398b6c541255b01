package io.leasehold.raft.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code leasehold.connect} is a string or a list, and is not empty. */
final class OnConnectCondition extends SpringBootCondition {

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    return seeds(context.getEnvironment()).isBlank()
        ? ConditionOutcome.noMatch("leasehold.connect is not set")
        : ConditionOutcome.match("leasehold.connect is set");
  }

  static String seeds(Environment environment) {
    return String.join(
        ",",
        Binder.get(environment)
            .bind("leasehold.connect", Bindable.listOf(String.class))
            .orElseGet(List::of));
  }
}
