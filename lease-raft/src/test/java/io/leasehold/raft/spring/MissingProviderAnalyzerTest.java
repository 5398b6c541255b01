package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.raft.RaftLeases;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.ArgumentResolver;

final class MissingProviderAnalyzerTest {

  record NeedsProvider(LeaseProvider leases) {}

  record NeedsMember(RaftLeases leases) {}

  record NeedsShedLock(LockProvider locks) {}

  record NeedsClock(Clock clock) {}

  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @ParameterizedTest
  @ValueSource(classes = {NeedsProvider.class, NeedsMember.class, NeedsShedLock.class})
  void missingBeanNamesTheProperties(Class<?> bean) {
    FailureAnalysis analysis = failedStart(bean);

    assertThat(analysis.getDescription()).contains("shop", "no leasehold node property is set");
    assertThat(analysis.getAction())
        .contains(
            "leasehold.cluster",
            "leasehold.id",
            "leasehold.members",
            "leasehold.dir",
            "leasehold.connect");
  }

  @Test
  void disabledProviderIsNamedAsTheCause() {
    TestPropertyValues.of("leasehold.enabled=false").applyTo(context);

    assertThat(failedStart(NeedsProvider.class).getDescription())
        .contains("because leasehold.enabled is false");
  }

  @Test
  void unrelatedBeanIsLeftToSpringBoot() {
    assertThat(failedStart(NeedsClock.class).getAction()).contains("Consider defining a bean");
  }

  @Test
  void applicationWithItsOwnProviderIsLeftToSpringBoot() {
    context.registerBean(LeaseProvider.class, () -> InMemoryLeases.create());

    assertThat(failedStart(NeedsMember.class).getAction()).contains("Consider defining a bean");
  }

  @Test
  void applicationThatInjectsNothingStarts() {
    try (context) {
      context.register(LeaseholdAutoConfiguration.class, LeaseholdRemoteAutoConfiguration.class);
      context.refresh();

      assertThat(context.getBeanNamesForType(LeaseProvider.class)).isEmpty();
    }
  }

  /** Returns the first analysis of all registered analyzers, which Spring Boot would print. */
  private FailureAnalysis failedStart(Class<?> bean) {
    context.registerBean("shop", bean);
    context.register(LeaseholdAutoConfiguration.class);
    Throwable failure = catchThrowable(context::refresh);
    List<FailureAnalyzer> analyzers =
        SpringFactoriesLoader.forDefaultResourceLocation()
            .load(
                FailureAnalyzer.class,
                ArgumentResolver.of(BeanFactory.class, context.getBeanFactory())
                    .and(Environment.class, context.getEnvironment()),
                (_, _, _) -> {});
    return analyzers.stream()
        .map(analyzer -> analyzer.analyze(failure))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
  }
}
