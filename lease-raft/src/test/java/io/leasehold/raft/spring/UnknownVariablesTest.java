package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.RemoteLeasesConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Spring and plain Java treat a {@code LEASEHOLD_*} variable that is no setting alike. */
final class UnknownVariablesTest {

  private static final Map<String, String> CLIENT =
      Map.of("LEASEHOLD_CLUSTER", "shop", "LEASEHOLD_CONNECT", "127.0.0.1:7201");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "VERSION",
        "HOME",
        "UID",
        "GID",
        "USER",
        "PORT",
        "HOST",
        "URL",
        "SHA256",
        "GPG_KEY",
        "JAVA_OPTS",
        "LOG_DIR",
        "BUILD_ID",
        "CLIENT_VERSION",
        "CONTEXT",
        "1"
      })
  void unrelatedNameIsIgnoredAsAVariableButNotAsAProperty(String name) {
    Map<String, String> variables = clientWith(name);
    assertThat(RemoteLeasesConfig.fromEnvironment(variables).cluster()).isEqualTo("shop");
    assertThat(springWarnings(environmentOf(variables))).isEmpty();

    String property = "leasehold." + name.toLowerCase(Locale.ROOT).replace('_', '-');
    Map<String, String> properties =
        Map.of("leasehold.cluster", "shop", "leasehold.connect", "127.0.0.1:7201", property, "1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RemoteLeasesConfig.fromProperties(properties))
        .withMessageContaining("unknown settings: " + property);
    assertThatThrownBy(() -> springWarnings(new MapPropertySource("file", Map.copyOf(properties))))
        .hasMessageContaining("unknown settings");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ROEL",
        "BOOTSTARP",
        "REQUEST_TIMOUT",
        "CLIENT_PREFIX",
        "CLIENT_PREFIX_0",
        "MEMBER_N1",
        "CLIENT_PREFIXES_BILLING",
        "PREFIXES",
        "CLUSTER_NAME",
        "ELECTION_TIMEOUT",
        "MAX_CALLS",
        "TLS_CERT",
        "TLS_CA",
        "TLS_ENABLED",
        "SSL_KEYSTORE"
      })
  void nearMissOfASettingFails(String name) {
    Map<String, String> variables = clientWith(name);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RemoteLeasesConfig.fromEnvironment(variables))
        .withMessageContaining("unknown settings: LEASEHOLD_" + name);
    assertThatThrownBy(() -> springWarnings(environmentOf(variables)))
        .hasMessageContainingAll("unknown settings", "LEASEHOLD_" + name);
  }

  private static Map<String, String> clientWith(String name) {
    Map<String, String> variables = new HashMap<>(CLIENT);
    variables.put("LEASEHOLD_" + name, "1");
    return variables;
  }

  private static PropertySource<?> environmentOf(Map<String, String> variables) {
    return new SystemEnvironmentPropertySource("systemEnvironment", Map.copyOf(variables));
  }

  private static List<String> springWarnings(PropertySource<?> source) {
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment.getPropertySources().addFirst(source);
    ConfigurationPropertySources.attach(environment);
    List<String> warnings = new ArrayList<>();
    UnknownProperties.report(new SpringSource(environment), warnings::add);
    return warnings;
  }
}
