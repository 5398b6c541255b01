package io.leasehold.raft.internal.config;

import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.store.config.InputText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;

/** Settings from properties, environment variables or flags. Not thread-safe. */
public final class TextSource implements SettingSource {

  /** {@code Properties.load} leaves a byte order mark on the first key, as UTF-8 or as Latin-1. */
  private static final Pattern PREFIXED =
      Pattern.compile("(?i)(?:\uFEFF|ï»¿)?(?<key>leasehold[._](?<name>.*))");

  /**
   * The Spring-only keys that are ignored. SSL bundle keys are not among them, because ignoring
   * those would silently leave TLS off.
   */
  private static final Pattern SPRING =
      Pattern.compile("(?i)enabled|meters.?by.?lease|(locks|shedlock)[._].+");

  /** One element: {@code connect[0]}, {@code MEMBERS_0} or {@code members.n1}. */
  private static final Pattern ELEMENT =
      Pattern.compile("(?i)members\\.(?<id>.+)|(?<list>.+?)(\\[\\d+]|_\\d+_?)");

  private final Function<Setting, String> spelling;
  private final Map<Setting, Value> values = new EnumMap<>(Setting.class);
  private final Map<Setting, Value> blanks = new EnumMap<>(Setting.class);
  private final Predicate<String> reportsUnknown;
  private final List<String> unknown = new ArrayList<>();

  /**
   * Creates an empty source.
   *
   * @param spelling gives the name under which an error message reports a missing setting
   */
  public TextSource(Function<Setting, String> spelling) {
    this(spelling, _ -> true);
  }

  private TextSource(Function<Setting, String> spelling, Predicate<String> reportsUnknown) {
    this.spelling = spelling;
    this.reportsUnknown = reportsUnknown;
  }

  /** Only a near miss of a setting counts as unknown, because other programs set variables too. */
  public static TextSource ofVariables(Map<String, String> variables) {
    return new TextSource(Setting::variable, SettingNames::isNearMiss)
        .addAll(variables, _ -> "the environment");
  }

  public static TextSource ofProperties(Map<String, String> properties) {
    return of(properties, Setting::property, _ -> "the properties");
  }

  /** Takes the entries that have the prefix. A blank value counts as unset. */
  public static TextSource of(
      Map<String, String> entries,
      Function<Setting, String> spelling,
      UnaryOperator<String> originOfKey) {
    return new TextSource(spelling).addAll(entries, originOfKey);
  }

  private TextSource addAll(Map<String, String> entries, UnaryOperator<String> originOfKey) {
    Map<Setting, Value> lists = new EnumMap<>(Setting.class);
    new TreeMap<>(entries)
        .forEach((key, text) -> add(key, text == null ? "" : text, originOfKey.apply(key), lists));
    lists.values().forEach(this::addOnce);
    return this;
  }

  /** Converts properties to a map, including their defaults and values that are not strings. */
  public static Map<String, String> asText(Properties properties) {
    Map<String, String> text = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> text.put(key, properties.getProperty(key)));
    properties.forEach((key, value) -> text.put(key.toString(), value.toString()));
    return text;
  }

  private void add(String entry, String text, String origin, Map<Setting, Value> lists) {
    Matcher prefixed = PREFIXED.matcher(entry);
    if (!prefixed.matches()
        || SPRING.matcher(prefixed.group("name")).matches()
        || SettingNames.belongsToAnotherComponent(prefixed.group("key"))
        || SettingNames.isServiceLink(entry, text)) {
      return;
    }
    String name = prefixed.group("name");
    Matcher element = ELEMENT.matcher(name);
    boolean isElement = element.matches();
    Setting setting =
        SettingNames.find(
                isElement ? Objects.requireNonNullElse(element.group("list"), "members") : name)
            .filter(it -> it.scope() != Scope.SPRING)
            .filter(it -> !isElement || it.syntax().isList() || it == Setting.MEMBERS)
            .orElse(null);
    if (setting == null) {
      if (!reportsUnknown.test(name)) {
        return;
      }
      Stream<String> known = Setting.where(it -> it.scope() != Scope.SPRING).stream().map(spelling);
      unknown.add(SettingNames.describeUnknown(prefixed.group("key"), origin, known));
    } else if (isElement) {
      Value earlier = lists.get(setting);
      String next = element.group("id") == null ? text : element.group("id") + "=" + text;
      lists.put(
          setting,
          value(
              setting,
              name(setting),
              earlier == null ? next : earlier.text() + "," + next,
              origin));
    } else {
      addOnce(value(setting, prefixed.group("key"), text, origin));
    }
  }

  private void addOnce(Value value) {
    if (value.text().isBlank()) {
      blanks.put(value.setting(), value);
      return;
    }
    Value other = values.put(value.setting(), value);
    if (other != null && !other.text().equals(value.text())) {
      throw new IllegalArgumentException(
          "%s is set in two spellings with different values: %s and %s; keep one"
              .formatted(name(value.setting()), other, value));
    }
  }

  private static Value value(Setting setting, String name, String text, String origin) {
    return new Value(setting, name, text, origin, TextSource::unquoted);
  }

  /** Trims a value. Properties and env files keep quotes, which would make a path relative. */
  public static String unquoted(String text) {
    String value = InputText.strip(text);
    if (value.startsWith("\"") || value.startsWith("'")) {
      throw new IllegalArgumentException("the value includes quotes; remove them");
    }
    return value;
  }

  public void put(Value value) {
    values.put(value.setting(), value);
  }

  public void remove(Setting setting) {
    values.remove(setting);
  }

  /** Adds values of higher precedence. A password and its file count as one setting. */
  public void override(TextSource higher) {
    for (Setting setting : higher.values.keySet()) {
      values.keySet().removeIf(it -> withoutFile(it).equals(withoutFile(setting)));
    }
    values.putAll(higher.values);
    blanks.putAll(higher.blanks);
    unknown.addAll(higher.unknown);
  }

  private static String withoutFile(Setting setting) {
    return setting.name().replace("PASSWORD_FILE", "PASSWORD");
  }

  public List<Value> all() {
    return List.copyOf(values.values());
  }

  @Override
  public Optional<Value> find(Setting setting) {
    return Optional.ofNullable(values.get(setting));
  }

  @Override
  public Optional<Value> findBlank(Setting setting) {
    return Optional.ofNullable(values.containsKey(setting) ? null : blanks.get(setting));
  }

  @Override
  public String name(Setting setting) {
    return spelling.apply(setting);
  }

  @Override
  public List<String> unknown() {
    return List.copyOf(unknown);
  }
}
