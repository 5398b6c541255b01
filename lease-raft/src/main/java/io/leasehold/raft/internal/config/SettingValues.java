package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.InputText;
import io.leasehold.store.logging.QueuedLogger;
import java.io.File;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the values of a source. An error is an {@link IllegalArgumentException} that names the
 * key, the value and its origin.
 */
public final class SettingValues {

  private static final QueuedLogger LOG = QueuedLogger.of(SettingValues.class);

  /**
   * Synonyms for "off". If a setting's default is one of these words, any of them leaves the
   * setting unset. "false" is included because YAML converts "off" to it.
   */
  private static final Set<String> OFF = Set.of("off", "closed", "none", "never", "no", "false");

  private final SettingSource source;
  private final Consumer<String> warnings;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final Map<Setting, String> normalized = new ConcurrentSkipListMap<>();

  /** Creates values whose warnings go to the log. */
  public SettingValues(SettingSource source) {
    this(source, warning -> LOG.warn("{}", warning));
  }

  public SettingValues(SettingSource source, Consumer<String> warnings) {
    this.source = source;
    this.warnings = warnings;
  }

  public Optional<Value> find(Setting setting) {
    return source
        .find(setting)
        .filter(value ->
            !isOff(setting.defaultText())
                || !isOff(value.text())
                || setting.syntax().type() == Boolean.class);
  }

  private static boolean isOff(String text) {
    return OFF.contains(InputText.strip(text).toLowerCase(Locale.ROOT));
  }

  public boolean has(Setting setting) {
    return find(setting).isPresent();
  }

  /** Returns the settings of a group that have a value. */
  public List<Setting> given(Predicate<Setting> group) {
    return Setting.where(it -> group.test(it) && has(it));
  }

  /** Parses a value; empty if it is unset. */
  public <T> Optional<T> get(Setting setting, Function<String, T> parser) {
    return find(setting).map(value -> parse(value, parser));
  }

  private <T> T parse(Value value, Function<String, T> parser) {
    try {
      String text = value.text();
      if (!value.setting().isSecret()) {
        var _ = TextSource.unquoted(text);
        text = value.normalizer().apply(text);
        normalized.put(value.setting(), text);
      }
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid %s: %s %s"
              .formatted(
                  value.name(), Quoted.line(String.valueOf(e.getMessage())), value.details()));
    }
  }

  /**
   * Checks the syntax of values that this instance's role might not read. Skips paths, because
   * their files may exist only on other hosts.
   */
  public void checkSyntax(Predicate<Setting> group) {
    for (Setting setting : given(it -> group.test(it) && !it.syntax().isPath())) {
      var _ = get(setting, setting.syntax()::parse);
    }
  }

  /** Reports an unknown or unused key: throws, or warns once if strict is off. */
  public void reportIgnored(String problem) {
    if (get(Setting.STRICT, Syntax.BOOLEAN::parse).orElse(true)) {
      throw new IllegalArgumentException(
          "%s. With %s=false, this is only a warning"
              .formatted(problem, source.name(Setting.STRICT)));
    }
    if (reported.add(problem)) {
      warnings.accept("Ignoring a configuration error, because strict is off: " + problem);
    }
  }

  /** Reports keys that name no setting, as {@link SettingNames#describeUnknown} describes them. */
  public void reportUnknown(Collection<String> keys) {
    if (!keys.isEmpty()) {
      reportIgnored(listUnknown(keys) + "; correct or remove them");
    }
  }

  private static String listUnknown(Collection<String> keys) {
    return "unknown settings: " + String.join(", ", keys.stream().limit(20).toList());
  }

  /** Reports the given settings of a group as having no effect. The message has one %s for them. */
  public void reportUnused(Predicate<Setting> group, String message) {
    List<Setting> unused = given(group);
    if (!unused.isEmpty()) {
      reportIgnored(message.replace("%s", describe(unused)));
    }
  }

  /**
   * Rejects a value that includes a second setting, such as a restriction, which would have no
   * effect. The error omits the value, which may contain a password.
   */
  void rejectSecondSettings() {
    for (Setting setting : Setting.values()) {
      Optional<Value> value = source.find(setting);
      Optional<String> second = value.map(Value::text).flatMap(SettingNames::assignedIn);
      if (second.isPresent()) {
        throw new IllegalArgumentException(
            "%s (from %s) contains the setting %s, which would have no effect; put that setting on its own line%s"
                .formatted(
                    value.orElseThrow().name(),
                    Quoted.line(value.orElseThrow().origin()),
                    second.get(),
                    setting == Setting.DIR
                        ? ", and if a member has run with this value, move its data to the corrected path"
                        : ""));
      }
    }
  }

  /** Rejects blank values, which a template leaves if a variable is missing. */
  public void rejectBlank(Predicate<Setting> group) {
    for (Setting setting : Setting.where(group)) {
      Optional<Value> blank = source.findBlank(setting);
      if (blank.isPresent()) {
        throw new IllegalArgumentException(blank.get() + " is blank; set or remove it");
      }
    }
  }

  /** Reports unknown and missing keys together, because one is often the other misspelled. */
  public void require(Setting... required) {
    requireFor(List.of(), required);
  }

  void requireFor(List<Setting> dependents, Setting... required) {
    List<Setting> missing = Stream.of(required).filter(it -> !has(it)).toList();
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(
          "missing required settings: "
              + String.join(", ", missing.stream().map(source::name).toList())
              + (dependents.isEmpty() ? "" : ", needed by " + describe(dependents))
              + (source.unknown().isEmpty() ? "" : "; " + listUnknown(source.unknown())));
    }
    reportUnknown(source.unknown());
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
    normalized.forEach((setting, text) -> {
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
