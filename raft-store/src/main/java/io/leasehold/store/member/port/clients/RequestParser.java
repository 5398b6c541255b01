package io.leasehold.store.member.port.clients;

import io.leasehold.store.protocol.proto.BatchProto;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.io.IOException;
import java.io.InputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.DiscardUnknownFieldsParser;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Parses untrusted requests without retaining unknown fields, which take many times their encoded
 * size.
 */
final class RequestParser implements MethodDescriptor.Marshaller<Request> {

  private static final Parser<Request> REQUESTS = DiscardUnknownFieldsParser.wrap(Request.parser());
  private static final Parser<BatchProto> BATCHES =
      DiscardUnknownFieldsParser.wrap(BatchProto.parser());

  /**
   * The size from which a batch is checked for unknown fields before decoding. Smaller batches are
   * left to the codec, which rejects unknown fields after parsing them.
   */
  private static final int CHECKED_BYTES_MIN = 16 << 10;

  @Override
  public InputStream stream(Request request) {
    return request.toByteString().newInput();
  }

  @Override
  public Request parse(InputStream in) {
    try {
      return REQUESTS.parseFrom(
          in.readNBytes(in instanceof KnownLength ? in.available() : Integer.MAX_VALUE));
    } catch (IOException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription("the request is malformed")
          .withCause(e)
          .asRuntimeException();
    }
  }

  static boolean isSafeToDecode(ByteString batch) {
    try {
      return batch.size() < CHECKED_BYTES_MIN
          || BATCHES.parseFrom(batch).getSerializedSize() == batch.size();
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }
}
