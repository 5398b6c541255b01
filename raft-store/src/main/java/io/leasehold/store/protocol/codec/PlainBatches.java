package io.leasehold.store.protocol.codec;

import static io.leasehold.store.protocol.codec.Wire.enter;
import static io.leasehold.store.protocol.codec.Wire.fixed64Tag;
import static io.leasehold.store.protocol.codec.Wire.leave;
import static io.leasehold.store.protocol.codec.Wire.lengthTag;
import static io.leasehold.store.protocol.codec.Wire.messageFieldBytes;
import static io.leasehold.store.protocol.codec.Wire.varintTag;
import static org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream.computeStringSize;
import static org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream.computeUInt64Size;

import io.leasehold.LeaseLimits;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.proto.AcquireProto;
import io.leasehold.store.protocol.proto.BatchProto;
import io.leasehold.store.protocol.proto.CommandProto;
import io.leasehold.store.protocol.proto.ReleaseProto;
import io.leasehold.store.protocol.proto.SaveCheckpointProto;
import io.leasehold.store.protocol.proto.SessionIdProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the commonest batches without message objects: a session's releases and saves,
 * and its acquires that have no value or reclaim prefix. The bytes are those of the generated code.
 *
 * <p>Both methods return null for anything else, including other field orders and all invalid
 * input, so that the generated code alone decides what is rejected and why.
 */
final class PlainBatches {

  private static final int SESSION_BYTES = 2 * Wire.FIXED64_FIELD_BYTES;

  private PlainBatches() {}

  static byte @Nullable [] encode(Batch batch) {
    if (batch.origin().isEmpty()) {
      return null;
    }
    Batch.Origin origin = batch.origin().get();
    List<Command> commands = batch.commands();
    int[] sizes = new int[commands.size()];
    int total =
        messageFieldBytes(SESSION_BYTES)
            + computeUInt64Size(BatchProto.SEQUENCE_FIELD_NUMBER, origin.sequence());
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = size(commands.get(i));
      if (sizes[i] < 0) {
        return null;
      }
      total += messageFieldBytes(messageFieldBytes(sizes[i]));
    }
    byte[] bytes = new byte[total];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      Wire.beginMessage(out, BatchProto.SESSION_FIELD_NUMBER, SESSION_BYTES);
      out.writeFixed64(SessionIdProto.HIGH_FIELD_NUMBER, origin.session().high());
      out.writeFixed64(SessionIdProto.LOW_FIELD_NUMBER, origin.session().low());
      out.writeUInt64(BatchProto.SEQUENCE_FIELD_NUMBER, origin.sequence());
      for (int i = 0; i < sizes.length; i++) {
        write(out, commands.get(i), sizes[i]);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the batch exceeds its computed size", e);
    }
    out.checkNoSpaceLeft();
    return bytes;
  }

  /** Returns the size of a plain command's fields, or -1 for another command. */
  private static int size(Command command) {
    if (command instanceof Command.Release release) {
      return computeStringSize(ReleaseProto.NAME_FIELD_NUMBER, release.name())
          + computeUInt64Size(ReleaseProto.TOKEN_FIELD_NUMBER, release.token());
    }
    if (command instanceof Command.SaveCheckpoint save) {
      return computeStringSize(SaveCheckpointProto.NAME_FIELD_NUMBER, save.name())
          + computeUInt64Size(SaveCheckpointProto.TOKEN_FIELD_NUMBER, save.token())
          + computeStringSize(SaveCheckpointProto.TEXT_FIELD_NUMBER, save.text())
          + Wire.BOOL_FIELD_BYTES;
    }
    if (command instanceof Command.Acquire acquire
        && acquire.value().isEmpty()
        && acquire.reclaimFrom().isEmpty()) {
      return computeStringSize(AcquireProto.NAME_FIELD_NUMBER, acquire.name())
          + computeStringSize(AcquireProto.OWNER_FIELD_NUMBER, acquire.owner())
          + computeUInt64Size(AcquireProto.TTL_NANOS_FIELD_NUMBER, acquire.ttlNanos())
          + computeUInt64Size(AcquireProto.ACQUISITION_ID_FIELD_NUMBER, acquire.acquisitionId())
          + 2 * Wire.BOOL_FIELD_BYTES;
    }
    return -1;
  }

  private static void write(CodedOutputStream out, Command command, int size) throws IOException {
    Wire.beginMessage(out, BatchProto.COMMANDS_FIELD_NUMBER, messageFieldBytes(size));
    if (command instanceof Command.Release release) {
      Wire.beginMessage(out, CommandProto.RELEASE_FIELD_NUMBER, size);
      out.writeString(ReleaseProto.NAME_FIELD_NUMBER, release.name());
      out.writeUInt64(ReleaseProto.TOKEN_FIELD_NUMBER, release.token());
    } else if (command instanceof Command.SaveCheckpoint save) {
      Wire.beginMessage(out, CommandProto.SAVE_CHECKPOINT_FIELD_NUMBER, size);
      out.writeString(SaveCheckpointProto.NAME_FIELD_NUMBER, save.name());
      out.writeUInt64(SaveCheckpointProto.TOKEN_FIELD_NUMBER, save.token());
      out.writeString(SaveCheckpointProto.TEXT_FIELD_NUMBER, save.text());
      out.writeBool(SaveCheckpointProto.REPLACE_ONLY_FIELD_NUMBER, save.replaceOnly());
    } else {
      Command.Acquire acquire = (Command.Acquire) command;
      Wire.beginMessage(out, CommandProto.ACQUIRE_FIELD_NUMBER, size);
      out.writeString(AcquireProto.NAME_FIELD_NUMBER, acquire.name());
      out.writeString(AcquireProto.OWNER_FIELD_NUMBER, acquire.owner());
      out.writeUInt64(AcquireProto.TTL_NANOS_FIELD_NUMBER, acquire.ttlNanos());
      out.writeUInt64(AcquireProto.ACQUISITION_ID_FIELD_NUMBER, acquire.acquisitionId());
      out.writeBool(AcquireProto.QUEUED_FIELD_NUMBER, acquire.queued());
      out.writeBool(AcquireProto.RECLAIM_FIELD_NUMBER, acquire.reclaim());
    }
  }

  static @Nullable Batch decode(ByteString bytes, int commandsMax) {
    try {
      return batch(bytes.newCodedInput(), commandsMax);
    } catch (IOException | MalformedFieldException _) {
      return null;
    }
  }

  private static @Nullable Batch batch(CodedInputStream in, int commandsMax) throws IOException {
    SessionId session = session(in);
    if (session == null) {
      return null;
    }
    Wire.expect(in, varintTag(BatchProto.SEQUENCE_FIELD_NUMBER));
    long sequence = in.readUInt64();
    List<Command> commands = new ArrayList<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      Command command = tag == lengthTag(BatchProto.COMMANDS_FIELD_NUMBER) ? command(in) : null;
      if (command == null || commands.size() == commandsMax) {
        return null;
      }
      commands.add(command);
    }
    return sequence < 1 ? null : Batch.of(session, sequence, commands);
  }

  private static @Nullable SessionId session(CodedInputStream in) throws IOException {
    if (in.readTag() != lengthTag(BatchProto.SESSION_FIELD_NUMBER)) {
      return null;
    }
    int outer = enter(in);
    Wire.expect(in, fixed64Tag(SessionIdProto.HIGH_FIELD_NUMBER));
    long high = in.readFixed64();
    Wire.expect(in, fixed64Tag(SessionIdProto.LOW_FIELD_NUMBER));
    long low = in.readFixed64();
    return leave(in, outer) ? new SessionId(high, low) : null;
  }

  private static @Nullable Command command(CodedInputStream in) throws IOException {
    int batchLimit = enter(in);
    int tag = in.readTag();
    boolean isAcquire = tag == lengthTag(CommandProto.ACQUIRE_FIELD_NUMBER);
    boolean isSave = tag == lengthTag(CommandProto.SAVE_CHECKPOINT_FIELD_NUMBER);
    if (!isAcquire && !isSave && tag != lengthTag(CommandProto.RELEASE_FIELD_NUMBER)) {
      return null;
    }
    int commandLimit = enter(in);
    Command command = isAcquire ? acquire(in) : isSave ? save(in) : release(in);
    return leave(in, commandLimit) && leave(in, batchLimit) ? command : null;
  }

  private static Command acquire(CodedInputStream in) throws IOException {
    Wire.expect(in, lengthTag(AcquireProto.NAME_FIELD_NUMBER));
    String name = Fields.name(true, in.readStringRequireUtf8());
    Wire.expect(in, lengthTag(AcquireProto.OWNER_FIELD_NUMBER));
    String owner = in.readStringRequireUtf8();
    Fields.requireBytes("owner", owner, LeaseLimits.OWNER_BYTES_MAX);
    Wire.expect(in, varintTag(AcquireProto.TTL_NANOS_FIELD_NUMBER));
    long ttlNanos = in.readUInt64();
    Wire.expect(in, varintTag(AcquireProto.ACQUISITION_ID_FIELD_NUMBER));
    long acquisitionId = in.readUInt64();
    Wire.expect(in, varintTag(AcquireProto.QUEUED_FIELD_NUMBER));
    boolean queued = in.readBool();
    Wire.expect(in, varintTag(AcquireProto.RECLAIM_FIELD_NUMBER));
    return new Command.Acquire(name, owner, ttlNanos, acquisitionId, queued, in.readBool());
  }

  private static Command save(CodedInputStream in) throws IOException {
    Wire.expect(in, lengthTag(SaveCheckpointProto.NAME_FIELD_NUMBER));
    String name = Fields.name(true, in.readStringRequireUtf8());
    Wire.expect(in, varintTag(SaveCheckpointProto.TOKEN_FIELD_NUMBER));
    long token = in.readUInt64();
    Wire.expect(in, lengthTag(SaveCheckpointProto.TEXT_FIELD_NUMBER));
    String text = in.readStringRequireUtf8();
    Fields.requireBytes("text", text, LeaseLimits.CHECKPOINT_BYTES_MAX);
    Wire.expect(in, varintTag(SaveCheckpointProto.REPLACE_ONLY_FIELD_NUMBER));
    return new Command.SaveCheckpoint(name, token, text, in.readBool());
  }

  private static Command release(CodedInputStream in) throws IOException {
    Wire.expect(in, lengthTag(ReleaseProto.NAME_FIELD_NUMBER));
    String name = Fields.name(true, in.readStringRequireUtf8());
    Wire.expect(in, varintTag(ReleaseProto.TOKEN_FIELD_NUMBER));
    return new Command.Release(name, in.readUInt64());
  }
}
