package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.RecoveryReport;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.StoreLocation;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Create a new cluster from a surviving node's data directory after a majority is lost.",
      "Stop all old nodes first. Run this for each new member, with the same survivor or a copy of"
          + " it. Then start the nodes with the same --cluster, --members"
          + " and --dir. The survivor may be damaged; read the warnings about its leases and tokens."
    })
final class RecoverCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "SURVIVOR",
      description = "The stopped survivor's data directory. No file in it is changed.")
  private Path survivor;

  @Mixin private NewMemberOptions member;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  RecoverCommand() {}

  @Override
  public Integer call() {
    StoreConfig config = member.store(spec);
    // With two stores in the directory, prefer the one that the node command would use.
    Path store = StoreLocation.storeIn(survivor);
    RecoveryReport report;
    try {
      report =
          StoreNode.recover(
              Files.isDirectory(store) ? store : survivor, config, member.holderWait());
    } catch (StoreStartException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
    String old = report.cluster().isEmpty() ? "the old cluster" : "cluster " + report.cluster();
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "Recovered %s into %s for node %s of cluster %s."
            .formatted(old, config.folder(), config.nodeId(), config.cluster()));
    out.println("Leases: %s, index: %s".formatted(report.leases(), report.index()));
    report.warnings().forEach(warning -> out.println("Warning: " + escaped(warning)));
    out.println(report.advice());
    out.println(member.waitAdvice(report.longestTtl()));
    out.println(member.clientAdvice());
    out.flush();
    return 0;
  }

  /** Limits each clause instead of the whole warning, whose end has the token floor. */
  private static String escaped(String warning) {
    return Pattern.compile("(?<=[;.] )")
        .splitAsStream(warning)
        .map(Quoted::line)
        .collect(Collectors.joining());
  }
}
