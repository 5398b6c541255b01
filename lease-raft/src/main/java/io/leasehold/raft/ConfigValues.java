package io.leasehold.raft;

import io.leasehold.text.Padding;
import io.leasehold.text.Quoted;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Leasehold settings among properties or environment variables, as text. Not thread-safe. */
final class ConfigValues {

  /** {@code Properties.load} leaves a byte order mark on the first key, as UTF-8 or as Latin-1. */
  private static final Pattern PREFIXED = Pattern.compile("(?i)(?:\uFEFF|ï»¿)?leasehold[._](.*)");

  /** Settings of the integrations and the command line, which share the prefix. */
  private static final Pattern OTHER_COMPONENTS =
      Pattern.compile(
          "(?i)enabled|meters.?by.?lease|token_file|fencing_token|(locks|shedlock|logging|pekko)[._].+");

  /** Variables that Kubernetes injects for a Service named leasehold or leasehold-something. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://)");

  /** One member: {@code members[0]}, {@code MEMBERS_0} or {@code members.n1}. */
  private static final Pattern MEMBER =
      Pattern.compile("(?i)members(?:\\[\\d+]|_\\d+_?|\\.(?<id>.+))");

  /** One element of another list: {@code connect[0]} or {@code CONNECT_0}. */
  private static final Pattern ELEMENT =
      Pattern.compile("(?i)(connect|client[._-]?(?:revokers|admins))(?:\\[\\d+]|_\\d+_?)");

  private final Function<ConfigKey, String> spelling;
  private final Map<ConfigKey, String> values = new EnumMap<>(ConfigKey.class);
  private final List<String> unknown = new ArrayList<>();

  /**
   * @param spelling the name of a key in error messages
   */
  ConfigValues(Map<String, String> source, Function<ConfigKey, String> spelling) {
    this.spelling = spelling;
    StringJoiner members = new StringJoiner(",");
    Map<ConfigKey, String> lists = new EnumMap<>(ConfigKey.class);
    for (Map.Entry<String, String> entry : new TreeMap<>(source).entrySet()) {
      Matcher prefixed = PREFIXED.matcher(entry.getKey());
      String value = Objects.requireNonNullElse(entry.getValue(), "");
      if (!prefixed.matches()
          || OTHER_COMPONENTS.matcher(prefixed.group(1)).matches()
          || SERVICE_LINK.matcher(entry.getKey() + "=" + value).lookingAt()) {
        continue;
      }
      Matcher member = MEMBER.matcher(prefixed.group(1));
      Matcher element = ELEMENT.matcher(prefixed.group(1));
      if (member.matches()) {
        members.add(member.group("id") == null ? value : member.group("id") + "=" + value);
      } else if (element.matches()) {
        lists.merge(ConfigKey.find(element.group(1)).orElseThrow(), value, (a, b) -> a + "," + b);
      } else {
        ConfigKey.find(prefixed.group(1))
            .ifPresentOrElse(key -> put(key, value), () -> unknown.add(entry.getKey()));
      }
    }
    lists.forEach(this::put);
    put(ConfigKey.MEMBERS, members.toString());
  }

  /** Includes the defaults and the values that are not strings. */
  static Map<String, String> asText(Properties properties) {
    Map<String, String> text = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> text.put(key, properties.getProperty(key)));
    properties.forEach((key, value) -> text.put(key.toString(), value.toString()));
    return text;
  }

  private void put(ConfigKey key, String value) {
    if (value.isBlank()) {
      return;
    }
    String previous = values.put(key, value);
    if (previous != null && !previous.equals(value)) {
      throw new IllegalArgumentException(
          name(key) + " is set in two spellings with different values; keep one");
    }
  }

  /** Reports unknown and missing keys together, because one is often the other misspelled. */
  void checkKeys(List<ConfigKey> required) {
    List<String> missing = required.stream().filter(key -> !has(key)).map(spelling).toList();
    List<String> problems = new ArrayList<>();
    if (!missing.isEmpty()) {
      problems.add("missing required settings: " + String.join(", ", missing));
    }
    if (!unknown.isEmpty()) {
      problems.add("unknown settings: " + Quoted.line(String.join(", ", unknown)));
      problems.add(
          "the known settings are " + Stream.of(ConfigKey.values()).map(spelling).toList());
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  boolean has(ConfigKey key) {
    return values.containsKey(key);
  }

  String name(ConfigKey key) {
    return spelling.apply(key);
  }

  /** Returns a value with its surrounding whitespace, which may be part of a password. */
  Optional<String> verbatim(ConfigKey key) {
    return Optional.ofNullable(values.get(key));
  }

  /** Parses a value, naming the key if the parser rejects it. */
  <T> Optional<T> get(ConfigKey key, Function<String, T> parser) {
    return naming(
        List.of(key),
        () -> verbatim(key).map(Padding::strip).map(ConfigValues::requireUnquoted).map(parser));
  }

  /** Properties and Docker env files keep quotes, which would make an absolute path relative. */
  private static String requireUnquoted(String value) {
    if (value.startsWith("\"") || value.startsWith("'")) {
      throw new IllegalArgumentException(
          "the value includes quotes: " + Quoted.line(value) + "; remove them");
    }
    return value;
  }

  /** Runs a step, naming the keys if it rejects their values. */
  <T> T naming(List<ConfigKey> keys, Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      String names = keys.stream().map(spelling).collect(Collectors.joining(" or "));
      throw new IllegalArgumentException("invalid " + names + ": " + e.getMessage(), e);
    }
  }
}
