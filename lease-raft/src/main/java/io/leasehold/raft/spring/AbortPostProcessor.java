package io.leasehold.raft.spring;

import java.util.ArrayList;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;

/**
 * Installs the {@link AbortListener} and the {@link AbortRollbackRule}. Spring Boot would add a
 * listener bean only to the managers that it creates itself.
 */
final class AbortPostProcessor implements BeanPostProcessor, PriorityOrdered {

  /** Precedes the processors that wrap a manager, or whose dependencies create one early. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    // A manager's final methods fail on its class proxy. A scoped proxy's target is a bean itself.
    Object target = bean;
    while (AopUtils.isAopProxy(target)) {
      target = AopProxyUtils.getSingletonTarget(target);
    }
    if (target instanceof AnnotationTransactionAttributeSource annotations) {
      annotations.addDefaultRollbackRule(new AbortRollbackRule());
    } else if (target instanceof ConfigurableTransactionManager manager
        && target instanceof PlatformTransactionManager
        && manager.getTransactionExecutionListeners().stream()
            .noneMatch(AbortListener.class::isInstance)) {
      // The application's collection may be immutable.
      var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(new AbortListener(manager));
      manager.setTransactionExecutionListeners(listeners);
    }
    return bean;
  }
}
