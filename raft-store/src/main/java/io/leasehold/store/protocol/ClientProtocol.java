package io.leasehold.store.protocol;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.protocol.proto.ClientProtos.ReadOrBuilder;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.protobuf.lite.ProtoLiteUtils;

/** The gRPC method and the fixed limits of {@code client.proto}. */
public final class ClientProtocol {

  /** The identity of every client without TLS. */
  public static final String PLAINTEXT_IDENTITY = "client";

  public static final int SECRET_BYTES = 32;

  /** Fits a client's full batch of acquires with the longest names, owners and values. */
  public static final int REQUEST_BYTES_MAX = 3 << 19;

  public static final int RESPONSE_BYTES_MAX = 8 << 20;

  /** The most rows in the response to one read. */
  public static final int ROWS_MAX = 10_000;

  /** The most unanswered proposals of a stream and, separately, the most unanswered reads. */
  public static final int IN_FLIGHT_MAX = 1_024;

  /** The most queries in one {@code Read.Lookups}. */
  public static final int LOOKUPS_MAX = 32;

  /** The limit for all requests but proposals. */
  public static final int SMALL_REQUEST_BYTES_MAX = 4_096;

  public static final int WATCHES_MAX = 1_000;

  public static final String SERVICE = "leasehold.client.v1.Leases";

  public static final MethodDescriptor<Request, Response> CONNECT =
      MethodDescriptor.newBuilder(
              ProtoLiteUtils.marshaller(Request.getDefaultInstance()),
              ProtoLiteUtils.marshaller(Response.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/Connect")
          .build();

  /** The trailer in which a member without room names itself. */
  public static final Metadata.Key<String> FULL_MEMBER =
      Metadata.Key.of("leasehold-full-member", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@-]{1,128}");

  private ClientProtocol() {}

  /** Returns the member that has ended a stream for lack of room, if that is the cause. */
  public static Optional<String> fullMember(Metadata trailers) {
    return Optional.ofNullable(trailers.get(FULL_MEMBER));
  }

  /** Whether a read may be part of a {@code Read.Lookups}. */
  public static boolean isLookup(ReadOrBuilder read) {
    return read.hasFind() || read.hasFindCheckpoint();
  }

  /** Returns an error message if the text cannot be a client's name. */
  public static Optional<String> faultInName(String name) {
    return NAME.matcher(name).matches()
        ? Optional.empty()
        : Optional.of(
            "a client name must be 1 to 128 letters, digits or any of . _ : @ -: "
                + Quoted.text(name));
  }

  /** Returns the node name of a client's sessions. No member id or identity contains a slash. */
  public static String node(String identity, String name) {
    return identity + "/" + name;
  }
}
