package io.leasehold.store.member.patches.files;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.patches.files.TermFile.Noted;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recovery of a member's term and vote at startup. */
final class VoteFileTest {

  @TempDir Path root;
  private Path file;
  private Path tempFile;

  @BeforeEach
  void makeDirectory() throws IOException {
    Path current = Files.createDirectories(root.resolve("group/current"));
    file = current.resolve("raft-meta");
    tempFile = current.resolve("raft-meta.tmp");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "a valid vote is kept                        | 3 a | -   | 0 | 0 | 3 a",
        "a term without a vote is kept               | 3   | -   | 0 | 0 | 3",
        "power failed before the rename was durable  | 2 a | 3 b | 0 | 0 | 3 b",
        "the same, with no earlier vote in the term  | 3   | 3 b | 0 | 0 | 3 b",
        "the very first vote was not renamed         | -   | 3 b | 0 | 0 | 3 b",
        "an older temp file is ignored               | 4 a | 3 b | 0 | 0 | 4 a",
        "a second vote in one term is ignored        | 3 a | 3 b | 0 | 0 | 3 a",
        "a torn temp file is ignored                 | 3 a | ?   | 0 | 0 | 3 a",
        "an empty file with a recorded term          | ?   | -   | 5 | 0 | 5 me",
        "an empty file with a later temp file        | ?   | 6 b | 5 | 0 | 6 b",
        "the recorded term is later than the vote    | 3 a | -   | 5 | 0 | 5 me",
        "the recorded term is earlier than the vote  | 6 a | -   | 5 | 0 | 6 a",
        "the log has a later term                    | 3 a | -   | 0 | 4 | 4 me",
        "the log has the term of the vote            | 4 a | -   | 0 | 4 | 4 a",
        "the log has a term without a vote           | 4   | -   | 0 | 4 | 4 me",
      })
  void voteOfTheLatestTermIsRestored(
      String what,
      String written,
      String inTempFile,
      long recordedTerm,
      long inLog,
      String expected)
      throws IOException {
    write(file, written);
    write(tempFile, inTempFile);
    TermFile.open(root).write(new Noted(recordedTerm, written != null && written.equals("?")));
    if (inLog > 0) {
      Files.write(file.resolveSibling("log_inprogress_0"), LogTailTest.segment(inLog));
    }

    open().restore(true);

    assertThat(vote()).isEqualTo(expected.strip());
    assertThat(TermFile.open(root).read().term()).as("the recorded term is cleared").isZero();
    open().restore(true);
    assertThat(vote()).isEqualTo(expected.strip());
  }

  @Test
  void emptyVoteFileWithoutARecordedTermIsRejected() throws IOException {
    write(file, "?");
    Files.write(file.resolveSibling("log_inprogress_0"), LogTailTest.segment(4));

    assertStartFails(() -> open().restore(true), "has lost its vote");
    assertThat(file).isEmptyFile();
  }

  /** The member may since have voted in a later term, of which there is no record. */
  @Test
  void emptyVoteFileThatWasOnlyRecordedAsStaleIsRejected() throws IOException {
    write(file, "?");
    TermFile.open(root).write(new Noted(5, false));

    assertStartFails(() -> open().restore(true), "has lost its vote");
  }

  @Test
  void emptyVoteFileIsDeletedIfTheNodeNeverJoined() throws IOException {
    write(file, "?");

    open().restore(false);

    assertThat(file).doesNotExist();
  }

  @Test
  void missingRaftStateIsNotRecreated() throws IOException {
    TermFile.open(root).write(new Noted(5, true));

    open().restore(true);

    assertThat(open().exists()).isFalse();
    assertThat(TermFile.open(root).read().term()).isEqualTo(5);
  }

  @Test
  void emptyVoteFileCausesTheTermToBeRecordedAndIsReportedAsLostOnTheSecondCheck()
      throws IOException {
    write(file, "3 a");
    VoteFile votes = open();
    assertThat(votes.isLost(() -> 3)).isFalse();

    write(file, "?");
    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(TermFile.open(root).read().term()).isEqualTo(4);

    assertThat(votes.isLost(() -> 5)).isTrue();
    votes.keep(6);
    assertThat(TermFile.open(root).read().term()).isEqualTo(6);
  }

  @Test
  void changesAfterAQuietPeriodAreDetected() throws IOException {
    write(file, "3 a");
    VoteFile votes = open();
    for (int i = 0; i < 3; i++) {
      assertThat(votes.isLost(() -> 3)).isFalse();
    }
    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(TermFile.open(root).read().term()).isEqualTo(4);

    write(file, "4 a");
    for (int i = 0; i < 3; i++) {
      assertThat(votes.isLost(() -> 4)).isFalse();
    }
    write(file, "?");
    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(votes.isLost(() -> 4)).isTrue();
  }

  /**
   * The file is stale if its replacement cannot be created, or if a candidacy has overwritten it.
   */
  @Test
  void staleVoteFileCausesTheTermToBeRecordedButIsNotReportedAsLost() throws IOException {
    write(file, "3 a");
    VoteFile votes = open();

    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(TermFile.open(root).read().term()).isEqualTo(4);

    write(file, "4 b");
    assertThat(votes.isLost(() -> 4)).isFalse();
    assertThat(TermFile.open(root).read().term()).isZero();
    votes.keep(6);
    assertThat(TermFile.open(root).read().term()).isEqualTo(6);
  }

  /** Otherwise the outdated term would be trusted if the vote file became empty again. */
  @Test
  void recordedTermIsClearedOnceTheVoteFileIsValid() throws IOException {
    write(file, "?");
    VoteFile votes = open();
    assertThat(votes.isLost(() -> 4)).isFalse();

    write(file, "5 a");

    assertThat(votes.isLost(() -> 5)).isFalse();
    votes.keep(5);
    assertThat(TermFile.open(root).read().term()).isZero();
  }

  private VoteFile open() throws IOException {
    return new VoteFile(root, root.resolve("group"), "me");
  }

  /**
   * Writes a vote file.
   *
   * @param what a term and a name; a question mark for an empty file, null for no file
   */
  private static void write(Path to, String what) throws IOException {
    if (what == null) {
      return;
    }
    String[] words = (what + " ").split(" ", 2);
    Files.writeString(
        to,
        what.equals("?") ? "" : "#\nterm=%s\nvotedFor=%s\n".formatted(words[0], words[1].strip()));
  }

  private String vote() throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(file)));
    return (properties.getProperty("term") + " " + properties.getProperty("votedFor")).strip();
  }
}
