package io.leasehold.raft;

import io.leasehold.Internal;
import io.leasehold.raft.SettingSource.Value;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.text.Padding;
import io.leasehold.text.Quoted;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the values of a source. An error is an {@link IllegalArgumentException} that names the
 * key, the value and its origin.
 *
 * @hidden
 */
@Internal
public final class SettingValues {

  private static final QueuedLogger LOG = QueuedLogger.of(SettingValues.class);

  /**
   * Synonyms for "off". If a setting's default is one of these words, any of them leaves the
   * setting unset. "false" is included because YAML converts "off" to it.
   */
  private static final Set<String> OFF = Set.of("off", "closed", "none", "never", "no", "false");

  private final SettingSource source;
  private final Map<Setting, String> normalized = new ConcurrentSkipListMap<>();

  public SettingValues(SettingSource source) {
    this.source = source;
  }

  public Optional<Value> find(Setting setting) {
    return source
        .find(setting)
        .filter(
            value ->
                !isOff(setting.defaultText())
                    || !isOff(value.text())
                    || setting.syntax().type() == Boolean.class);
  }

  private static boolean isOff(String text) {
    return OFF.contains(Padding.strip(text).toLowerCase(Locale.ROOT));
  }

  public boolean has(Setting setting) {
    return find(setting).isPresent();
  }

  /** Returns the settings of a group that have a value. */
  public List<Setting> given(Predicate<Setting> group) {
    return Setting.where(it -> group.test(it) && has(it));
  }

  public boolean isStrict() {
    return get(Setting.STRICT, Syntax.BOOLEAN::parse).orElse(false);
  }

  /** Parses a value; empty if it is unset, or unusable and tolerated. */
  public <T> Optional<T> get(Setting setting, Function<String, T> parser) {
    return find(setting).flatMap(value -> parse(value, parser, source.toleratesInvalid(setting)));
  }

  /** Parses a value; empty, after a warning, if it is unusable and tolerable. */
  public <T> Optional<T> parse(Value value, Function<String, T> parser, boolean tolerable) {
    Setting setting = value.setting();
    boolean strict = setting != Setting.STRICT && isStrict();
    try {
      String text = value.text();
      if (!setting.isSecret()) {
        var unused = strict ? TextSource.unquoted(text) : text;
        text = value.normalizer().apply(text);
        normalized.put(setting, text);
      }
      return Optional.of(parser.apply(text));
    } catch (IllegalArgumentException e) {
      report(
          "invalid %s: %s %s"
              .formatted(
                  value.name(), Quoted.line(String.valueOf(e.getMessage())), value.details()),
          tolerable);
      return Optional.empty();
    }
  }

  /**
   * Checks the syntax of values that this instance's role might not read. Skips paths, because
   * their files may exist only on other hosts.
   */
  public void checkSyntax(Predicate<Setting> group) {
    for (Setting setting : given(it -> group.test(it) && !it.syntax().isPath())) {
      var unused = get(setting, setting.syntax()::parse);
    }
  }

  /** Throws, unless the problem is tolerable and strict is off. Then it warns. */
  public void report(String problem, boolean tolerable) {
    if (!tolerable || isStrict()) {
      throw new IllegalArgumentException(problem);
    }
    LOG.warn("Ignoring a configuration error, because strict is off: {}", problem);
  }

  /** Reports the given settings of a group as having no effect. The message has one %s for them. */
  public void reportUnused(Predicate<Setting> group, String message) {
    List<Setting> unused = given(group);
    if (!unused.isEmpty()) {
      report(message.replace("%s", describe(unused)), source.toleratesUnused());
    }
  }

  /** Reports blank values, which a template leaves if a variable is missing. */
  public void reportBlank(Predicate<Setting> group, boolean tolerable) {
    for (Setting setting : Setting.where(group)) {
      source
          .findBlank(setting)
          .ifPresent(blank -> report(blank + " is blank; set or remove it", tolerable));
    }
  }

  /** Reports unknown and missing keys together, because one is often the other misspelled. */
  public void require(Setting... required) {
    requireFor(List.of(), required);
  }

  void requireFor(List<Setting> dependents, Setting... required) {
    List<Setting> missing = Stream.of(required).filter(it -> !has(it)).toList();
    List<String> problems = new ArrayList<>();
    if (!missing.isEmpty()) {
      problems.add(
          "missing required settings: "
              + String.join(", ", missing.stream().map(source::name).toList())
              + (dependents.isEmpty() ? "" : ", needed by " + describe(dependents)));
    }
    if (!source.unknown().isEmpty()) {
      problems.add(
          "unknown settings: " + String.join(", ", source.unknown().stream().limit(20).toList()));
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  public SettingSource source() {
    return source;
  }

  /** Lists the names, values and origins of those settings that are set. */
  public String describe(List<Setting> settings) {
    return settings.stream()
        .flatMap(it -> find(it).stream())
        .map(Value::toString)
        .collect(Collectors.joining(", "));
  }

  /** Starts a provider. If that fails, adds the origin of each file or address in the message. */
  public <T> T explaining(Supplier<T> start) {
    try {
      return start.get();
    } catch (StoreStartException e) {
      throw new StoreStartException(explain(String.valueOf(e.getMessage())), e.getCause());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(explain(String.valueOf(e.getMessage())), e);
    }
  }

  /** Adds the origin of each file, host, port or cluster name that a message mentions. */
  public String explain(String message) {
    List<Setting> mentioned = new ArrayList<>();
    normalized.forEach(
        (setting, text) -> {
          String shown = setting.syntax().isPath() ? new File(text).getPath() : text;
          if ((setting.syntax().isPath() || setting.name().matches("CLUSTER|.*_(HOST|PORT)"))
              && Pattern.compile("(?<![\\w.-])" + Pattern.quote(shown) + "(?![\\w-])")
                  .matcher(message)
                  .find()) {
            mentioned.add(setting);
          }
        });
    return mentioned.isEmpty() ? message : message + "; see " + describe(mentioned);
  }
}
