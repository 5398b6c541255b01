package io.leasehold.server.cli;

import static io.leasehold.server.client.Responses.await;

import io.leasehold.server.wire.JobRow;
import io.leasehold.singleton.JobInfo;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    description = {
      "List, pause or resume scheduled jobs, repeat or skip a tick, or remove a job's record.",
      "Shows each job's holder, last tick with its outcome, and next tick, even while no instance runs."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {
      JobPause.Pause.class,
      JobPause.Resume.class,
      JobChange.Run.class,
      JobChange.Skip.class,
      JobChange.Remove.class
    })
final class JobsCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Mixin private ClientOptions client;
  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  @Option(names = "--failing", description = "Only the jobs that are FAILING or UNKNOWN.")
  private boolean failing;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  JobsCommand() {}

  @Override
  public Integer call() {
    String start = prefix.checked(spec);
    String none =
        "No job%s %s.\n"
            .formatted(
                start.isEmpty() ? "" : " with this prefix",
                failing ? "is failing" : "has a record");
    try (ClientPortConnection connection = new ClientPortConnection(client.config(spec))) {
      List<JobInfo> jobs =
          await(connection.jobs().list(start)).stream()
              .filter(job -> !failing || job.failing() || !job.known())
              .toList();
      json.print(
          spec,
          jobs.stream().map(JobRow::of).toList(),
          colors -> jobs.isEmpty() ? none : JobTable.of(jobs, colors));
      return 0;
    }
  }
}
