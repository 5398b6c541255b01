package io.leasehold.raft.spring;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Applies the rule of {@code @ConditionalOnEnabledHealthIndicator}. Boot 3's annotation is in a jar
 * of auto-configurations that cannot share this module's class path with Boot 4.
 */
final class OnHealthEnabledCondition extends SpringBootCondition {

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    Environment environment = context.getEnvironment();
    boolean byDefault =
        environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
    boolean enabled =
        environment.getProperty("management.health.leasehold.enabled", Boolean.class, byDefault);
    return new ConditionOutcome(enabled, "management.health.leasehold.enabled is " + enabled);
  }
}
