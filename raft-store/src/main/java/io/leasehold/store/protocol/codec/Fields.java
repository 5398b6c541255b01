package io.leasehold.store.protocol.codec;

import io.leasehold.LeaseLimits;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.proto.HolderProto;
import io.leasehold.store.protocol.proto.SessionIdProto;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageOrBuilder;

/** Field checks and conversions shared by the codecs. */
final class Fields {

  private Fields() {}

  static void require(boolean present, String field) {
    if (!present) {
      throw new MalformedFieldException(field + " is missing");
    }
  }

  static void requireKnown(MessageOrBuilder message) {
    if (message.getUnknownFields().getSerializedSize() > 0) {
      throw new MalformedFieldException(
          message.getDescriptorForType().getName() + " has fields unknown to this version");
    }
  }

  /** Returns a lease name after checking its length, which is limited even for lookups. */
  static String name(boolean present, String name) {
    require(present, "name");
    requireBytes("name", name, LeaseLimits.NAME_BYTES_MAX);
    return name;
  }

  static void requireBytes(String field, String text, int bytesMax) {
    // A char takes at most three bytes of UTF-8, so short strings need not be encoded.
    if (text.length() > bytesMax
        || (text.length() * 3 > bytesMax
            && text.getBytes(StandardCharsets.UTF_8).length > bytesMax)) {
      throw new MalformedFieldException(
          "%s has more than %s bytes of UTF-8".formatted(field, bytesMax));
    }
  }

  static void requireChars(String field, String text, int charsMax) {
    if (text.length() > charsMax) {
      throw new MalformedFieldException("%s has more than %s chars".formatted(field, charsMax));
    }
  }

  static SessionIdProto toProto(SessionId id) {
    return SessionIdProto.newBuilder().setHigh(id.high()).setLow(id.low()).build();
  }

  static SessionId sessionId(boolean present, SessionIdProto proto) {
    require(present, "session");
    requireKnown(proto);
    require(proto.hasHigh() && proto.hasLow(), "half of the session");
    return new SessionId(proto.getHigh(), proto.getLow());
  }

  static HolderProto toProto(Holder holder) {
    return HolderProto.newBuilder()
        .setSession(toProto(holder.session()))
        .setNode(holder.node())
        .setOwner(holder.owner())
        .build();
  }

  static Holder holder(boolean present, HolderProto proto) {
    require(present, "holder");
    requireKnown(proto);
    require(proto.hasNode(), "node of the holder");
    require(proto.hasOwner(), "owner of the holder");
    return new Holder(
        sessionId(proto.hasSession(), proto.getSession()), proto.getNode(), proto.getOwner());
  }
}
