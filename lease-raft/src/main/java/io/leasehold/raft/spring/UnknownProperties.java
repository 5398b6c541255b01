package io.leasehold.raft.spring;

import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingNames;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.store.logging.QueuedLogger;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Reports {@code leasehold.*} properties that nothing reads, and variables that are near misses of
 * a setting. It runs before any bean is created, because a mistyped key can also be the reason for
 * a failed start.
 */
final class UnknownProperties implements ApplicationListener<ApplicationPreparedEvent> {

  private static final QueuedLogger LOG = QueuedLogger.of(UnknownProperties.class);

  @Override
  public void onApplicationEvent(ApplicationPreparedEvent event) {
    Environment environment = event.getApplicationContext().getEnvironment();
    if (OnEnabledCondition.outcome(environment).isMatch()) {
      report(new SpringSource(environment), warning -> LOG.warn("{}", warning));
    }
  }

  static void report(SpringSource settings, Consumer<String> warnings) {
    // These are an unusable value of client-prefixes, so they fail even if strict is off.
    Set<String> rules =
        find(settings, name -> name.toString().matches("leasehold\\.client\\W?prefixes\\b.*"));
    if (!rules.isEmpty()) {
      throw new LeaseholdPropertyException(
          "unknown settings: %s; write leasehold.client-prefixes as a list of ID=PREFIX, not as a map"
              .formatted(String.join(", ", rules)),
          null);
    }
    try {
      new SettingValues(settings, warnings).reportUnknown(find(settings));
    } catch (IllegalArgumentException e) {
      throw new LeaseholdPropertyException(String.valueOf(e.getMessage()), e);
    }
  }

  static Set<String> find(SpringSource settings) {
    return find(settings, _ -> true);
  }

  private static Set<String> find(
      SpringSource settings, Predicate<ConfigurationPropertyName> filter) {
    Set<String> unknown = new TreeSet<>();
    for (ConfigurationPropertySource source : settings.sources()) {
      if (source instanceof IterableConfigurationPropertySource names) {
        for (ConfigurationPropertyName name : names) {
          if (SpringSource.PREFIX.isAncestorOf(name)
              && filter.test(name)
              && !isRead(name, source)
              && (!SpringSource.hasVariables(source)
                  || SettingNames.isNearMiss(name.subName(1).toString()))) {
            unknown.add(
                SettingNames.describeUnknown(
                    name.toString(),
                    SpringSource.origin(name, source),
                    Stream.of(Setting.values()).map(Setting::property)));
          }
        }
      }
    }
    return unknown;
  }

  private static boolean isRead(
      ConfigurationPropertyName name, ConfigurationPropertySource source) {
    for (Setting setting : Setting.values()) {
      for (String key :
          List.of(
              setting.property(),
              setting.alias().map("leasehold."::concat).orElse(setting.property()))) {
        // Spring also binds an environment variable in which all of the key's dashes are
        // underscores, but not one in which only some are.
        if (covers(setting, key, name)
            || (SpringSource.hasVariables(source)
                && covers(setting, key.replace('-', '.'), name))) {
          return true;
        }
      }
    }
    ConfigurationProperty property = source.getConfigurationProperty(name);
    boolean isEmptySection =
        name.toString().matches("leasehold\\.(tls|locks|shedlock)")
            && (property == null || property.getValue().toString().isEmpty());
    return isEmptySection || SettingNames.belongsToAnotherComponent(name.toString());
  }

  private static boolean covers(Setting setting, String key, ConfigurationPropertyName name) {
    ConfigurationPropertyName known = ConfigurationPropertyName.of(key);
    return known.equals(name)
        || (setting == Setting.MEMBERS && known.isAncestorOf(name))
        || (setting.syntax().isList()
            && known.isParentOf(name)
            && name.isNumericIndex(known.getNumberOfElements()));
  }
}
