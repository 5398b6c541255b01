package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;

/** Checks the quick start's configuration for tests, which component scanning finds. */
@SpringBootTest(TestContextsIT.NO_DATABASE)
final class TestContextsIT {

  /** The JDBC starter is on the class path only for the example of jobs.md. */
  static final String NO_DATABASE =
      "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

  @Test
  void secondContextStartsWhileTheFirstIsOpen(ApplicationContext first) {
    try (var second = SpringApplication.run(ShopApplication.class, "--" + NO_DATABASE)) {
      assertRunsInMemory(first);
      assertRunsInMemory(second);
    }
  }

  private static void assertRunsInMemory(ApplicationContext context) {
    assertThat(context.getBean(LeaseProvider.class)).isInstanceOf(InMemoryLeases.class);
    Singleton report = context.getBean(Singleton.class);
    awaitAsserted(() -> assertThat(report.statistics().lastSuccess()).isPresent());
    awaitAsserted(() -> assertThat(context.getBean(Partitions.class).owned()).hasSize(6));
  }
}
