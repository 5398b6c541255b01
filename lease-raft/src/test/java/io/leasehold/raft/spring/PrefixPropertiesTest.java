package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.MemberConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Every way to write client-prefixes either takes effect or fails the start. */
final class PrefixPropertiesTest {

  private static final Map<String, String> MEMBER =
      Map.of(
          "leasehold.cluster",
          "shop",
          "leasehold.id",
          "n1",
          "leasehold.members",
          "n1=127.0.0.1:7101",
          "leasehold.dir",
          "unused",
          "leasehold.client-port",
          "7201");

  @ParameterizedTest
  @ValueSource(strings = {"a=x/, a=%2C+%20é, *=*", "a = x/\na=%2c+%20%C3%A9\n*=*\n"})
  void prefixRulesAreSplitAndPercentDecoded(String value) {
    assertThat(read(source("client-prefixes=" + value)).clientPrefixes())
        .isEqualTo(Map.of("a", Set.of("x/", ",+ é"), "*", Set.of("")));
  }

  @Test
  void indexedVariablesFormAList() {
    assertThat(
            read(new SystemEnvironmentPropertySource(
                    "systemEnvironment",
                    Map.of(
                        "LEASEHOLD_CLIENT_PREFIXES_0",
                        "a=x/",
                        "LEASEHOLD_CLIENT_PREFIXES_1",
                        "b=y/")))
                .clientPrefixes())
        .containsOnlyKeys("a", "b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        ",",
        "off",
        "a",
        "a=",
        "=x/",
        "a:x/",
        "a=x/,y/",
        "a=x/ y/",
        "a=x/;b=y/",
        "a=x/*",
        "a=${MISSING}",
        "${MISSING:}",
        "a=50%",
        "a=%FF",
        "a=%0A",
        "\"a=x/\""
      })
  void blankOrMistypedValueFails(String value) {
    Map<String, String> properties = new HashMap<>(MEMBER);
    properties.put("leasehold.client-prefixes", value);

    assertThatThrownBy(() -> MemberConfig.fromProperties(properties))
        .hasMessageContaining("leasehold.client-prefixes");
    assertThatThrownBy(() -> read(new MapPropertySource("test", Map.copyOf(properties))))
        .hasMessageContaining("leasehold.client-prefixes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client-prefixes.a=x/",
        "client-prefixes.a[0]=x/",
        "client-prefixes[0].a=x/",
        "client-prefixes[*]=x/",
        "clientPrefixes.a=x/",
        "client-prefixes[1]=a=x/",
        "client.prefixes[0]=a=x/",
        "client-prefixes=a=x/&client-admins=*"
      })
  void yamlMapOrOtherFormWithoutEffectFails(String entry) {
    assertThatThrownBy(() -> read(source(entry)))
        .isInstanceOf(LeaseholdPropertyException.class)
        .hasMessageContaining("leasehold.client-prefixes");
  }

  @Test
  void configurationBeanThatIgnoresThePropertyFails() {
    LeaseholdProperties properties = bind(source("client-prefixes[0]=a=x/"));

    assertThatThrownBy(() ->
            new LeaseholdAutoConfiguration()
                .raftLeases(MemberConfig.fromProperties(MEMBER), properties, null))
        .hasMessageContaining("withClientPrefixes");
  }

  @Test
  void configurationBeanThatIgnoresTheTokenFloorOrQuotasFails() {
    MemberConfig bean = MemberConfig.fromProperties(MEMBER);

    assertThatThrownBy(() -> bind(source("fencing-token-floor=500")).checkBean(bean))
        .hasMessageContaining("withFencingTokenFloor");
    assertThatThrownBy(() -> bind(source("client-quotas=leases=5")).checkBean(bean))
        .hasMessageContaining("withClientQuotas");
    bind(source("fencing-token-floor=500")).checkBean(bean.withFencingTokenFloor(500));
    bind(source("fencing-token-floor=0")).checkBean(bean);
  }

  private static PropertySource<?> source(String entries) {
    return new MapPropertySource(
        "test",
        Stream.of(entries.split("&", -1))
            .map(entry -> entry.split("=", 2))
            .collect(Collectors.toMap(entry -> "leasehold." + entry[0], entry -> entry[1])));
  }

  private static MemberConfig read(PropertySource<?> source) {
    LeaseholdProperties properties = bind(source);
    MemberConfig config = properties.member();
    properties.checkBean(config);
    return config;
  }

  private static LeaseholdProperties bind(PropertySource<?> source) {
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment.getPropertySources().addFirst(new MapPropertySource("member", Map.copyOf(MEMBER)));
    environment.getPropertySources().addFirst(source);
    return new LeaseholdProperties(environment, new DefaultListableBeanFactory());
  }
}
