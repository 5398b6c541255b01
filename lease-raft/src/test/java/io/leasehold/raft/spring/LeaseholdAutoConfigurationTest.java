package io.leasehold.raft.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.fail;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.RaftLeases;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.singleton.Singleton;
import io.leasehold.spring.FencedLock;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.StoreStartException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** The auto-configured beans, and the error messages when a node cannot start. */
final class LeaseholdAutoConfigurationTest {

  private static final String[] NODE = {
    "leasehold.cluster=shop",
    "leasehold.id=n1",
    "leasehold.members=n1=127.0.0.1:7101,n2=127.0.0.1:7102",
    "leasehold.dir=leases-n1"
  };

  private final ApplicationContextRunner application =
      new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(registered()));

  private final ApplicationContextRunner withLeases =
      application
          .withBean(LeaseProvider.class, InMemoryLeases::create)
          .withPropertyValues("leasehold.id=n1");

  private static Class<?>[] registered() {
    ClassLoader loader = LeaseholdAutoConfigurationTest.class.getClassLoader();
    return ImportCandidates.load(AutoConfiguration.class, loader).getCandidates().stream()
        .filter(name -> name.startsWith("io.leasehold."))
        .map(LeaseholdAutoConfigurationTest::load)
        .toArray(Class<?>[]::new);
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the failure analysis that Spring Boot would print. */
  private static FailureAnalysis analysisOf(Throwable failure) {
    List<FailureAnalyzer> analyzers =
        SpringFactoriesLoader.forDefaultResourceLocation()
            // Skips the analyzers that cannot be created without a bean factory.
            .load(FailureAnalyzer.class, (_, _, _) -> {});
    return analyzers.stream()
        .filter(analyzer -> analyzer.getClass().getName().startsWith("io.leasehold."))
        .map(analyzer -> analyzer.analyze(failure))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void partitionsBeanHasMetersUntilTheContextCloses() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (InMemoryLeases leases = InMemoryLeases.create()) {
      LeaseSettings settings = LeaseSettings.of("orders", "n1", Duration.ofSeconds(10));
      ApplicationContextRunner withWorker =
          application.withBean(
              Partitions.class, () -> Partitions.builder(leases, settings, 1).start(_ -> {}));

      withWorker.run(context -> assertThat(context).hasNotFailed());
      withWorker
          .withBean(MeterRegistry.class, () -> registry)
          .run(_ -> assertThat(registry.getMeters()).hasSize(10));

      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  void remoteClientIsConfiguredUnlessDisabledOrTheApplicationHasAProvider() {
    String connect = "leasehold.connect=invalid";
    application
        .withPropertyValues(connect)
        .run(context ->
            assertThat(analysisOf(context.getStartupFailure()).getDescription())
                .contains("Invalid leasehold.connect"));
    application
        .withPropertyValues(connect, "leasehold.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(LeaseProvider.class));
    withLeases
        .withPropertyValues(connect)
        .run(context -> assertThat(context).hasSingleBean(LeaseProvider.class));
  }

  @Test
  void applicationWithoutNodePropertiesGetsNoBeans() {
    application
        .withPropertyValues(
            "leasehold.port=tcp://127.0.0.1:80",
            "leasehold.locks.ttl=3s",
            "leasehold.members=",
            "leasehold.role=auto",
            "leasehold.bootstrap=false",
            "leasehold.tls.client-key=k")
        .run(context ->
            assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(LeaseProvider.class)
                .doesNotHaveBean(LockRegistry.class)
                .doesNotHaveBean(HealthIndicator.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster=shop",
        "id=n1",
        "dir=data",
        "members.n1=127.0.0.1:7101",
        "bindPort=7101",
        "tls.key=n1.key"
      })
  void incompletePropertiesFailTheStart(String property) {
    application
        .withPropertyValues("leasehold." + property)
        .run(context -> {
          assertThat(context).hasFailed();
          FailureAnalysis analysis = analysisOf(requireNonNull(context.getStartupFailure()));
          assertThat(analysis.getDescription()).contains("missing required settings");
          assertThat(analysis.getAction()).contains("leasehold.enabled=false");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "role=auto, id=, missing required settings: leasehold.id",
    "role=auto, members=n1, Invalid leasehold.members",
    "role=member, id=n9, must be one of the members",
    "role=atuo, id=n9, Invalid leasehold.role"
  })
  void invalidMemberSettingsNeverFallBackToTheClientRole(
      String role, String mistake, String message) {
    String[] more = {"leasehold." + role, "leasehold." + mistake, "leasehold.client-port=7201"};
    application
        .withPropertyValues(NODE)
        .withPropertyValues(more)
        .run(context ->
            assertThat(analysisOf(requireNonNull(context.getStartupFailure())).getDescription())
                .contains(message));
    withLeases
        .withPropertyValues(NODE)
        .withPropertyValues(more)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "auto"})
  void roleThatNeedsMembersFailsWithOnlySeeds(String role) {
    remoteClient()
        .withPropertyValues("leasehold.role=" + role)
        .run(context -> assertThat(context).getFailure().hasMessageContaining("leasehold.members"));
  }

  @Test
  void applicationsOwnEndpointKeepsItsId() {
    remoteClient().run(context -> assertThat(context).hasSingleBean(LeaseholdEndpoint.class));
    remoteClient()
        .withBean("own", OwnEndpoint.class)
        .run(context -> assertThat(context).doesNotHaveBean(LeaseholdEndpoint.class));
  }

  @Endpoint(id = "leasehold")
  static final class OwnEndpoint {}

  private ApplicationContextRunner remoteClient() {
    return application.withPropertyValues(
        "leasehold.cluster=shop",
        "leasehold.connect=127.0.0.1:" + FreeMembers.named("closed").port(),
        "leasehold.close-timeout=0");
  }

  @Test
  void shedLockProviderNeedsNoProperties() {
    application
        .withBean(LeaseProvider.class, InMemoryLeases::create)
        .run(context -> assertThat(context).hasSingleBean(LeaseLockProvider.class));
  }

  @ParameterizedTest
  @CsvSource({"5s, true", "'', false"})
  void shedLockTtlShortensTheLeaseOfARunningTask(String ttl, boolean isShort) {
    Duration atMost = Duration.ofMinutes(30);
    withLeases
        .withPropertyValues("leasehold.shedlock.ttl=" + ttl)
        .run(context -> {
          SimpleLock lock =
              context
                  .getBean(LockProvider.class)
                  .lock(new LockConfiguration(Instant.now(), "job", atMost, Duration.ZERO))
                  .orElseThrow();
          LeaseInspector inspector = context.getBean(LeaseProvider.class).inspector();
          Duration leaseTtl =
              inspector.find("job").toCompletableFuture().join().orElseThrow().ttl();
          lock.unlock();

          assertThat(leaseTtl.compareTo(Duration.ofSeconds(5)) <= 0).isEqualTo(isShort);
        });
  }

  @Test
  void applicationsOwnShedLockProviderIsUsed() {
    withLeases
        .withBean(LockProvider.class, () -> _ -> Optional.empty())
        .run(context -> assertThat(context).doesNotHaveBean(LeaseLockProvider.class));
  }

  @Test
  void nodeCanBeSwitchedOff() {
    application
        .withPropertyValues(NODE)
        .withPropertyValues("leasehold.enabled=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LeaseProvider.class));
    withLeases
        .withPropertyValues("leasehold.enabled=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LockRegistry.class));
  }

  @ParameterizedTest
  @CsvSource({
    "true, true",
    "1, true",
    "yes, true",
    "ON, true",
    "'', true",
    "false, false",
    "0, false",
    "off, false"
  })
  void everySpellingOfTheSwitchSelectsTheSameBeans(String value, boolean on) {
    try (InMemoryLeases leases = InMemoryLeases.create()) {
      LeaseSettings orders = LeaseSettings.of("orders", "n1", Duration.ofSeconds(10));
      withLeases
          .withPropertyValues("leasehold.enabled=" + value)
          .withBean(Partitions.class, () -> Partitions.builder(leases, orders, 1).start(_ -> {}))
          .withBean(
              Singleton.class,
              () -> Singleton.builder(leases, orders.withName("poller")).start(_ -> {}))
          .run(context ->
              assertThat(
                      List.<Class<?>>of(
                          LockProvider.class,
                          LockRegistry.class,
                          LeaseholdWorkMetersAutoConfiguration.class))
                  .allSatisfy(
                      type -> assertThat(context.getBeansOfType(type)).hasSize(on ? 1 : 0)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"locks.ttl=soon", "shedlock.ttl=soon", "misspelled=1"})
  void invalidLockSettingFailsTheStart(String property) {
    withLeases
        .withPropertyValues("leasehold." + property, "leasehold.enabled=yes")
        .run(context -> assertThat(context).hasFailed());
  }

  @ParameterizedTest
  @CsvSource({
    "true, off, false",
    "true, 0, false",
    "true, '', true",
    "no, '', false",
    "no, yes, true"
  })
  void livenessAcceptsEverySpelling(String indicator, String liveness, boolean on) {
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                ApplicationAvailabilityAutoConfiguration.class,
                LeaseholdLivenessAutoConfiguration.class))
        .withBean(RaftLeases.class, () -> fail("started"), member -> member.setLazyInit(true))
        .withPropertyValues(
            "management.health.leasehold.enabled=" + indicator,
            "management.health.leasehold.liveness=" + liveness)
        .run(context -> assertThat(context.containsBean("leaseholdLiveness")).isEqualTo(on));
  }

  @Test
  void missingPropertiesAreListedInOneMessage() {
    application
        .withPropertyValues("leasehold.members[0]=n1=127.0.0.1:7101", "leasehold.cluster=shop")
        .run(context ->
            assertThat(analysisOf(requireNonNull(context.getStartupFailure())).getDescription())
                .isEqualTo("missing required settings: leasehold.id, leasehold.dir"));
  }

  @Test
  void startFailureIsReportedEvenWithLazyInitialization(@TempDir Path directory)
      throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    application
        .withPropertyValues(NODE)
        .withPropertyValues("leasehold.dir=" + file)
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .run(context -> {
          FailureAnalysis analysis = analysisOf(requireNonNull(context.getStartupFailure()));
          assertThat(analysis.getCause()).isInstanceOf(StoreStartException.class);
          assertThat(analysis.getDescription()).contains(file.toString());
        });
  }

  @Test
  void applicationsOwnProviderIsUsed() {
    withLeases
        .withPropertyValues(NODE)
        .run(context -> {
          assertThat(context).doesNotHaveBean(RaftLeases.class);
          FencedLock lock = context.getBean(LeaseLockRegistry.class).obtain("printer");
          assertThat(lock).hasToString("FencedLock[locks/printer, n1]");
          assertThat(lock.tryLock()).isTrue();
          lock.unlock();
        });
  }

  @Test
  void applicationsOwnLockRegistryIsUsed() {
    withLeases
        .withBean(LockRegistry.class, DefaultLockRegistry::new)
        .run(context -> assertThat(context).doesNotHaveBean(LeaseLockRegistry.class));
  }

  @Test
  void lockRegistryUsesTheConfiguredPrefixAndOwner() {
    withLeases
        .withPropertyValues(
            "leasehold.locks.prefix=app:", "leasehold.locks.owner=pod-7", "leasehold.locks.ttl=3s")
        .run(context ->
            assertThat(context.getBean(LeaseLockRegistry.class).obtain("printer"))
                .hasToString("FencedLock[app:printer, pod-7]"));
  }

  @Test
  void springBoot3IsRejectedWithTheRemedy() {
    assertThatIllegalStateException()
        .isThrownBy(() -> BootVersionCheck.check("3.5.16"))
        .withMessageContainingAll("4.0 or later", "3.5.16", "upgrade Spring Boot");
  }

  @Test
  void applicationWithoutOptionalLibrariesGetsOnlyTheProvider() {
    withLeases
        .withClassLoader(
            new FilteredClassLoader(
                LockRegistry.class.getPackageName(),
                HealthIndicator.class.getPackageName(),
                "org.springframework.boot.actuate",
                LockProvider.class.getPackageName()))
        .run(context -> {
          assertThat(context).hasNotFailed().hasSingleBean(LeaseProvider.class);
          assertThat(context)
              .doesNotHaveBean("leaseLockRegistry")
              .doesNotHaveBean("leaseholdLockProvider");
          assertThat(context).doesNotHaveBean("leaseholdHealthIndicator");
        });
  }
}
