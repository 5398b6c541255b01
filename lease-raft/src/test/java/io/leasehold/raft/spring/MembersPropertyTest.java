package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class MembersPropertyTest {

  private static final Map<String, Object> MAP =
      Map.of("leasehold.members.n1", "a:1", "leasehold.members.n2", "b:2");

  private static List<String> read(Map<String, Object> file, Map<String, Object> variables) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addLast(new MapPropertySource("file", file));
    environment
        .getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
    return Member.parseAll(
            MembersProperty.read(new SpringSource(environment).sources(), environment))
        .stream()
        .map(Member::text)
        .sorted()
        .toList();
  }

  static List<Map<String, Object>> forms() {
    return List.of(
        MAP,
        Map.of("leasehold.members", "n1=a:1, n2=b:2,"),
        Map.of("leasehold.members", "n1 = a:1\nn2 = b:2\n"),
        Map.of("leasehold.members[0]", "n1=a:1", "leasehold.members[1]", "n2=b:2"),
        Map.of("leasehold.members.n1", "${first}:1", "leasehold.members.n2", "b:2", "first", "a"));
  }

  @ParameterizedTest
  @MethodSource("forms")
  void allFormsAreEquivalent(Map<String, Object> file) {
    assertThat(read(file, Map.of())).containsExactly("n1=a:1", "n2=b:2");
  }

  @ParameterizedTest
  @CsvSource({".Shop_App-1,Shop_App-1", ".eu.n1,eu.n1", "[1],1"})
  void mapKeysKeepTheirSpelling(String key, String id) {
    assertThat(read(Map.of("leasehold.members" + key, "a:1"), Map.of()))
        .containsExactly(id + "=a:1");
  }

  @Test
  void variableOverridesOneEntryOfAMap() {
    assertThat(read(MAP, Map.of("LEASEHOLD_MEMBERS_N2", "c:3")))
        .containsExactly("n1=a:1", "n2=c:3");
  }

  @Test
  void listReplacesAMapOfLowerPrecedence() {
    assertThat(read(MAP, Map.of("LEASEHOLD_MEMBERS", "n3=c:3"))).containsExactly("n3=c:3");
    assertThat(read(MAP, Map.of("LEASEHOLD_MEMBERS_0", "n3=c:3"))).containsExactly("n3=c:3");
  }

  /** Replacing the list would make n1 bootstrap a cluster of its own. */
  @Test
  void mapEntryOverAListIsRejected() {
    assertThatThrownBy(() ->
            read(
                Map.of("leasehold.members", "n1=a:1,n2=b:2"),
                Map.of("LEASEHOLD_MEMBERS_N1", "c:3")))
        .isInstanceOf(LeaseholdPropertyException.class)
        .hasMessageContaining("use one form");
  }
}
