package io.leasehold.raft.spring;

import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if this process is a node or a remote client: as {@code leasehold.enabled} says, or else
 * if any of their properties is set. An incomplete configuration therefore fails the start.
 */
final class OnLeaseholdCondition extends SpringBootCondition {

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    Environment environment = context.getEnvironment();
    return Binder.get(environment)
        .bind("leasehold.enabled", Boolean.class)
        .map(enabled -> new ConditionOutcome(enabled, "leasehold.enabled is " + enabled))
        .orElseGet(
            () ->
                hasNodeProperty(environment)
                    ? ConditionOutcome.match("a leasehold node property is set")
                    : ConditionOutcome.noMatch("no leasehold node property is set"));
  }

  /**
   * Only known names count, because Kubernetes sets variables such as LEASEHOLD_PORT for a service
   * of that name. The lock properties apply to any provider.
   */
  private static boolean hasNodeProperty(Environment environment) {
    Binder binder = Binder.get(environment);
    return !MembersProperty.read(environment).isBlank()
        || ClientPortProperties.port(environment).isPresent()
        || !OnRemoteClientCondition.seeds(environment).isBlank()
        || Stream.concat(
                names("leasehold.", LeaseholdProperties.class),
                names("leasehold.tls.", LeaseholdProperties.Tls.class))
            .anyMatch(name -> !binder.bind(name, String.class).orElseGet(() -> "").isBlank());
  }

  static Stream<String> names(String prefix, Class<? extends Record> properties) {
    return Stream.of(properties.getRecordComponents())
        .map(component -> prefix + DataObjectPropertyName.toDashedForm(component.getName()));
  }
}
