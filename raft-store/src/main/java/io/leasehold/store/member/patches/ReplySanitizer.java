package io.leasehold.store.member.patches;

import io.leasehold.internal.text.Quoted;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.ThrowableProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/**
 * Strips stack traces and causes from replies, because Ratis would deserialize arbitrary classes
 * from them. Also escapes error messages for logging.
 */
public final class ReplySanitizer {

  private static final ByteString NOWHERE =
      ProtoUtils.writeObject2ByteString(new StackTraceElement[0]);

  private ReplySanitizer() {}

  public static RaftClientReplyProto of(RaftClientReplyProto reply) {
    RaftClientReplyProto.Builder plain = reply.toBuilder();
    switch (reply.getExceptionDetailsCase()) {
      case STATEMACHINEEXCEPTION -> {
        var exception = plain.getStateMachineExceptionBuilder();
        exception.setStacktrace(NOWHERE).setErrorMsg(Quoted.line(exception.getErrorMsg()));
      }
      case ALREADYCLOSEDEXCEPTION -> {
        var exception = plain.getAlreadyClosedExceptionBuilder();
        exception.setStacktrace(NOWHERE).setErrorMsg(Quoted.line(exception.getErrorMsg()));
      }
      case DATASTREAMEXCEPTION -> strip(plain.getDataStreamExceptionBuilder());
      case LEADERSTEPPINGDOWNEXCEPTION -> strip(plain.getLeaderSteppingDownExceptionBuilder());
      case TRANSFERLEADERSHIPEXCEPTION -> strip(plain.getTransferLeadershipExceptionBuilder());
      case READEXCEPTION -> strip(plain.getReadExceptionBuilder());
      case READINDEXEXCEPTION -> strip(plain.getReadIndexExceptionBuilder());
      case NOTLEADEREXCEPTION,
          NOTREPLICATEDEXCEPTION,
          LEADERNOTREADYEXCEPTION,
          EXCEPTIONDETAILS_NOT_SET -> {
        return reply; // no serialized fields
      }
    }
    return plain.build();
  }

  private static void strip(ThrowableProto.Builder exception) {
    exception
        .clearStackTrace()
        .clearCause()
        .setErrorMessage(Quoted.line(exception.getErrorMessage()));
  }
}
