package io.leasehold.store.member.patches;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.internal.SerializingExecutor;
import org.jspecify.annotations.Nullable;

/** Recognizes malformed gRPC messages and suppresses their stack traces. Thread-safe. */
public final class UnreadableMessages {

  static final String STREAM_CLASS = "org.apache.ratis.thirdparty.io.grpc.netty.NettyServerStream";

  /** gRPC's descriptions of malformed frames. Other INTERNAL errors come from members. */
  private static final List<String> OF_FRAMES =
      List.of(
          "gRPC frame header malformed",
          "Can't decode compressed gRPC message",
          "Encountered end-of-stream mid-frame");

  /** These log a stack trace per bad message. The references keep their filters alive. */
  private static final List<Logger> NOISY =
      List.of(
          Logger.getLogger(SerializingExecutor.class.getName()), Logger.getLogger(STREAM_CLASS));

  private static volatile boolean filtering;

  private UnreadableMessages() {}

  /** Returns the parse error that ended a call, if any. */
  public static Optional<String> in(Status status) {
    for (Throwable each = status.getCause(); each != null; each = each.getCause()) {
      if (each instanceof InvalidProtocolBufferException) {
        return Optional.of(String.valueOf(each.getMessage()));
      }
    }
    String description = String.valueOf(status.getDescription());
    return status.getCode() == Status.Code.INTERNAL
            && OF_FRAMES.stream().anyMatch(description::startsWith)
        ? Optional.of(description)
        : Optional.empty();
  }

  /** Suppresses gRPC's stack traces; these messages are reported like other rejections. */
  public static synchronized void leaveOutOfLog() {
    if (!filtering) {
      filtering = true;
      for (Logger noisy : NOISY) {
        synchronized (noisy) {
          noisy.setFilter(new LeftOut(noisy.getFilter()));
        }
      }
    }
  }

  /** Removes the filters, which would keep this class loader reachable from the JVM's loggers. */
  public static synchronized void restoreLog() {
    filtering = false;
    for (Logger noisy : NOISY) {
      synchronized (noisy) {
        noisy.setFilter(pruned(noisy.getFilter()));
      }
    }
  }

  /**
   * Removes unused filters from a chain. They are matched by class name and called as a {@link
   * Supplier}, because they may come from other class loaders.
   */
  private static @Nullable Filter pruned(@Nullable Filter chain) {
    return chain instanceof Supplier<?> link
            && chain.getClass().getName().equals(LeftOut.class.getName())
        ? (Filter) link.get()
        : chain;
  }

  private record LeftOut(@Nullable Filter others) implements Filter, Supplier<@Nullable Filter> {

    /** Returns this chain without the filters that are no longer in use. */
    @Override
    public @Nullable Filter get() {
      return filtering ? new LeftOut(pruned(others)) : pruned(others);
    }

    @Override
    public boolean isLoggable(LogRecord line) {
      return !isFromInvalidMessage(line.getThrown()) && (others == null || others.isLoggable(line));
    }

    private static boolean isFromInvalidMessage(@Nullable Throwable thrown) {
      if (thrown == null) {
        return false;
      }
      Status status =
          thrown instanceof StatusRuntimeException failure
              ? failure.getStatus()
              : Status.UNKNOWN.withCause(thrown);
      return status.getCode() == Status.Code.RESOURCE_EXHAUSTED || in(status).isPresent();
    }
  }
}
