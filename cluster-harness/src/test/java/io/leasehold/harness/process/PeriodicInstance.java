package io.leasehold.harness.process;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.singleton.Singleton;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An application that embeds a member, and appends each hourly tick and its own id to a file. */
public final class PeriodicInstance {

  private PeriodicInstance() {}

  public static void main(String[] arguments) {
    String id = System.getenv("LEASEHOLD_ID");
    MemberConfig config = MemberConfig.fromEnvironment();
    RaftLeases leases = RaftLeases.builder(config).closeOnJvmShutdown().start();
    Singleton.builder(leases, LeaseSettings.of("java", id, ofSeconds(6)))
        .every(ofHours(1))
        .start(context ->
            Files.writeString(
                Path.of(arguments[0]),
                context.tickTime() + " " + id + "\n",
                StandardOpenOption.APPEND));
  }
}
