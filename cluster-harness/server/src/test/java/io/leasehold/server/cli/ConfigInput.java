package io.leasehold.server.cli;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.spring.LeaseholdAutoConfiguration;
import io.leasehold.raft.spring.LeaseholdRemoteAutoConfiguration;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.StoreConfig;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import picocli.CommandLine;

/** The ways in which a user gives settings. None of them starts a provider here. */
enum ConfigInput {
  PROPERTIES,
  VARIABLES,
  SPRING,
  NODE_FLAGS,
  COMMAND_FLAGS,
  COMMAND_VARIABLES;

  /** Reads settings whose keys have no prefix, and returns the result of each accessor as text. */
  Map<String, String> read(Map<String, String> settings, boolean member) {
    Map<String, String> properties = spelled(settings, key -> "leasehold." + key);
    Map<String, String> variables =
        spelled(properties, key -> key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"));
    return describe(
        switch (this) {
          case PROPERTIES ->
              member
                  ? MemberConfig.fromProperties(properties)
                  : RemoteLeasesConfig.fromProperties(properties);
          case VARIABLES ->
              member
                  ? MemberConfig.fromEnvironment(variables)
                  : RemoteLeasesConfig.fromEnvironment(variables);
          case SPRING -> spring(properties, member ? MemberConfig.class : RemoteLeasesConfig.class);
          case NODE_FLAGS -> node(flags(settings, "node", "--http=0"), member);
          case COMMAND_FLAGS -> command(Map.of(), flags(settings));
          case COMMAND_VARIABLES -> command(variables);
        });
  }

  private static Map<String, String> spelled(
      Map<String, String> settings, UnaryOperator<String> spelling) {
    Map<String, String> result = new HashMap<>();
    settings.forEach((key, value) -> result.put(spelling.apply(key), value));
    return result;
  }

  private static String[] flags(Map<String, String> settings, String... first) {
    List<String> flags = new ArrayList<>(List.of(first));
    settings.forEach((key, value) -> flags.add("--" + key.replace('.', '-') + "=" + value));
    return flags.toArray(String[]::new);
  }

  private static Object spring(Map<String, String> properties, Class<?> type) {
    try (var context = new AnnotationConfigApplicationContext()) {
      context.setEnvironment(new AbstractEnvironment() {});
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("test", Map.copyOf(properties)));
      ConfigurationPropertySources.attach(context.getEnvironment());
      context.register(LeaseholdRemoteAutoConfiguration.class, LeaseholdAutoConfiguration.class);
      context.addBeanFactoryPostProcessor(beans ->
          Stream.of(beans.getBeanDefinitionNames())
              .forEach(name -> beans.getBeanDefinition(name).setLazyInit(true)));
      context.refresh();
      return context.getBean(type);
    }
  }

  private static Object node(String[] arguments, boolean member) {
    NodeCommand node =
        (NodeCommand)
            LeaseholdCommand.commandLineFor(arguments)
                .parseArgs(arguments)
                .subcommand()
                .commandSpec()
                .userObject();
    return member ? node.config() : node.clientConfig();
  }

  private static Object command(Map<String, String> variables, String... arguments) {
    ClientOptions options = new ClientOptions();
    options.setEnvironment(variables);
    CommandLine commandLine = new CommandLine(options);
    CommandText.register(commandLine);
    commandLine.parseArgs(arguments);
    return options.config(commandLine.getCommandSpec()).withName("generated");
  }

  private static Map<String, String> describe(Object config) {
    Map<String, String> values = new TreeMap<>();
    for (Method method : config.getClass().getMethods()) {
      if (method.getDeclaringClass() == config.getClass()
          && method.getParameterCount() == 0
          && method.getReturnType() != config.getClass()
          && method.getReturnType() != StoreConfig.class // internal
          && !method.getName().matches("hashCode|toString")) {
        try {
          add(method.getName(), method.invoke(config), values);
        } catch (ReflectiveOperationException e) {
          throw new LinkageError("cannot call " + method, e);
        }
      }
    }
    return values;
  }

  private static void add(String name, Object value, Map<String, String> values) {
    switch (value) {
      case Optional<?> optional -> optional.ifPresent(present -> add(name, present, values));
      case TlsFiles files -> values.putAll(describe(files));
      case TlsPassword password ->
          values.put(
              name,
              password.file().map(file -> "in " + file).orElse(new String(password.literal())));
      default ->
          values.put(
              name, String.valueOf(value instanceof Set<?> set ? new TreeSet<>(set) : value));
    }
  }
}
