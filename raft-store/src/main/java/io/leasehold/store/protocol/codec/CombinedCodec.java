package io.leasehold.store.protocol.codec;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.proto.CombinedProto;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** Encodes the batches of sessions that share a log entry, and their replies. */
public final class CombinedCodec {

  /** The entry format that introduced combined entries. */
  public static final int FORMAT = 2;

  /** The entry format from which a batch that only closes its session may share an entry. */
  private static final int FORMAT_WITH_CLOSES = 3;

  /** The maximum number of batches in an entry. Part of the format. */
  public static final int BATCHES_MAX = 512;

  /** The maximum number of commands in all batches of an entry. Part of the format. */
  public static final int COMMANDS_MAX = 2_000;

  /** A response omits the replies beyond this size, except the first. */
  static final int RESPONSE_BYTES_MAX = 2 << 20;

  private static final int TAG =
      (CombinedProto.PARTS_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final ReplyCodec REPLIES = new ReplyCodec();

  private CombinedCodec() {}

  /**
   * Whether a batch may share an entry of format 2. The leader's own batches may not, nor may those
   * that list or close a session: their cost grows with its claims, and a later batch could outdate
   * the list.
   */
  public static boolean isCombinable(Batch batch) {
    for (Command command : batch.commands()) {
      if (CommandKind.of(command).cost() == CommandKind.Cost.WHOLE_SESSION) {
        return false;
      }
    }
    return batch.origin().isPresent();
  }

  /** Returns the lowest format in which these batches can share an entry. */
  static int format(List<Batch> batches) {
    return batches.stream().anyMatch(Batch::closesSession) ? FORMAT_WITH_CLOSES : FORMAT;
  }

  /** Joins two or more encoded batches. */
  public static ByteString join(List<ByteString> parts) {
    return CombinedProto.newBuilder().addAllParts(parts).build().toByteString();
  }

  /**
   * Decodes a single batch or joined ones.
   *
   * @throws MalformedBatchException if a batch is malformed, or the batches may not share an entry
   */
  public static List<Batch> decodeBatches(BatchCodec codec, ByteString bytes) {
    if (!isCombined(bytes)) {
      return List.of(codec.decode(bytes));
    }
    try {
      List<Batch> batches = split(bytes).stream().map(codec::decode).toList();
      requireCombinable(batches);
      return batches;
    } catch (InvalidProtocolBufferException | MalformedFieldException e) {
      throw new MalformedBatchException("malformed combined entry: " + e.getMessage(), e);
    }
  }

  private static void requireCombinable(List<Batch> batches) {
    Set<SessionId> sessions = new HashSet<>();
    int commands = 0;
    for (Batch batch : batches) {
      if (!(isCombinable(batch) || batch.closesSession())
          || !sessions.add(batch.origin().orElseThrow().session())) {
        throw new MalformedFieldException("batch " + batch.origin() + " needs its own entry");
      }
      commands += batch.commands().size();
    }
    if (batches.size() < 2) {
      throw new MalformedFieldException("it has only one batch");
    }
    if (commands > COMMANDS_MAX) {
      throw new MalformedFieldException(
          "it has %s commands, more than %s".formatted(commands, COMMANDS_MAX));
    }
  }

  /**
   * Encodes as many of an entry's first replies as fit. The others stay in the table for retries.
   */
  public static ByteString encodeReplies(List<BatchReply> replies) {
    List<ByteString> parts = new ArrayList<>(replies.size());
    int bytes = 0;
    for (BatchReply reply : replies) {
      ByteString part = UnsafeByteOperations.unsafeWrap(REPLIES.encode(reply));
      bytes += part.size();
      if (bytes > RESPONSE_BYTES_MAX && !parts.isEmpty()) {
        break;
      }
      parts.add(part);
    }
    return parts.size() == 1 ? parts.getFirst() : join(parts);
  }

  /**
   * Decodes one or more replies.
   *
   * @throws MalformedReplyException if the response is malformed
   */
  public static List<BatchReply> decodeReplies(ByteString bytes) {
    if (!isCombined(bytes)) {
      return List.of(REPLIES.decode(bytes));
    }
    try {
      return split(bytes).stream().map(REPLIES::decode).toList();
    } catch (InvalidProtocolBufferException | MalformedFieldException e) {
      throw new MalformedReplyException("malformed combined response: " + e.getMessage(), e);
    }
  }

  private static boolean isCombined(ByteString bytes) {
    return !bytes.isEmpty() && bytes.byteAt(0) == TAG;
  }

  private static List<ByteString> split(ByteString bytes) throws InvalidProtocolBufferException {
    CombinedProto proto = CombinedProto.parseFrom(bytes);
    Fields.requireKnown(proto);
    if (proto.getPartsCount() > BATCHES_MAX) {
      throw new MalformedFieldException(
          "it has %s parts, more than %s".formatted(proto.getPartsCount(), BATCHES_MAX));
    }
    return proto.getPartsList();
  }
}
