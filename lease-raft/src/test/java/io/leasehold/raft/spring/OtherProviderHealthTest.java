package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The health indicator of a provider that is neither a node nor a remote client. */
final class OtherProviderHealthTest {

  private final ApplicationContextRunner empty =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LeaseholdHealthAutoConfiguration.class,
                  HealthContributorRegistryAutoConfiguration.class));
  private final ApplicationContextRunner runner =
      empty.withBean(LeaseProvider.class, InMemoryLeases::create);

  private static void assertStatus(ApplicationContextRunner application, Status expected) {
    application.run(context ->
        assertThat(context.getBean(HealthContributorRegistry.class).getContributor("leasehold"))
            .isInstanceOfSatisfying(
                HealthIndicator.class,
                it -> assertThat(it.health().getStatus()).isEqualTo(expected)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"leases", "leasehold"})
  void inMemoryLeasesHaveTheContributorThatAReadinessGroupNames(String bean) {
    assertStatus(empty.withBean(bean, LeaseProvider.class, InMemoryLeases::create), Status.UNKNOWN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leasehold", "leaseholdHealthIndicator", "leaseholdHealthContributor"})
  void applicationsOwnContributorIsKept(String bean) {
    assertStatus(
        runner.withBean(bean, HealthIndicator.class, () -> () -> Health.down().build()),
        Status.DOWN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "management.endpoint.health.group.leasehold.include=ping",
        "management.health.leasehold.enabled=false"
      })
  void indicatorIsAbsentIfDisabledOrAGroupHasItsName(String property) {
    runner
        .withPropertyValues(property)
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }
}
