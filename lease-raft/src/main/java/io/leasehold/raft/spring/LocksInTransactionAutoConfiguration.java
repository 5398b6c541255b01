package io.leasehold.raft.spring;

import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.TransactionCheck;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Applies {@code leasehold.locks.allow-in-transaction} to the context's providers. It has no
 * condition, because locks work with any provider, also if {@code leasehold.enabled} is false.
 */
@AutoConfiguration
final class LocksInTransactionAutoConfiguration {

  private static final String PROPERTY = "leasehold.locks.allow-in-transaction";

  @Bean(autowireCandidate = false)
  static Exemptions leaseholdLocksInTransaction(Environment environment) {
    return new Exemptions(environment);
  }

  /** Exempts each provider before another bean can use it, and until the context has closed. */
  static final class Exemptions implements BeanPostProcessor, DisposableBean {

    private final Environment environment;
    private final List<Subscription> exemptions = new CopyOnWriteArrayList<>();

    Exemptions(Environment environment) {
      this.environment = environment;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof LeaseProvider provider
          && Binder.get(environment).bind(PROPERTY, Boolean.class).orElseGet(() -> false)) {
        exemptions.add(TransactionCheck.exempt(provider));
      }
      return bean;
    }

    @Override
    public void destroy() {
      exemptions.forEach(Subscription::close);
    }
  }
}
