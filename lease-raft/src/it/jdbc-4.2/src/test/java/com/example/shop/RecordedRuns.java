package com.example.shop;

import static java.util.Objects.requireNonNull;

import io.leasehold.singleton.SingletonContext;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Observes the service's calls from outside their transactions. */
final class RecordedRuns implements BeanPostProcessor, MethodInterceptor {

  /** {@code ended} completes after the commit or rollback. */
  record Run(SingletonContext context, CompletableFuture<Boolean> ended) {}

  private volatile @Nullable Run latest;

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!(bean instanceof ReportService)) {
      return bean;
    }
    ProxyFactory observed = new ProxyFactory(bean);
    observed.addAdvice(this);
    return observed.getProxy();
  }

  Run latest() {
    return requireNonNull(latest);
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    var context = (SingletonContext) requireNonNull(call.getArguments()[0]);
    Run run = new Run(context, new CompletableFuture<>());
    latest = run;
    try {
      return call.proceed();
    } finally {
      run.ended().complete(true);
    }
  }
}
