package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.OnEnabledCondition.PROPERTY;

import io.leasehold.raft.Setting;
import io.leasehold.store.logging.QueuedLogger;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Applies {@link OnEnabledCondition} to the lock beans. Earlier releases left them out for a
 * spelling such as {@code yes}, and so never read their settings. An invalid setting must not fail
 * the start of such an application, so it gets a warning and still no lock beans.
 */
final class OnLocksEnabledCondition extends SpringBootCondition implements ConfigurationCondition {

  private static final QueuedLogger LOG = QueuedLogger.of(OnLocksEnabledCondition.class);

  /** Follows the condition on the provider's bean, so that only a missing lock bean is reported. */
  @Override
  public ConfigurationPhase getConfigurationPhase() {
    return ConfigurationPhase.REGISTER_BEAN;
  }

  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata annotated) {
    Environment environment = context.getEnvironment();
    ConditionOutcome enabled = OnEnabledCondition.outcome(environment);
    if (!enabled.isMatch() || environment.getProperty(PROPERTY, "true").equalsIgnoreCase("true")) {
      return enabled;
    }
    try {
      // An empty factory, because a condition must not create the application's converter beans.
      var properties = new LeaseholdProperties(environment, new DefaultListableBeanFactory());
      String owner = properties.lockSettings().owner();
      var unused = properties.withTtl(Setting.SHEDLOCK_TTL, "shedlock", owner);
      return enabled;
    } catch (LeaseholdPropertyException invalid) {
      LOG.warn(
          "No lock registry or ShedLock provider is configured: {}; correct that setting",
          invalid.getMessage());
      return ConditionOutcome.noMatch("a leasehold setting is invalid");
    }
  }
}
