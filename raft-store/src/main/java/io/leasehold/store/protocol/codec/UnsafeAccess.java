package io.leasehold.store.protocol.codec;

import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Detects a JVM that denies protobuf the use of {@code sun.misc.Unsafe}. Without this check, the
 * first message would fail on a background thread, with an error that names no flag.
 */
public final class UnsafeAccess {

  private UnsafeAccess() {}

  /**
   * Checks that protobuf works.
   *
   * @param failure creates the exception for a denial from its message
   * @throws LinkageError if protobuf fails to load for another reason
   */
  public static void require(Function<String, RuntimeException> failure) {
    try {
      var _ = CodedOutputStream.computeInt32SizeNoTag(0);
    } catch (LinkageError e) {
      if (!isDenied()) {
        throw e;
      }
      throw failure.apply(
          "the JVM denies the use of sun.misc.Unsafe, which Ratis' protobuf needs: start Java with --sun-misc-unsafe-memory-access=allow");
    }
  }

  /** Asks the JVM, because only the first failure of a class's initialization has the cause. */
  private static boolean isDenied() {
    return "deny".equals(System.getProperty("sun.misc.unsafe.memory.access"));
  }
}
