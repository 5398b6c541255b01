package io.leasehold.store.protocol.codec;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.core.Batch;
import io.leasehold.store.protocol.proto.LogEntryProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** Encodes log entries: the leader's header followed by the unmodified proposal. Immutable. */
public final class EntryCodec {

  /** The newest format that this version reads and, where a command needs it, writes. */
  public static final int FORMAT = 3;

  private final BatchCodec batches;

  public EntryCodec(BatchCodec batches) {
    this.batches = requireNonNull(batches, "batches");
  }

  /** Returns the lowest format of an entry with these batches. */
  public int format(List<Batch> contents) {
    int format = contents.size() > 1 ? CombinedCodec.format(contents) : 1;
    for (Batch batch : contents) {
      format = Math.max(format, batches.format(batch));
    }
    return format;
  }

  /**
   * Returns the header that precedes an encoded batch.
   *
   * @param format the lowest format that the batch needs
   * @param batchLength the size of the batch in bytes
   */
  public byte[] header(Stamp stamp, int format, int batchLength) {
    LogEntryProto fields =
        LogEntryProto.newBuilder()
            .setFormat(format)
            .setStampNanos(stamp.nanos())
            .setStampTerm(stamp.term())
            .setTokenFloor(stamp.tokenFloor())
            .build();
    byte[] header =
        new byte
            [fields.getSerializedSize()
                + CodedOutputStream.computeTagSize(LogEntryProto.BATCH_FIELD_NUMBER)
                + CodedOutputStream.computeUInt32SizeNoTag(batchLength)];
    CodedOutputStream out = CodedOutputStream.newInstance(header);
    try {
      fields.writeTo(out);
      out.writeTag(LogEntryProto.BATCH_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(batchLength);
    } catch (IOException e) {
      throw new UncheckedIOException("the entry header exceeds its computed size", e);
    }
    out.checkNoSpaceLeft();
    return header;
  }

  /**
   * Decodes a log entry.
   *
   * @param index the log index, for error messages
   * @throws UnreadableEntryException if the entry is corrupt or has a newer format
   */
  public StampedBatch decode(long index, ByteBuffer bytes) {
    return decode(index, ByteString.copyFrom(bytes.duplicate()));
  }

  /** Like {@link #decode(long, ByteBuffer)}. */
  public StampedBatch decode(long index, ByteString bytes) {
    try {
      LogEntryProto proto = LogEntryProto.parseFrom(bytes);
      Fields.require(proto.hasFormat(), "format");
      if (Integer.compareUnsigned(proto.getFormat(), FORMAT) > 0) {
        throw new UnreadableEntryException(
            ("log entry %s was written by a newer version (format %s, this node reads %s):"
                    + " upgrade this node")
                .formatted(index, Integer.toUnsignedString(proto.getFormat()), FORMAT),
            null);
      }
      return fromProto(proto);
    } catch (InvalidProtocolBufferException
        | MalformedFieldException
        | MalformedBatchException
        | IllegalArgumentException e) {
      throw new UnreadableEntryException(
          "log entry %s is corrupt: %s".formatted(index, e.getMessage()), e);
    }
  }

  private StampedBatch fromProto(LogEntryProto proto) {
    Fields.requireKnown(proto);
    if (proto.getFormat() < 1) {
      throw new MalformedFieldException("invalid format " + proto.getFormat());
    }
    Fields.require(proto.hasStampNanos(), "stamp");
    Fields.require(proto.hasStampTerm(), "term of the stamp");
    Fields.require(proto.hasTokenFloor(), "token floor");
    Fields.require(proto.hasBatch(), "batch");
    Stamp stamp = new Stamp(proto.getStampNanos(), proto.getStampTerm(), proto.getTokenFloor());
    return new StampedBatch(stamp, CombinedCodec.decodeBatches(batches, proto.getBatch()));
  }
}
