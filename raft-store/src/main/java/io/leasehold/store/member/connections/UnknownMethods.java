package io.leasehold.store.member.connections;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import org.apache.ratis.thirdparty.io.grpc.HandlerRegistry;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Routes calls of unknown methods through the interceptors, so that the caller is logged. gRPC
 * would reject them earlier. Thread-safe.
 */
final class UnknownMethods extends HandlerRegistry {

  private static final MethodDescriptor.Marshaller<byte[]> UNREAD =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          return new byte[0];
        }
      };

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(UNREAD, UNREAD)
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(method)
            .build(),
        (call, _) -> {
          call.close(
              Status.UNIMPLEMENTED.withDescription("there is no such method"), new Metadata());
          return new ServerCall.Listener<>() {};
        });
  }
}
