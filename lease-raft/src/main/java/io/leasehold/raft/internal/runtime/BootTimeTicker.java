package io.leasehold.raft.internal.runtime;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;

/**
 * Reads Linux' {@code CLOCK_BOOTTIME}, which includes suspends, through the foreign function API of
 * Java 22 and later. The API is linked by reflection so that this class also loads on Java 17.
 * Calls use a constant method handle and allocate only on a thread's first use.
 */
final class BootTimeTicker implements Ticker {

  private static final QueuedLogger LOG = QueuedLogger.of(BootTimeTicker.class);
  private static final int CLOCK_BOOTTIME = 7;
  private static final int FIRST_JAVA_WITH_FOREIGN_FUNCTIONS = 22;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /** {@code int clock_gettime(int clock, Object timespec)}; null if unavailable. */
  @SuppressWarnings("NullAway") // used only after open() has checked that it is not null
  private static final MethodHandle CLOCK_GETTIME = find().orElse(null);

  /**
   * A memory segment and its buffer. Only JDK types, so that threads do not pin our class loader.
   */
  private static final ThreadLocal<Map.Entry<Object, ByteBuffer>> TIMESPEC =
      ThreadLocal.withInitial(BootTimeTicker::newTimespec);

  private BootTimeTicker() {}

  /** Returns a ticker if the JVM and operating system support the clock. */
  static Optional<Ticker> open() {
    if (CLOCK_GETTIME == null) {
      return Optional.empty();
    }
    BootTimeTicker ticker = new BootTimeTicker();
    try {
      ticker.nanos();
      return Optional.of(ticker);
    } catch (IllegalStateException e) {
      LOG.info("The boot time clock cannot be read; using the monotonic one", e);
      return Optional.empty();
    }
  }

  @Override
  public long nanos() {
    Map.Entry<Object, ByteBuffer> timespec = TIMESPEC.get();
    int failed;
    try {
      failed = (int) CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, timespec.getKey());
    } catch (Throwable e) {
      throw new IllegalStateException("clock_gettime failed", e);
    }
    if (failed != 0) {
      throw new IllegalStateException("clock_gettime refused CLOCK_BOOTTIME");
    }
    return timespec.getValue().getLong(0) * NANOS_PER_SECOND + timespec.getValue().getLong(8);
  }

  private static Optional<MethodHandle> find() {
    if (Runtime.version().feature() < FIRST_JAVA_WITH_FOREIGN_FUNCTIONS
        || !System.getProperty("os.name", "").startsWith("Linux")
        || !System.getProperty("sun.arch.data.model", "64").equals("64")) {
      return Optional.empty();
    }
    try {
      return Optional.of(link());
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.info("The boot time clock cannot be linked; using the monotonic one", e);
      return Optional.empty();
    }
  }

  private static MethodHandle link() throws ReflectiveOperationException {
    Class<?> linkerType = Class.forName("java.lang.foreign.Linker");
    Class<?> lookupType = Class.forName("java.lang.foreign.SymbolLookup");
    Class<?> segmentType = Class.forName("java.lang.foreign.MemorySegment");
    Class<?> layoutType = Class.forName("java.lang.foreign.MemoryLayout");
    Class<?> valuesType = Class.forName("java.lang.foreign.ValueLayout");
    Class<?> descriptorType = Class.forName("java.lang.foreign.FunctionDescriptor");
    Class<?> optionType = Class.forName("java.lang.foreign.Linker$Option");

    Object linker = linkerType.getMethod("nativeLinker").invoke(null);
    Object lookup = linkerType.getMethod("defaultLookup").invoke(linker);
    Optional<?> symbol =
        (Optional<?>) lookupType.getMethod("find", String.class).invoke(lookup, "clock_gettime");
    Object javaInt = valuesType.getField("JAVA_INT").get(null);
    Object address = valuesType.getField("ADDRESS").get(null);
    Object arguments = Array.newInstance(layoutType, 2);
    Array.set(arguments, 0, javaInt);
    Array.set(arguments, 1, address);
    Object descriptor =
        descriptorType
            .getMethod("of", layoutType, arguments.getClass())
            .invoke(null, javaInt, arguments);
    Object options = Array.newInstance(optionType, 1);
    Array.set(options, 0, optionType.getMethod("critical", boolean.class).invoke(null, false));
    MethodHandle handle =
        (MethodHandle)
            linkerType
                .getMethod("downcallHandle", segmentType, descriptorType, options.getClass())
                .invoke(linker, symbol.orElseThrow(), descriptor, options);
    return handle.asType(MethodType.methodType(int.class, int.class, Object.class));
  }

  /** Allocates one thread's result buffer. */
  private static Map.Entry<Object, ByteBuffer> newTimespec() {
    ByteBuffer memory = ByteBuffer.allocateDirect(16).order(ByteOrder.nativeOrder());
    try {
      Object segment =
          MethodHandles.publicLookup()
              .findStatic(
                  Class.forName("java.lang.foreign.MemorySegment"),
                  "ofBuffer",
                  MethodType.methodType(
                      Class.forName("java.lang.foreign.MemorySegment"), java.nio.Buffer.class))
              .invoke(memory);
      return Map.entry(segment, memory);
    } catch (Throwable e) {
      throw new IllegalStateException("no memory for clock_gettime", e);
    }
  }
}
