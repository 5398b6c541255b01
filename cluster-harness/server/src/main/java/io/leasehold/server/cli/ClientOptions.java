package io.leasehold.server.cli;

import static io.leasehold.raft.internal.config.Setting.CLUSTER;
import static io.leasehold.raft.internal.config.Setting.CONNECT;
import static io.leasehold.raft.internal.config.Setting.DISCOVERY;
import static io.leasehold.raft.internal.config.Setting.INSECURE_NETWORK;
import static io.leasehold.raft.internal.config.Setting.TLS_CERTIFICATES;
import static io.leasehold.raft.internal.config.Setting.TLS_KEY;

import io.leasehold.internal.text.ProcessName;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.SettingNames;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.raft.internal.config.Syntax;
import io.leasehold.raft.internal.config.TextSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of a remote client. Each defaults to the library's environment variable. */
final class ClientOptions {

  /**
   * The environment variables that a command reads. Other {@code LEASEHOLD_} variables belong to a
   * member or an application in the same environment.
   */
  static final Pattern VARIABLES =
      Pattern.compile(
          "LEASEHOLD_(CONNECT(_\\d+_?)?|CLUSTER|DISCOVERY|INSECURE(_NETWORK)?|REQUEST_TIMEOUT"
              + "|TLS_(KEY|CERTIFICATES?|TRUSTED|IDENTITY|(TRUSTED_)?PASSWORD(_FILE)?))");

  private final SettingFlags flags = new SettingFlags();

  @Option(
      names = "--no-discovery",
      description = "Use only the --connect addresses, as through a load balancer or tunnel.")
  private boolean noDiscovery;

  private Map<String, String> environment = System.getenv();

  @Spec
  void addOptions(CommandSpec spec) {
    flags.addTo(
        spec,
        Setting.where(it ->
            it == CONNECT
                || it == CLUSTER
                || it == INSECURE_NETWORK
                || (it.scope() == Scope.TLS && !it.isSecret())),
        it ->
            " Default: "
                + it.variable()
                + (it == CLUSTER ? ", or " + NodeCommand.DEFAULT_CLUSTER + "." : "."));
  }

  void setEnvironment(Map<String, String> variables) {
    environment = variables;
  }

  /** Returns a variable's value; empty if it is unset or blank. */
  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name))
        .filter(value -> !value.isBlank())
        .map(value -> LocaleInput.checkedVariable(name, value));
  }

  /** Returns the options on the command line that do not apply to HTTP. */
  List<String> givenForClientPort() {
    return options().all().stream()
        .filter(it -> it.setting() != INSECURE_NETWORK)
        .map(Value::name)
        .sorted()
        .toList();
  }

  boolean allowsPlaintext() {
    TextSource all =
        SettingFlags.variables(
            environment,
            name ->
                settingOf(name).equals(Optional.of(INSECURE_NETWORK))
                    && variable(name).isPresent());
    all.override(options());
    return new ConfigReader(all)
        .values()
        .get(INSECURE_NETWORK, Syntax.BOOLEAN::parse)
        .orElse(false);
  }

  boolean hasAddress() {
    return options().find(CONNECT).isPresent()
        || environment.entrySet().stream()
            .anyMatch(it ->
                settingOf(it.getKey()).equals(Optional.of(CONNECT)) && !it.getValue().isBlank());
  }

  RemoteLeasesConfig config(CommandSpec command) {
    if (!hasAddress()) {
      throw new ParameterException(
          command.commandLine(), "no address is given; pass --connect, or set LEASEHOLD_CONNECT");
    }
    try {
      TextSource options = options();
      TextSource all = SettingFlags.defaults(Setting::flag);
      all.override(
          SettingFlags.variables(
              environment,
              name ->
                  settingOf(name).filter(it -> !replaces(options, it)).isPresent()
                      && variable(name).isPresent()));
      all.override(options);
      options.all().stream()
          .filter(it -> it.text().isBlank())
          .forEach(it -> all.remove(it.setting()));
      return new ConfigReader(all)
          .readClient()
          .withName(ProcessName.generate(ThreadLocalRandom.current()));
    } catch (CommandFailedException | IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
  }

  private static Optional<Setting> settingOf(String variable) {
    return VARIABLES.matcher(variable).matches()
        ? SettingNames.find(variable.replaceAll("^LEASEHOLD|\\d", ""))
        : Optional.empty();
  }

  /**
   * Returns whether the options override an environment variable. A key option also overrides the
   * certificates variable, whose certificates belong to the environment's key.
   */
  private static boolean replaces(TextSource options, Setting variable) {
    return options.find(variable).isPresent()
        || (variable == TLS_CERTIFICATES && options.find(TLS_KEY).isPresent());
  }

  private TextSource options() {
    TextSource options =
        flags.given((setting, text) ->
            TextSource.unquoted(
                setting.syntax().isPath() ? LocaleInput.checkedPath(text).toString() : text));
    if (noDiscovery) {
      options.put(
          new Value(DISCOVERY, "--no-discovery", "false", SettingFlags.ORIGIN, text -> text));
    }
    return options;
  }
}
