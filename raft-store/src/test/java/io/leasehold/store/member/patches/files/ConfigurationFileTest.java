package io.leasehold.store.member.patches.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The saved membership after a crash at each step of an installation. */
final class ConfigurationFileTest {

  @TempDir Path group;
  private ConfigurationFile file;

  @BeforeEach
  void stageASnapshotsConfiguration() throws IOException {
    Files.createDirectories(group.resolve("current"));
    file = new ConfigurationFile(group);
    file.require(configuration(5));
    file.stage(configuration(100));
  }

  @Test
  void unpublishedSnapshotNeverChangesTheMembership() throws IOException {
    file.repair();
    publish(120); // This member's own snapshot.
    file.repair();

    assertThat(saved()).isEqualTo(configuration(5));
  }

  @Test
  void publishedSnapshotPrevailsOverAnEarlierEntryThatWasAppliedMeanwhile() throws IOException {
    file.require(configuration(40));
    publish(100);

    file.repair();

    assertThat(saved()).isEqualTo(configuration(100));
    assertThat(group.resolve("current").toFile().list()).containsExactly("raft-meta.conf");
  }

  @Test
  void laterMembershipIsKept() throws IOException {
    publish(100);
    file.require(configuration(101));

    file.repair();

    assertThat(saved()).isEqualTo(configuration(101));
  }

  @Test
  void incompleteFileIsKeptIfTheLogHasNoMembership() throws IOException {
    byte[] whole = configuration(5).toByteArray();
    for (int length = 0; length < whole.length; length++) {
      Files.write(group.resolve("current/raft-meta.conf"), Arrays.copyOf(whole, length));

      file.repair();

      assertThat(file.isLost(false)).isTrue();
      assertThat(file.isLost(true)).isTrue();
    }
  }

  @Test
  void onlyANewOrRestoredMemberMayLackBothTheFileAndALog() throws IOException {
    Files.delete(file.file());
    file.repair();
    assertThat(file.isLost(false)).isFalse();

    publish(120);
    file.repair();
    assertThat(file.isLost(true)).isFalse();
    assertThat(file.isLost(false)).isTrue();

    Files.createFile(group.resolve("current/log_inprogress_121"));
    file.repair();
    assertThat(file.isLost(true)).isFalse();
  }

  @Test
  void publishedSnapshotReplacesAnIncompleteFile() throws IOException {
    Files.write(group.resolve("current/raft-meta.conf"), new byte[0]);
    publish(100);

    file.repair();

    assertThat(saved()).isEqualTo(configuration(100));
  }

  private void publish(long index) throws IOException {
    Files.createDirectories(group.resolve("sm").resolve("snapshot.1_" + index));
  }

  private LogEntryProto saved() throws IOException {
    return LogEntryProto.parseFrom(Files.readAllBytes(group.resolve("current/raft-meta.conf")));
  }

  private static LogEntryProto configuration(long index) {
    return LogEntryProto.newBuilder()
        .setIndex(index)
        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
        .build();
  }
}
