package io.leasehold.store.protocol.codec;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Limits;
import io.leasehold.store.protocol.proto.BatchProto;
import io.leasehold.store.protocol.proto.CommandProto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Encodes batches for the wire and the log. Immutable.
 *
 * <p>Decoding limits string lengths and the number of commands. The state machine validates their
 * meaning.
 */
public final class BatchCodec {

  /**
   * The maximum batch size. Fits a full batch of acquires with the longest names and owners, and is
   * well below Ratis' 4 MB per message.
   */
  public static final int BYTES_MAX = 2 << 20;

  private final Limits limits;

  public BatchCodec(Limits limits) {
    this.limits = requireNonNull(limits, "limits");
  }

  /** Returns the lowest entry format that supports all commands of a batch. */
  public int format(Batch batch) {
    int format = 1;
    for (Command command : batch.commands()) {
      format = Math.max(format, CommandKind.of(command).format(command));
    }
    return format;
  }

  public byte[] encode(Batch batch) {
    byte[] plain = PlainBatches.encode(batch);
    return plain != null ? plain : encodeGenerated(batch);
  }

  static byte[] encodeGenerated(Batch batch) {
    BatchProto.Builder proto = BatchProto.newBuilder();
    batch
        .origin()
        .ifPresent(origin ->
            proto.setSession(Fields.toProto(origin.session())).setSequence(origin.sequence()));
    for (Command command : batch.commands()) {
      proto.addCommands(CommandFields.toProto(command));
    }
    return proto.build().toByteArray();
  }

  /**
   * Decodes a batch.
   *
   * @throws MalformedBatchException if the batch is malformed or exceeds a limit
   */
  public Batch decode(ByteBuffer bytes) {
    return decode(ByteString.copyFrom(bytes.duplicate()));
  }

  /** Like {@link #decode(ByteBuffer)}. */
  public Batch decode(ByteString bytes) {
    Batch plain =
        bytes.size() <= BYTES_MAX ? PlainBatches.decode(bytes, limits.commandsPerBatch()) : null;
    return plain != null ? plain : decodeGenerated(bytes);
  }

  Batch decodeGenerated(ByteString bytes) {
    try {
      if (bytes.size() > BYTES_MAX) {
        throw new MalformedFieldException("it has " + bytes.size() + " bytes");
      }
      return fromProto(BatchProto.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | MalformedFieldException e) {
      throw new MalformedBatchException("malformed or unsupported batch: " + e.getMessage(), e);
    }
  }

  private Batch fromProto(BatchProto proto) {
    Fields.requireKnown(proto);
    if (proto.getCommandsCount() > limits.commandsPerBatch()) {
      throw new MalformedFieldException(
          "it has %s commands, more than %s"
              .formatted(proto.getCommandsCount(), limits.commandsPerBatch()));
    }
    List<Command> commands = new ArrayList<>(proto.getCommandsCount());
    for (CommandProto command : proto.getCommandsList()) {
      commands.add(CommandFields.command(command));
    }
    if (!proto.hasSession() && !proto.hasSequence()) {
      return Batch.ofStore(commands);
    }
    Fields.require(proto.hasSequence(), "sequence");
    if (proto.getSequence() < 1) {
      throw new MalformedFieldException("sequence is not positive");
    }
    return Batch.of(
        Fields.sessionId(proto.hasSession(), proto.getSession()), proto.getSequence(), commands);
  }
}
