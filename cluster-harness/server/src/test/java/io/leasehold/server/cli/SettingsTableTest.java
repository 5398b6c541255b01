package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.Syntax;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that hold for every row of the settings table. */
final class SettingsTableTest {

  private static final Map<String, String> REQUIRED =
      Map.of("cluster", "shop", "id", "n1", "members", "n1=a:1,n2=b:2", "dir", "data");
  private static final List<ConfigInput> SOURCES =
      List.of(
          ConfigInput.PROPERTIES,
          ConfigInput.VARIABLES,
          ConfigInput.SPRING,
          ConfigInput.NODE_FLAGS);

  /** All four sources give the same configuration, or all reject the settings. */
  @Test
  void allSourcesGiveTheSameConfiguration() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    int accepted = 0;
    for (int round = 0; round < 150; round++) {
      boolean member = random.nextBoolean();
      Map<String, String> settings = generate(random, member);
      List<Map<String, String>> results =
          SOURCES.stream().map(source -> read(source, settings, member)).toList();

      assertThat(results).as("seed %s: %s", seed, settings).containsOnly(results.getFirst());
      accepted += results.getFirst().isEmpty() ? 0 : 1;
    }
    assertThat(accepted).as("valid configurations of seed %s", seed).isBetween(50, 145);
  }

  private static Map<String, String> generate(Random random, boolean member) {
    Map<String, String> settings = new TreeMap<>();
    boolean tls = random.nextBoolean();
    for (Setting setting : Setting.where(it -> it.scope() != Scope.SPRING && !it.isSecret())) {
      if ((tls || !key(setting).startsWith("tls.")) && random.nextInt(3) == 0) {
        settings.put(key(setting), random.nextInt(60) == 0 ? "?!" : sample(setting, random));
      }
    }
    if (tls) {
      // Without trusted-password-file, flags would fall back to the member's password, unlike the
      // other sources.
      for (String file : List.of("key", "client-key", "trusted", "trusted-password-file")) {
        settings.putIfAbsent("tls." + file, file);
      }
    }
    settings.putAll(REQUIRED);
    settings.putAll(Map.of("strict", "true", "role", member ? "member" : "client"));
    settings.putIfAbsent("client-port", "7201");
    return settings;
  }

  private static String sample(Setting setting, Random random) {
    int n = 1 + random.nextInt(50);
    return switch (setting.syntax().label()) {
      case "BOOLEAN" -> String.valueOf(random.nextBoolean());
      case "DATE" -> List.of("true", "false", "2026-03-31").get(random.nextInt(3));
      case "DURATION" ->
          List.of("%ss", "%s s", "PT%sS", "%s.5s", "%s000ms").get(random.nextInt(5)).formatted(n);
      case "FRACTION" -> "0." + n;
      case "N", "PORT" -> String.valueOf(5_000 + n);
      case "HOST:PORT" -> "host:" + n;
      case "RULES" -> "dns:{id}.example" + n;
      case "ID" -> "ops, app" + n;
      case "ID.RESOURCE=N" -> "*.sessions=9, app.leases=" + n;
      case "ID=PREFIX" -> "ops=*, app=a%2Cb/, app=" + n;
      default -> "name" + n;
    };
  }

  @Test
  void everyDefaultMeansTheSameAsNoValue() {
    for (Setting setting :
        Setting.where(it -> it.scope() != Scope.SPRING && !it.defaultText().isEmpty())) {
      boolean member = setting.appliesTo(Role.MEMBER);
      Map<String, String> settings = new HashMap<>(REQUIRED);
      settings.putAll(Map.of("role", member ? "member" : "client", "client-port", "7201"));
      settings.remove(key(setting));
      Map<String, String> unset = ConfigInput.PROPERTIES.read(settings, member);
      settings.put(key(setting), setting.defaultText());

      assertThat(SOURCES)
          .as(key(setting))
          .allSatisfy(source -> assertThat(read(source, settings, member)).isEqualTo(unset));
    }
  }

  @Test
  void everyDurationAcceptsTheExamplesInItsError() {
    for (Setting setting :
        Setting.where(it -> it.scope() != Scope.SPRING && it.syntax().equals(Syntax.DURATION))) {
      Map<String, String> settings = new HashMap<>(REQUIRED);
      settings.put(key(setting), "60");
      String error = catchThrowable(() -> ConfigInput.PROPERTIES.read(settings, true)).getMessage();

      assertThat(Pattern.compile("\\d+[a-z]+").matcher(error).results().map(MatchResult::group))
          .as(error)
          .isNotEmpty()
          .allSatisfy(example -> {
            settings.put(key(setting), example);
            assertThat(SOURCES).noneMatch(source -> read(source, settings, true).isEmpty());
          });
    }
  }

  @Test
  void manualListsExactlyTheSettingsWithTheirDefaults() throws IOException {
    String manual = Files.readString(Path.of("../../docs/configuration.md"));
    String tables = manual.substring(manual.indexOf("## Settings"), manual.indexOf("## Roles"));

    assertThat(
            Pattern.compile("(?m)^\\| `([^`]+)` \\| (?:`([^`]+)` )?\\|")
                .matcher(tables)
                .results()
                .map(row -> row.group(1) + "=" + Objects.toString(row.group(2), "")))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Setting.values()).map(it -> key(it) + "=" + it.defaultText()).toList());
  }

  private static String key(Setting setting) {
    return setting.property().substring("leasehold.".length());
  }

  /** Returns nothing if the settings are rejected. Omits the subdirectory that a node adds. */
  private static Map<String, String> read(
      ConfigInput source, Map<String, String> settings, boolean member) {
    try {
      Map<String, String> result = new TreeMap<>(source.read(settings, member));
      result.replace("dir", "data" + File.separator + "store", "data");
      return result;
    } catch (RuntimeException rejected) {
      return new TreeMap<>();
    }
  }
}
