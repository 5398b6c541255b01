package io.leasehold.raft.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.Leasehold;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.store.FreeMembers;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** A member or client whose bean is declared only as a {@link LeaseProvider}. */
final class ProviderBeanTypeIT {

  @TempDir Path directory;
  @AutoClose private final RecordedLog log = RecordedLog.of("io.leasehold.raft.spring");

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LeaseholdRemoteAutoConfiguration.class,
                  LeaseholdAutoConfiguration.class,
                  LeaseholdAdminAutoConfiguration.class,
                  LeaseholdHealthAutoConfiguration.class));

  @Test
  void memberIsReportedAndKeepsItsStatus() {
    application
        .withBean("leases", LeaseProvider.class, this::member)
        .run(context -> assertReported(context, "RaftLeases"));
  }

  @Test
  void lazyClientIsReportedOnceItExists() {
    application
        .withBean("leases", LeaseProvider.class, this::client, bean -> bean.setLazyInit(true))
        .run(context -> {
          assertSilent(context);
          assertThat(context.getBeanFactory().containsSingleton("leases")).isFalse();

          assertThat(context.getBean("leases")).isInstanceOf(RemoteLeases.class);

          assertReported(context, "RemoteLeases");
        });
  }

  @Test
  void declaredMemberIsChecked() {
    application
        .withBean("leases", RaftLeases.class, () -> (RaftLeases) member())
        .run(context -> {
          assertSilent(context);
          assertThat(context).hasSingleBean(ClusterAdmin.class);
          assertThat(health(context).getDetails()).containsKey("node");
        });
  }

  @Test
  void declaredAndAutoConfiguredClientsAndOtherProvidersCauseNoWarning() {
    application
        .withBean(RemoteLeases.class, () -> (RemoteLeases) client())
        .run(context -> assertThat(context).hasSingleBean(ClusterAdmin.class));
    application
        .withPropertyValues(
            clientProperties().entrySet().stream().map(Object::toString).toArray(String[]::new))
        .run(context -> assertThat(context).hasSingleBean(RemoteLeases.class));
    application.withBean(LeaseProvider.class, InMemoryLeases::create).run(this::assertSilent);
  }

  private void assertReported(ApplicationContext context, String type) {
    Health health = health(context);
    assertThat(health.getStatus()).isEqualTo(Status.UNKNOWN);
    assertThat(warnings())
        .singleElement()
        .isEqualTo(health.getDetails().get("warning"))
        .asString()
        .contains("\"leases\"", "declare it as " + type);
    assertThat(context.getBeansOfType(ClusterAdmin.class)).isEmpty();
  }

  private void assertSilent(ApplicationContext context) {
    assertThat(warnings()).isEmpty();
    assertThat(health(context).getDetails().toString()).doesNotContain("declare");
  }

  private List<String> warnings() {
    return log.warningsWith("declare");
  }

  private static Health health(ApplicationContext context) {
    return requireNonNull(context.getBean(HealthIndicator.class).health());
  }

  private LeaseProvider member() {
    return Leasehold.start(
        Map.of(
            "leasehold.cluster",
            "shop",
            "leasehold.id",
            "n1",
            "leasehold.members",
            FreeMembers.named("n1").text(),
            "leasehold.dir",
            directory.toString()));
  }

  private LeaseProvider client() {
    return Leasehold.start(clientProperties());
  }

  private static Map<String, String> clientProperties() {
    return Map.of(
        "leasehold.cluster", "shop",
        "leasehold.connect", "127.0.0.1:" + FreeMembers.named("closed").port(),
        "leasehold.close-timeout", "0");
  }
}
