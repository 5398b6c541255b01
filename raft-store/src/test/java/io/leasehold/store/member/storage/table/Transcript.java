package io.leasehold.store.member.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Entry;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.RandomLog;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.codec.ReplyCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;

/**
 * Runs seeded logs through the codecs, the state machine and a table, and summarises the encoded
 * batches, the replies and events, and the table's digests. Uses only methods of release 9e6e8d9,
 * so that {@link #main} can record a fixture with that release's jar.
 */
final class Transcript implements AutoCloseable {

  private static final long SECOND = 1_000_000_000L;

  private final Path folder;
  private final LeaseMachine machine;
  private final BatchCodec batchCodec = new BatchCodec(Limits.DEFAULT);
  private final ReplyCodec replyCodec = new ReplyCodec();
  private final CRC32 batches = new CRC32();
  private final CRC32 replies = new CRC32();
  private final CRC32 digests = new CRC32();
  private RocksLeaseTable table;

  private Transcript(Path folder, Limits limits) {
    this.folder = folder;
    this.machine = new LeaseMachine(limits);
    this.table = RocksLeaseTable.open(folder);
  }

  /** Prints the fixture. The argument is an empty directory. */
  public static void main(String[] args) {
    all(Path.of(args[0])).forEach(System.out::println);
  }

  static List<String> all(Path parent) {
    List<String> lines = new ArrayList<>();
    for (int seed = 1; seed <= 8; seed++) {
      try (Transcript run = new Transcript(parent.resolve("rules" + seed), RandomLog.LIMITS)) {
        lines.add("rules " + seed + " " + run.rules(seed));
      }
    }
    try (Transcript run = new Transcript(parent.resolve("churn"), Limits.DEFAULT)) {
      lines.add("churn " + run.churn(new Random(1)));
    }
    return lines;
  }

  /** Mixes all commands on a few leases, with narrow limits. */
  private String rules(long seed) {
    RandomLog log = new RandomLog(seed);
    Random random = new Random(~seed);
    MapLeaseTable model = new MapLeaseTable();
    for (int i = 0; i < 1_000; i++) {
      RandomLog.Proposal next = log.next(model);
      Outcome outcome = apply(next.batch(), next.entry());
      model.write(outcome.changes(), next.entry().term(), next.entry().index());
      log.answered(next.batch(), outcome.reply(), model);
      if (random.nextInt(20) == 0) {
        digest();
      }
    }
    return summary();
  }

  /** Contends for more names than the table caches, across a restart, and closes large sessions. */
  private String churn(Random random) {
    List<List<Command>> releases = List.of(new ArrayList<>(), new ArrayList<>());
    for (int session = 0; session < 2; session++) {
      send(session, List.of(new Command.OpenSession("n" + session, 60 * SECOND)));
    }
    long acquisitions = 0;
    for (int round = 0; round < 120; round++) {
      List<Command> own = releases.get(round % 2);
      List<Command> commands = new ArrayList<>();
      while (commands.size() < 500) {
        if (!own.isEmpty() && random.nextInt(5) < 2) {
          commands.add(own.remove(random.nextInt(own.size())));
        } else {
          String name = "lease-" + random.nextInt(20_000);
          boolean queued = random.nextInt(10) == 0;
          commands.add(new Command.Acquire(name, "a", 10 * SECOND, ++acquisitions, queued, false));
        }
      }
      List<Reply> results = send(round % 2, commands).replies();
      for (int i = 0; i < commands.size(); i++) {
        if (results.get(i) instanceof Reply.Granted granted) {
          own.add(new Command.Release(((Command.Acquire) commands.get(i)).name(), granted.token()));
        }
      }
      if (round == 60) {
        digest();
        table.close();
        table = RocksLeaseTable.open(folder);
      }
    }
    digest();
    send(0, List.of(new Command.CloseSession()));
    return summary();
  }

  private BatchReply send(int session, List<Command> commands) {
    long index = table.appliedIndex() + 1;
    Batch batch = Batch.of(new SessionId(7, session), index, commands);
    return apply(batch, new Entry(index, 1, index, 1, 0)).reply();
  }

  private Outcome apply(Batch batch, Entry entry) {
    batches.update(batchCodec.encode(batch));
    Outcome outcome = machine.apply(table, batch, entry);
    table.write(outcome.changes(), entry.term(), entry.index());
    byte[] reply = replyCodec.encode(outcome.reply());
    if (!replyCodec.decode(ByteBuffer.wrap(reply)).equals(outcome.reply())) {
      throw new AssertionError("the reply of entry " + entry.index() + " does not decode");
    }
    replies.update(reply);
    outcome.events().forEach(event -> replies.update(ClientCodec.toProto(event).toByteArray()));
    return outcome;
  }

  private void digest() {
    try (TableReader reader = table.reader()) {
      digests.update(reader.digest().sha256().getBytes(UTF_8));
    }
  }

  private String summary() {
    digest();
    return "tokens=%s batches=%08x replies=%08x digests=%08x"
        .formatted(
            table.state().lastToken(), batches.getValue(), replies.getValue(), digests.getValue());
  }

  @Override
  public void close() {
    table.close();
  }
}
