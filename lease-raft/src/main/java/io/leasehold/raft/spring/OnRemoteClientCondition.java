package io.leasehold.raft.spring;

import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.Setting;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code leasehold.role} selects a client, or else if there are seeds. */
final class OnRemoteClientCondition extends SpringBootCondition {

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    SpringSource source = new SpringSource(context.getEnvironment());
    if (source.find(Setting.ROLE).isPresent()) {
      return source.choice().filter(it -> it.chosen() == Role.CLIENT).isPresent()
          ? ConditionOutcome.match("leasehold.role selects a client")
          : ConditionOutcome.noMatch("leasehold.role selects a member");
    }
    return source.find(Setting.CONNECT).isEmpty()
        ? ConditionOutcome.noMatch("leasehold.connect is not set")
        : ConditionOutcome.match("leasehold.connect is set");
  }
}
