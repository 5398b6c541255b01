package io.leasehold.server.cli;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.RoleChoice;
import io.leasehold.raft.internal.config.RoleLog;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.raft.internal.config.Syntax;
import io.leasehold.server.HostPort;
import io.leasehold.server.node.HttpProtection;
import io.leasehold.server.node.Journal;
import io.leasehold.server.node.NodeMain;
import io.leasehold.server.node.NodeSettings;
import io.leasehold.server.node.ProcessSettings;
import io.leasehold.store.member.health.NewDirectoryCheck;
import io.leasehold.store.tls.HttpsCertificate;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one node. */
@Command(
    name = "node",
    customSynopsis = {
      "leasehold node --id=NAME --members=N1=HOST:PORT,... --dir=DIR",
      "                      --http=HOST:PORT [OPTIONS]",
      "       leasehold node --config=FILE --http=HOST:PORT [OPTIONS]"
    },
    mixinStandardHelpOptions = true,
    description = {
      "Run one node of a cluster until Ctrl-C or SIGTERM.",
      "The node is a cluster member with an HTTP API. Nodes can start in any order."
          + " A new cluster serves once"
          + " all members have started, an existing one once a quorum is running. A node"
          + " with an empty data directory waits to be added if the cluster already exists."
    })
final class NodeCommand implements Callable<Integer> {

  static final String DEFAULT_CLUSTER = "leasehold";

  @Spec private CommandSpec spec;

  @Mixin private NodeSources sources = new NodeSources();

  @Option(
      names = "--check",
      description =
          "Validate the settings and TLS files, print each value with its origin, and exit.")
  private boolean check;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = {
        "Address of the HTTP API. A port alone means loopback; port 0 picks a free"
            + " port. On another address, a token needs HTTPS or --insecure-network."
      })
  private @Nullable HostPort http;

  @Mixin private HttpSecurityOptions security = new HttpSecurityOptions();

  @Option(
      names = "--log-to",
      defaultValue = "file",
      paramLabel = "TARGET",
      description = "stderr, or file for node.log in --dir (default: ${DEFAULT-VALUE}).")
  private LogTarget logTo;

  @Option(
      names = "--log-level",
      defaultValue = "INFO",
      paramLabel = "LEVEL",
      description = "DEBUG, INFO, WARN or ERROR (default: ${DEFAULT-VALUE}).")
  private LogLevel logLevel;

  @Option(
      names = "--exit-on-failure",
      description =
          "Exit with code 1 when the member needs a restart, instead of reporting that at /live.")
  private boolean exitOnFailure;

  @Option(
      names = "--end-with-stdin",
      hidden = true,
      description = "Exit when stdin closes, which means that the parent process has exited.")
  private boolean endWithStdin;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  NodeCommand() {}

  @Override
  public Integer call() {
    try {
      return run(sources.read(this::warn));
    } catch (IllegalArgumentException e) {
      String alsoMissing = http == null && !check ? "; --http is also missing" : "";
      throw new ParameterException(spec.commandLine(), e.getMessage() + alsoMissing, e);
    }
  }

  private int run(ConfigReader reader) {
    SettingValues values = reader.values();
    RoleChoice choice = reader.readRole().orElse(RoleChoice.fixed(Role.MEMBER));
    BiFunction<HostPort, Optional<String>, NodeSettings> settings;
    if (choice.chosen() == Role.MEMBER) {
      MemberConfig config = reader.readMember();
      settings = (address, token) -> NodeSettings.member(config, address, token);
    } else {
      RemoteLeasesConfig config = reader.readClient();
      settings = (address, token) -> NodeSettings.client(config, address, token);
    }
    values.require(Setting.ID, Setting.DIR);
    String id = values.get(Setting.ID, text -> text).orElseThrow();
    Path dir =
        values
            .get(Setting.DIR, store -> Syntax.DIRECTORY.parse(store).resolveSibling(""))
            .orElseThrow();
    DirOption.warningIfEmpty(dir).ifPresent(this::warn);
    DirOption.requireNotOfUp(spec, dir);
    // The store's own check comes too late, because this process first creates the directory.
    Optional<String> mistake = NewDirectoryCheck.of(dir);
    if (mistake.isPresent() && choice.chosen() == Role.MEMBER) {
      throw new IllegalArgumentException(mistake.get());
    }
    Optional<String> token = security.readToken();
    HttpProtection protection =
        security.readProtection(token, reader.readTls(choice.chosen()).isPresent());
    if (protection.identities().isPresent() && choice.chosen() != Role.MEMBER) {
      throw new IllegalArgumentException(
          "--http-identities-file needs a member, because a client has only its own identity; use --http-token-file");
    }
    PrintWriter out = spec.commandLine().getOut();
    if (check) {
      new NodeCheck(reader, http, out, this::warn).run(choice.chosen());
      new RoleLog(choice).warning(Optional.empty()).ifPresent(this::warn);
      protection.certificate().flatMap(HttpsCertificate::warning).ifPresent(this::warn);
      if (http != null) {
        var _ = settings.apply(http, token).protectedBy(protection).access();
      }
      out.printf(
          "The settings are valid for the %s %s.%s%n",
          choice.chosen(), id, http == null ? " A start also needs --http." : "");
      out.flush();
      return 0;
    }
    if (http == null) {
      throw new ParameterException(spec.commandLine(), "missing required option: --http");
    }
    NodeSettings node = settings.apply(http, token).protectedBy(protection);
    return NodeMain.run(
        new ProcessSettings(id, dir, logLevel.name(), logTo == LogTarget.STDERR, endWithStdin),
        () -> {
          new RoleLog(choice).log(Optional.of(dir));
          return sources.hasOnlyFlags() ? node : node.explainedBy(values);
        },
        exitOnFailure,
        out,
        spec.commandLine().getErr());
  }

  MemberConfig config() {
    return sources.read(this::warn).readMember();
  }

  RemoteLeasesConfig clientConfig() {
    return sources.read(this::warn).readClient();
  }

  private void warn(String message) {
    spec.commandLine().getErr().println(Journal.ofStderr().warning("warning: " + message));
    spec.commandLine().getErr().flush();
  }

  private enum LogTarget {
    FILE,
    STDERR
  }

  private enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }
}
