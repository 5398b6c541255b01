package io.leasehold.harness.cli;

import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.text.ProcessName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of a remote client. Each defaults to the library's environment variable. */
final class ClientOptions {
  private static final String CONNECT = "LEASEHOLD_CONNECT";
  private static final String CLUSTER = "LEASEHOLD_CLUSTER";

  /** Other variables belong to a member or an application in the same environment. */
  private static final Pattern VARIABLES =
      Pattern.compile(
          "LEASEHOLD_(CONNECT(_\\d+_?)?|CLUSTER|DISCOVERY|INSECURE(_NETWORK)?|REQUEST_TIMEOUT"
              + "|TLS_(KEY|CERTIFICATES?|TRUSTED|IDENTITY|(TRUSTED_)?PASSWORD(_FILE)?))");

  /** The variables that an option replaces besides its own. */
  private static final Map<String, String> REPLACED =
      Map.of(
          CONNECT,
          "LEASEHOLD_CONNECT_.*",
          "LEASEHOLD_INSECURE_NETWORK",
          "LEASEHOLD_INSECURE",
          "LEASEHOLD_TLS_KEY",
          "LEASEHOLD_TLS_CERTIFICATES?", // they belong to another key
          "LEASEHOLD_TLS_CERTIFICATES",
          "LEASEHOLD_TLS_CERTIFICATE",
          "LEASEHOLD_TLS_PASSWORD_FILE",
          "LEASEHOLD_TLS_PASSWORD",
          "LEASEHOLD_TLS_TRUSTED_PASSWORD_FILE",
          "LEASEHOLD_TLS_TRUSTED_PASSWORD");

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description =
          "Client ports of one or more members, separated by commas (default: LEASEHOLD_CONNECT).")
  private List<String> seeds = new ArrayList<>();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "The cluster's name (default: LEASEHOLD_CLUSTER, or "
              + NodeCommand.DEFAULT_CLUSTER
              + ").")
  private @Nullable String cluster;

  @Option(
      names = "--no-discovery",
      description = "Use only the --connect addresses, as through a load balancer or tunnel.")
  private boolean noDiscovery;

  @Option(
      names = {"--insecure", "--insecure-network"},
      description = "Allow plaintext to non-loopback addresses.")
  private boolean insecure;

  @Mixin private TlsOptions tls = new TlsOptions();

  private Map<String, String> environment = System.getenv();

  void setEnvironment(Map<String, String> variables) {
    environment = variables;
  }

  /** Returns a variable's value; empty if it is unset or blank. */
  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name))
        .filter(value -> !value.isBlank())
        .map(value -> LocaleInput.checkedVariable(name, value));
  }

  /** Returns the options that are on the command line. */
  List<String> given() {
    return options().keySet().stream().map(ClientOptions::optionOf).sorted().toList();
  }

  boolean hasAddress() {
    return settings().keySet().stream().anyMatch(name -> name.startsWith(CONNECT));
  }

  RemoteLeasesConfig config(CommandSpec command) {
    if (!hasAddress()) {
      throw new ParameterException(
          command.commandLine(), "no address is given; pass --connect, or set " + CONNECT);
    }
    Map<String, String> settings = settings();
    try {
      Map<String, String> options = options();
      settings.replaceAll(
          (name, value) ->
              options.containsKey(name) ? value : LocaleInput.checkedVariable(name, value));
      return RemoteLeasesConfig.fromEnvironment(settings)
          .withName(ProcessName.generate(ThreadLocalRandom.current()));
    } catch (CommandFailedException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          command.commandLine(), nameSources(String.valueOf(e.getMessage())), e);
    }
  }

  /** The library's messages name variables, even for a value that an option gave. */
  private String nameSources(String message) {
    Map<String, String> options = options();
    return Pattern.compile(VARIABLES.pattern() + "\\b")
        .matcher(message)
        .replaceAll(
            found ->
                options.containsKey(found.group()) || variable(found.group()).isEmpty()
                    ? optionOf(found.group())
                    : found.group());
  }

  private static String optionOf(String variable) {
    String name = variable.substring("LEASEHOLD_".length()).toLowerCase(Locale.ROOT);
    return switch (name) {
      case "discovery" -> "--no-discovery";
      case "insecure_network" -> "--insecure";
      default -> "--" + name.replace('_', '-');
    };
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(Map.of(CLUSTER, NodeCommand.DEFAULT_CLUSTER));
    environment.forEach(
        (name, value) -> {
          if (VARIABLES.matcher(name).matches() && !value.isBlank()) {
            settings.put(name, value);
          }
        });
    Map<String, String> options = options();
    for (String option : options.keySet()) {
      settings.keySet().removeIf(name -> name.matches(REPLACED.getOrDefault(option, option)));
    }
    settings.keySet().removeAll(options.keySet());
    settings.putAll(options);
    return settings;
  }

  private Map<String, String> options() {
    Map<String, String> options = tls.asVariables();
    if (!seeds.isEmpty()) {
      options.put(CONNECT, String.join(",", seeds));
    }
    if (cluster != null) {
      options.put(CLUSTER, cluster);
    }
    if (noDiscovery) {
      options.put("LEASEHOLD_DISCOVERY", "false");
    }
    if (insecure) {
      options.put("LEASEHOLD_INSECURE_NETWORK", "true");
    }
    return options;
  }
}
