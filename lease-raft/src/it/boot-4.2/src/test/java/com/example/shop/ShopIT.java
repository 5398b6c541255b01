package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.RenewableLockRegistry;

final class ShopIT {

  @AutoClose private static ConfigurableApplicationContext shop;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    shop = SingleNode.start(ShopApplication.class, directory);
    Singleton poller = shop.getBean(Singleton.class);
    awaitUntil(() -> poller.fencingToken().isPresent());
  }

  @Test
  void reportsHealth() {
    awaitAsserted(() ->
        assertThat(actuator("health/leasehold"))
            .contains("\"status\":\"UP\"", "\"leader\":\"n1\""));
  }

  @Test
  void reportsTheClusterStatus() {
    assertThat(actuator("leasehold"))
        .contains("\"role\":\"member\"", "\"members\":[{\"id\":\"n1\"", "\"role\":\"LEADER\"");
  }

  @Test
  void namesUnownedPartitionsAndStaysUp() {
    LeaseSettings settings = LeaseSettings.of("mail", "a", Duration.ofSeconds(1));
    try (Partitions worker =
        Partitions.builder(shop.getBean(LeaseProvider.class), settings, 3)
            .maxPerWorker(0)
            .start(context -> {})) {
      shop.getBeanFactory().registerSingleton("mail", worker);

      awaitAsserted(() -> {
        assertThat(actuator("health/leasehold"))
            .contains("\"status\":\"UP\"", "unowned partitions: 0-2");
        assertThat(actuator("leasehold")).contains("\"group\":\"mail\"", "\"unowned\":[0,1,2]");
      });
    }
  }

  @EnableAutoConfiguration
  static class InMemory {

    @Bean
    LeaseProvider leases() {
      return InMemoryLeases.create();
    }
  }

  @Test
  void readinessGroupWorksWithInMemoryLeases(@TempDir Path directory) throws IOException {
    try (var application =
        SingleNode.start(
            InMemory.class,
            directory,
            "management.endpoint.health.group.readiness.include=readinessState,leasehold",
            "management.endpoint.health.group.readiness.show-details=never")) {
      assertThat(actuator(application, "health/readiness")).isEqualTo("{\"status\":\"UP\"}");
    }
  }

  @Test
  void publishesMeters() throws Exception {
    assertThat(actuator("metrics/leasehold.acquires")).contains("COUNT", "acquired");
  }

  @Test
  void registryLockIsALease() {
    var registry = shop.getBean(RenewableLockRegistry.class);
    Lock lock = registry.obtain("stock");

    lock.lock();
    try {
      registry.renewLock("stock");
      assertThat(isHeld("locks/stock")).isTrue();
    } finally {
      lock.unlock();
    }

    assertThat(isHeld("locks/stock")).isFalse();
  }

  @Test
  void leaderInitiatorRunsOnTheRegistry() {
    var initiator = new LockRegistryLeaderInitiator(shop.getBean(RenewableLockRegistry.class));

    initiator.start();
    awaitUntil(() -> initiator.getContext().isLeader());
    assertThat(isHeld("locks/leader")).isTrue();

    initiator.destroy();
    awaitUntil(() -> !isHeld("locks/leader"));
  }

  @Test
  void shedLockSkipsTheSecondRun() {
    DailyReport report = shop.getBean(DailyReport.class);

    report.send();
    report.send();

    assertThat(report.sent()).isEqualTo(1);
    assertThat(actuator("metrics/leasehold.events?tag=kind:taken-over")).contains("\"value\":0.0");
    assertThat(actuator("metrics/leasehold.events?tag=kind:rescheduled")).contains("\"value\":1.0");
    assertThat(isHeld("daily-report")).isTrue();
  }

  private static boolean isHeld(String lease) {
    return shop.getBean(LeaseProvider.class)
        .inspector()
        .find(lease)
        .toCompletableFuture()
        .join()
        .isPresent();
  }

  private static String actuator(String path) {
    return actuator(shop, path);
  }

  private static String actuator(ConfigurableApplicationContext application, String path) {
    String port = application.getEnvironment().getRequiredProperty("local.server.port");
    URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/" + path);
    return HttpClient.newHttpClient()
        .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .join()
        .body();
  }
}
