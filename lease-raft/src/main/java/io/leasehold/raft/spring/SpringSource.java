package io.leasehold.raft.spring;

import static io.leasehold.raft.internal.config.Setting.CONNECT;
import static io.leasehold.raft.internal.config.Setting.DIR;
import static io.leasehold.raft.internal.config.Setting.FENCING_TOKEN_FLOOR;
import static io.leasehold.raft.internal.config.Setting.LOCKS_OWNER;
import static io.leasehold.raft.internal.config.Setting.LOCKS_PREFIX;
import static io.leasehold.raft.internal.config.Setting.MEMBERS;

import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.RoleChoice;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.SettingNames;
import io.leasehold.raft.internal.config.SettingSource;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.store.config.InputText;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.origin.Origin;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/** Settings from Spring's property sources, in Spring's precedence and notations. */
final class SpringSource implements SettingSource {

  static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("leasehold");

  private final Environment environment;
  private final List<ConfigurationPropertySource> sources;
  private final Binder binder;
  private final Binder applicationBinder;

  /** Reads the environment alone, as conditions must. */
  SpringSource(Environment environment) {
    this(environment, null);
  }

  SpringSource(Environment environment, @Nullable ConfigurableListableBeanFactory beans) {
    this.environment = environment;
    sources = withoutServiceLinks(ConfigurationPropertySources.get(environment));
    binder = new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
    applicationBinder = beans == null ? binder : ApplicationBinder.of(environment, beans);
  }

  /**
   * Chooses the binder for a setting. The application's placeholder files, converters and bind
   * advisors are beans, so they cannot apply to the settings that decide which beans exist.
   */
  private Binder binder(Setting setting) {
    return setting.scope() == Scope.READER || setting == CONNECT ? binder : applicationBinder;
  }

  static List<ConfigurationPropertySource> withoutServiceLinks(
      Iterable<ConfigurationPropertySource> all) {
    List<ConfigurationPropertySource> filtered = new ArrayList<>();
    all.forEach(source -> filtered.add(source.filter(name -> !isServiceLink(name, source))));
    return filtered;
  }

  private static boolean isServiceLink(
      ConfigurationPropertyName name, ConfigurationPropertySource source) {
    ConfigurationProperty property =
        PREFIX.isAncestorOf(name) ? source.getConfigurationProperty(name) : null;
    String value = property == null ? "" : property.getValue().toString();
    return property != null
        && (hasVariables(source) || value.contains("://"))
        && SettingNames.isServiceLink(
            name.toString().toUpperCase(Locale.ROOT).replaceAll("\\W+", "_"), value);
  }

  static boolean hasVariables(ConfigurationPropertySource source) {
    return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
  }

  List<ConfigurationPropertySource> sources() {
    return sources;
  }

  @Override
  public Optional<Value> find(Setting setting) {
    Optional<Value> value = find(setting, setting.property());
    Optional<Value> alias = setting.alias().flatMap(name -> find(setting, "leasehold." + name));
    if (value.isPresent() && alias.isPresent() && !value.get().text().equals(alias.get().text())) {
      return Optional.of(
          unusable(
              setting,
              setting.property(),
              value.get().text(),
              "%s has another value; keep one".formatted(alias.get())));
    }
    return value.or(() -> alias);
  }

  /** Looks up one spelling of a setting. */
  private Optional<Value> find(Setting setting, String property) {
    try {
      // A blank prefix is an error, not a request for the default lease names.
      return text(setting, property)
          .filter(text -> !text.isBlank() || setting == LOCKS_PREFIX)
          .map(text ->
              new Value(
                  setting,
                  property,
                  text,
                  origin(property),
                  raw -> normalize(setting, property, raw)));
    } catch (BindException e) {
      if (setting.isSecret()) {
        throw new LeaseholdPropertyException(
            "Invalid %s: it is not text".formatted(property), null);
      }
      String cause = NestedExceptionUtils.getMostSpecificCause(e).getMessage();
      return Optional.of(unusable(setting, property, "", cause));
    }
  }

  /** Returns a value that fails only when it is parsed, so that conditions can look for it. */
  private Value unusable(Setting setting, String property, String text, @Nullable String cause) {
    return new Value(
        setting,
        property,
        text,
        origin(property),
        _ -> {
          throw new IllegalArgumentException(cause);
        });
  }

  /** Returns a property's text, even if it is blank. */
  private Optional<String> text(Setting setting, String property) {
    if (setting == MEMBERS) {
      return Optional.of(MembersProperty.read(sources, environment));
    }
    return Optional.ofNullable(
        setting.syntax().isList()
            ? binder(setting)
                .bind(property, Bindable.listOf(String.class))
                .map(elements -> String.join(",", elements))
                .orElse(null)
            : binder(setting).bind(property, String.class).orElse(null));
  }

  /**
   * Describes where a property is set: the first source with a value or list, preceded by any map
   * entries of {@code leasehold.members} that have higher precedence.
   */
  private String origin(String property) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
    StringJoiner origins = new StringJoiner(" and ");
    for (ConfigurationPropertySource source : sources) {
      for (ConfigurationPropertyName whole : List.of(name, name.append("[0]"))) {
        if (source.getConfigurationProperty(whole) != null) {
          return origins.add(origin(whole, source)).toString();
        }
      }
      if (property.equals(MEMBERS.property())
          && source instanceof IterableConfigurationPropertySource names) {
        names.stream()
            .filter(name::isAncestorOf)
            .forEach(entry -> origins.add(origin(entry, source)));
      }
    }
    return origins.setEmptyValue("the application's properties").toString();
  }

  static String origin(ConfigurationPropertyName name, ConfigurationPropertySource source) {
    return Objects.toString(
        Origin.from(source.getConfigurationProperty(name)), "the application's properties");
  }

  private String normalize(Setting setting, String property, String raw) {
    String text = InputText.strip(raw);
    if (setting == LOCKS_PREFIX || setting == LOCKS_OWNER) {
      return raw;
    }
    if (setting.syntax().isPath()) {
      // A path with padding may name an existing directory, which must stay in use.
      // Windows finds a file despite a trailing space, but accepts no such path.
      return new File(raw).exists() && attempt(() -> Path.of(raw)).isPresent()
          ? raw
          : setting == DIR ? text : TlsLocations.resolve(text).toString();
    }
    Class<?> type = setting.syntax().type();
    if (type == Duration.class) {
      return attempt(() -> DurationStyle.detectAndParse(text))
          .or(() -> attempt(() -> DurationText.parse(text)).map(_ -> text))
          .or(() -> convert(setting, property, type))
          .orElse(text);
    }
    return ClassUtils.isPrimitiveWrapper(type) && setting != FENCING_TOKEN_FLOOR
        ? convert(setting, property, type).orElse(text)
        : text;
  }

  private Optional<String> convert(Setting setting, String property, Class<?> type) {
    return attempt(() -> binder(setting).bind(property, type).orElse(null));
  }

  /** Returns a parser's result as text; empty if the value is not in the parser's notation. */
  private static Optional<String> attempt(Supplier<@Nullable Object> parser) {
    try {
      return Optional.ofNullable(parser.get()).map(Object::toString);
    } catch (BindException | IllegalArgumentException otherNotation) {
      return Optional.empty();
    }
  }

  /**
   * Returns the choice between member and client; empty if the role is unset or its settings are
   * invalid. Errors are left to the auto-configured beans, because the application may replace
   * those beans.
   */
  Optional<RoleChoice> choice() {
    try {
      return new ConfigReader(this).readRole();
    } catch (IllegalArgumentException | LeaseholdPropertyException invalid) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<Value> findBlank(Setting setting) {
    String name = setting.property();
    return find(setting).isPresent()
        ? Optional.empty()
        : text(setting, name)
            .map(blank -> new Value(setting, name, blank, origin(name), raw -> raw));
  }

  @Override
  public String name(Setting setting) {
    return setting.property();
  }
}
