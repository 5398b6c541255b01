package io.leasehold.store.member.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of different versions share a log, so they must compute the same bytes from it. */
final class ReleasedBehaviourTest {

  /** After a change to the generated logs, record the fixture again with the release's jar. */
  @Test
  void batchesRepliesAndDigestsEqualThoseOfTheRelease(@TempDir Path folder) throws IOException {
    try (InputStream fixture = getClass().getResourceAsStream("transcript-9e6e8d9.txt")) {
      assertThat(Transcript.all(folder))
          .isEqualTo(new String(fixture.readAllBytes(), UTF_8).lines().toList());
    }
  }
}
