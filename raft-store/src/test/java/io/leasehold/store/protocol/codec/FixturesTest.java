package io.leasehold.store.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the encoding of each format with its golden file. */
final class FixturesTest {

  private static final Map<String, Command> FORMAT_3 =
      Map.of(
          "open-gate", new Command.OpenGate(),
          "save", new Command.SaveCheckpoint("printer", 7, "\u00fcber\n42", false),
          "replace-with-empty", new Command.SaveCheckpoint("printer", 7, "", true),
          "delete", new Command.DeleteCheckpoint("printer", 7),
          "discard", new Command.DiscardCheckpoint("printer", "moved away"));

  private final BatchCodec batches = new BatchCodec(Limits.DEFAULT);
  private final EntryCodec entries = new EntryCodec(batches);
  private final ReplyCodec replies = new ReplyCodec();
  private final RowCodec rows = new RowCodec();

  @Test
  void batchesAreReadAndWritten() {
    Fixtures.check(
        getClass(),
        "batches-1.txt",
        Samples.batches(),
        batches::encode,
        bytes -> batches.decode(ByteBuffer.wrap(bytes)));
  }

  @Test
  void entriesAreReadAndWritten() {
    checkEntries("entries-1.txt", Samples.entries());
  }

  @Test
  void formatTwoIsReadAndWritten() {
    Batch abandon = Batch.of(Samples.A, 300, List.of(new Command.AbandonSession()));
    checkEntries(
        "entries-2.txt",
        Map.of("abandon-session", new StampedBatch(new Stamp(5, 12, 0), List.of(abandon))));
    Fixtures.<Session>check(
        getClass(),
        "sessions-2.txt",
        Map.of("closed", new Session(Samples.A, "n1", 30, 1, -86_400_000_000_000L, 300, 7, true)),
        rows::encode,
        bytes -> rows.session(Samples.A, bytes));
  }

  @Test
  void formatThreeIsReadAndWritten() {
    Map<String, StampedBatch> samples = new LinkedHashMap<>();
    FORMAT_3.forEach((name, command) ->
        samples.put(
            name,
            new StampedBatch(
                new Stamp(5, 12, 0),
                List.of(
                    command instanceof Command.OpenGate
                        ? Batch.ofStore(List.of(command))
                        : Batch.of(Samples.A, 300, List.of(command))))));
    checkEntries("entries-3.txt", samples);
    Fixtures.check(
        getClass(),
        "replies-3.txt",
        Map.of(
            "checkpoint-changed",
            new BatchReply(
                BatchReply.Status.APPLIED,
                9,
                List.of(),
                false,
                List.of(new Reply.CheckpointChanged()),
                0)),
        replies::encode,
        bytes -> replies.decode(ByteBuffer.wrap(bytes)));
    Fixtures.check(
        getClass(),
        "states-3.txt",
        Map.of(
            "open",
            new StoreState(
                1, 2, 3, 4, 5, new StoreMemory(true, 6, 7, new StoreMemory.RecentTtls(8, 9, 10)))),
        rows::encode,
        rows::state);
    Fixtures.<StoredCheckpoint>check(
        getClass(),
        "checkpoints-3.txt",
        Map.of("saved", new StoredCheckpoint("printer", "\u00fcber\n42", 7, 1)),
        rows::encode,
        bytes -> rows.checkpoint("printer", bytes));
  }

  @Test
  void releasedCommandsStayInFormatOne() {
    assertThat(Samples.batches().values()).extracting(batches::format).containsOnly(1);
  }

  private void checkEntries(String file, Map<String, StampedBatch> samples) {
    Fixtures.check(
        getClass(),
        file,
        samples,
        entry -> {
          byte[] batch = batches.encode(entry.batches().getFirst());
          byte[] header =
              entries.header(
                  entry.stamp(), batches.format(entry.batches().getFirst()), batch.length);
          return ByteBuffer.allocate(header.length + batch.length).put(header).put(batch).array();
        },
        bytes -> entries.decode(1, ByteBuffer.wrap(bytes)));
  }

  @Test
  void repliesAreReadAndWritten() {
    Fixtures.check(
        getClass(),
        "replies-1.txt",
        Samples.replies(),
        replies::encode,
        bytes -> replies.decode(ByteBuffer.wrap(bytes)));
  }

  @Test
  void leasesAreReadAndWritten() {
    Fixtures.<HeldLease>check(
        getClass(),
        "leases-1.txt",
        Samples.leases(),
        rows::encode,
        bytes -> rows.lease("printer", bytes));
  }

  @Test
  void sessionsAreReadAndWritten() {
    Fixtures.<Session>check(
        getClass(),
        "sessions-1.txt",
        Samples.sessions(),
        rows::encode,
        bytes -> rows.session(Samples.A, bytes));
  }

  @Test
  void statesAreReadAndWritten() {
    Fixtures.check(getClass(), "states-1.txt", Samples.states(), rows::encode, rows::state);
  }

  @Test
  void pendingEventsAreReadAndWritten() {
    Map<String, List<Event>> news = new LinkedHashMap<>();
    Samples.events().forEach((name, event) -> news.put(name, List.of(event)));
    news.put("all", List.copyOf(Samples.events().values()));
    Fixtures.check(getClass(), "news-1.txt", news, rows::encodeNews, rows::news);
  }

  @Test
  void appliedIndexesAndExpiriesAreReadAndWritten() {
    Fixtures.<RowCodec.Applied>check(
        getClass(),
        "applied-1.txt",
        Map.of("applied", new RowCodec.Applied(3, 1_000_000)),
        rows::encode,
        rows::applied);
    Fixtures.check(
        getClass(), "revoked-1.txt", Map.of("revoked", 99L), rows::encodeRevoked, rows::revoked);
  }

  @Test
  void everyKindHasASample() {
    List<Command> commands = new ArrayList<>(Samples.commands().values());
    commands.add(new Command.AbandonSession());
    commands.addAll(FORMAT_3.values());
    assertCovers(Command.class, commands);
    assertCovers(Event.class, Samples.events().values());
    List<Reply> all = new ArrayList<>(Samples.commandReplies().values());
    all.add(new Reply.CheckpointChanged());
    assertCovers(Reply.class, all);
  }

  private static void assertCovers(Class<?> sealed, Collection<?> samples) {
    assertThat(Stream.of(sealed.getPermittedSubclasses()).map(Class::getSimpleName))
        .containsExactlyInAnyOrderElementsOf(
            samples.stream().map(sample -> sample.getClass().getSimpleName()).distinct().toList());
  }
}
