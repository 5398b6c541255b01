package io.leasehold.server.cli;

import static io.leasehold.raft.internal.config.Setting.CLUSTER;
import static io.leasehold.raft.internal.config.Setting.DIR;
import static io.leasehold.raft.internal.config.Setting.ELECTION_TIMEOUT_MAX;
import static io.leasehold.raft.internal.config.Setting.ELECTION_TIMEOUT_MIN;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.ElectionTimeouts;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.SettingNames;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.raft.internal.config.TextSource;
import io.leasehold.store.config.InputText;
import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Combines a node's settings. Flags override variables, which override the file. */
final class NodeSources {

  private final SettingFlags flags = new SettingFlags();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Read leasehold.* properties from this file. Variables and flags override them.")
  private @Nullable Path file;

  @Option(
      names = "--from-environment",
      description = "Read LEASEHOLD_* variables. Flags override them.")
  private boolean fromEnvironment;

  @Option(
      names = "--election-timeout",
      paramLabel = "DURATION",
      description = "Like --election-timeout-min, but the default maximum may be below 1s.")
  private @Nullable Duration electionTimeout;

  private Map<String, String> environment = System.getenv();

  @Spec
  void addOptions(CommandSpec spec) {
    flags.addTo(
        spec,
        Setting.where(it -> it.scope() != Scope.SPRING && !it.isSecret()),
        setting -> {
          String text = setting == CLUSTER ? NodeCommand.DEFAULT_CLUSTER : setting.defaultText();
          return text.isEmpty() || SettingFlags.isSwitch(setting) ? "" : " Default: " + text + ".";
        });
  }

  void setEnvironment(Map<String, String> variables) {
    environment = variables;
  }

  boolean hasOnlyFlags() {
    return file == null && !fromEnvironment;
  }

  /** Reads all sources. Input that has no effect is an error, or a warning if strict is off. */
  ConfigReader read(Consumer<String> warnings) {
    List<String> ignored = new ArrayList<>();
    Function<Setting, String> spelling =
        file != null ? Setting::property : fromEnvironment ? Setting::variable : Setting::flag;
    TextSource explicit = new TextSource(spelling);
    if (file != null) {
      explicit.override(ConfigFile.read(file, ignored::add));
    }
    if (fromEnvironment) {
      explicit.override(SettingFlags.variables(environment, _ -> true));
    }
    TextSource given =
        flags.given((setting, text) -> setting.syntax().isPath() ? text : InputText.strip(text));
    explicit.override(given);
    if (!fromEnvironment) {
      if (explicit.all().stream().noneMatch(it -> it.setting().name().startsWith("TLS_"))) {
        rejectTlsVariables();
      }
      // Client variables cause only a warning, even in strict mode, because they may be set for
      // other commands in the same shell.
      unreadVariables(ClientOptions.VARIABLES.asMatchPredicate()).ifPresent(warnings);
      unreadVariables(ClientOptions.VARIABLES.asMatchPredicate().negate()).ifPresent(ignored::add);
    }
    Optional<Value> blankCluster = explicit.findBlank(CLUSTER);
    if (blankCluster.isPresent()) {
      throw new IllegalArgumentException(
          "%s is blank; set the cluster's permanent name, which is %s if it has run with a blank one"
              .formatted(blankCluster.get(), NodeCommand.DEFAULT_CLUSTER));
    }
    TextSource all = SettingFlags.defaults(spelling);
    all.override(explicit);
    if (electionTimeout != null) {
      addElectionTimeout(electionTimeout, given, all);
    }
    all.find(DIR)
        .ifPresent(dir ->
            all.put(
                new Value(
                    DIR,
                    dir.name(),
                    dir.text(),
                    dir.origin(),
                    text ->
                        StoreLocation.storeIn(Path.of(dir.normalizer().apply(text))).toString())));

    SettingValues values = new SettingValues(all, warnings);
    ignored.forEach(values::reportIgnored);
    values.checkSyntax(it -> given.find(it).isPresent());
    return new ConfigReader(values);
  }

  private static void addElectionTimeout(Duration min, TextSource given, TextSource all) {
    if (given.find(ELECTION_TIMEOUT_MIN).isPresent()) {
      throw new IllegalArgumentException(
          "both --election-timeout and --election-timeout-min are set; keep one");
    }
    all.put(timeout(ELECTION_TIMEOUT_MIN, min));
    Duration twice = min.multipliedBy(2);
    if (all.find(ELECTION_TIMEOUT_MAX).isEmpty()
        && twice.compareTo(ElectionTimeouts.defaultMax(min)) < 0) {
      all.put(timeout(ELECTION_TIMEOUT_MAX, twice));
    }
  }

  private static Value timeout(Setting setting, Duration value) {
    return new Value(
        setting,
        "--election-timeout",
        DurationFormat.compact(value),
        SettingFlags.ORIGIN,
        text -> text);
  }

  /** No TLS setting may leave TLS off, even if strict is off. */
  private void rejectTlsVariables() {
    List<String> names =
        environment.entrySet().stream()
            .filter(it -> it.getKey().startsWith("LEASEHOLD_TLS_") && !it.getValue().isBlank())
            .filter(it -> !SettingNames.isServiceLink(it.getKey(), it.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      throw new IllegalArgumentException(
          "node would run without TLS, because it does not read %s from the environment; pass --from-environment, or unset them for a trial without TLS"
              .formatted(Quoted.line(String.join(", ", names))));
    }
  }

  private Optional<String> unreadVariables(Predicate<String> group) {
    List<String> names =
        environment.entrySet().stream()
            .filter(it -> !TextSource.ofVariables(Map.ofEntries(it)).all().isEmpty())
            .map(Map.Entry::getKey)
            .filter(group)
            .sorted()
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "node does not read %s from the environment; pass --from-environment, or unset them"
                .formatted(Quoted.line(String.join(", ", names))));
  }
}
