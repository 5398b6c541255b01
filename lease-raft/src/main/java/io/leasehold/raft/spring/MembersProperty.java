package io.leasehold.raft.spring;

import io.leasehold.internal.text.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/**
 * Reads {@code leasehold.members}, which is a string, a list, or a map from id to address. As usual
 * in Spring Boot, a list replaces the values of lower precedence, and maps are merged.
 */
final class MembersProperty {

  private static final ConfigurationPropertyName NAME =
      ConfigurationPropertyName.of("leasehold.members");

  private MembersProperty() {}

  /** Returns the members as text for {@link io.leasehold.store.Member#parseAll}; empty if unset. */
  static String read(List<ConfigurationPropertySource> sources, Environment environment) {
    List<ConfigurationPropertySource> maps = new ArrayList<>();
    for (ConfigurationPropertySource source : sources) {
      if (hasList(source)) {
        String list =
            String.join(
                ",",
                binder(List.of(source), environment)
                    .bind(NAME, Bindable.listOf(String.class))
                    .orElseGet(List::of));
        if (maps.isEmpty()) {
          return list;
        }
        if (!list.isBlank()) {
          // Reject map entries on top of a list. If they were meant to override single members,
          // using them without the list would split the cluster.
          throw new LeaseholdPropertyException(
              "Map entries of leasehold.members cannot override the list "
                  + Quoted.text(list)
                  + " from "
                  + SpringSource.origin(
                      source.getConfigurationProperty(NAME) == null ? NAME.append("[0]") : NAME,
                      source)
                  + "; use one form in all property sources",
              null);
        }
      } else if (source.containsDescendantOf(NAME) == ConfigurationPropertyState.PRESENT) {
        maps.add(source);
      }
    }
    return binder(maps, environment)
        .bind(NAME, Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of)
        .entrySet()
        .stream()
        .map(member -> member.getKey() + "=" + member.getValue())
        .collect(Collectors.joining(","));
  }

  private static boolean hasList(ConfigurationPropertySource source) {
    return source.getConfigurationProperty(NAME) != null
        || source.getConfigurationProperty(NAME.append("[0]")) != null;
  }

  private static Binder binder(List<ConfigurationPropertySource> sources, Environment environment) {
    return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
  }
}
