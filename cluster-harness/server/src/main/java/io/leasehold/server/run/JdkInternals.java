package io.leasehold.server.run;

import io.leasehold.store.logging.QueuedLogger;
import java.io.FileDescriptor;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * System calls that the JDK makes but has no public API for. The jar's manifest opens the packages.
 * Where one is closed, as under {@code java -cp}, the call has no effect and the JVM's default
 * behaviour remains.
 */
final class JdkInternals {

  private static final QueuedLogger LOG = QueuedLogger.of(JdkInternals.class);

  private static final String SIGNAL = "sun.misc.Signal";

  private JdkInternals() {}

  /** Returns the signal, unless this system has none of that name. */
  static Optional<Signal> signal(String name) {
    return attempt(() -> {
      Object signal = Class.forName(SIGNAL).getConstructor(String.class).newInstance(name);
      return new Signal(name, (int) signal.getClass().getMethod("getNumber").invoke(signal));
    });
  }

  /** Runs the action on a new thread for each signal. Returns a task that undoes this. */
  static Runnable handle(Signal signal, Runnable action) {
    return attempt(() -> replaceHandler(signal, action)).orElse(() -> {});
  }

  private static Runnable replaceHandler(Signal signal, Runnable action)
      throws ReflectiveOperationException {
    Class<?> signalType = Class.forName(SIGNAL);
    Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
    boolean named = signal(signal.name()).isPresent();
    Object key = signalType.getConstructor(String.class).newInstance(named ? signal.name() : "HUP");
    if (!named) {
      // The JVM has no names for real-time signals, but dispatches by number.
      Object internal = open(signalType.getDeclaredField("iSignal")).get(key);
      open(internal.getClass().getDeclaredField("number")).setInt(internal, signal.number());
    }
    Object handler =
        Proxy.newProxyInstance(
            JdkInternals.class.getClassLoader(),
            new Class<?>[] {handlerType},
            (_, _, _) -> {
              action.run();
              return null;
            });
    Method handle = signalType.getMethod("handle", signalType, handlerType);
    Object previous = handle.invoke(null, key, handler);
    return () -> attempt(() -> handle.invoke(null, key, previous));
  }

  /** Collects a child's exit status. A {@link Process} for that child still receives it. */
  static void reap(ProcessHandle child) {
    attempt(() ->
        method("java.lang.ProcessHandleImpl", "completion", long.class, boolean.class)
            .invoke(null, child.pid(), true));
  }

  /** Returns a redirect to a duplicate of descriptor 1, which one process can be started with. */
  static Optional<Redirect> duplicateStdout() {
    return attempt(() -> {
      Class<?> type = Class.forName("java.lang.ProcessBuilder$RedirectPipeImpl");
      Object redirect = open(type.getDeclaredConstructor()).newInstance();
      open(FileDescriptor.class.getDeclaredField("fd"))
          .set(
              open(type.getDeclaredMethod("getFd")).invoke(redirect),
              method("sun.nio.fs.UnixNativeDispatcher", "dup", int.class).invoke(null, 1));
      return (Redirect) redirect;
    });
  }

  /**
   * Java warns once that Netty and protobuf use {@code sun.misc.Unsafe}. The option that allows it
   * cannot be set in a manifest.
   */
  static void suppressUnsafeWarning() {
    attempt(() -> {
      open(Class.forName("sun.misc.Unsafe").getDeclaredField("memoryAccessWarned"))
          .setBoolean(null, true);
      return true;
    });
  }

  private static Method method(String type, String name, Class<?>... parameters)
      throws ReflectiveOperationException {
    return open(Class.forName(type).getDeclaredMethod(name, parameters));
  }

  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }

  private static <T> Optional<T> attempt(Callable<T> call) {
    try {
      return Optional.ofNullable(call.call());
    } catch (Exception e) {
      LOG.debug("Not supported by this JVM", e);
      return Optional.empty();
    }
  }
}
