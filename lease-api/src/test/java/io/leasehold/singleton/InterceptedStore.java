package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.SavedCheckpoint;
import io.leasehold.TimedLease;
import io.leasehold.UpgradePendingException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wraps providers, to record and change their calls and to stand in for a cluster's states. */
final class InterceptedStore {

  /** Each call, such as {@code Checkpoint.saveAsync}. */
  final List<String> calls = Collections.synchronizedList(new ArrayList<>());

  /** The checkpoints that count as restored until their next save. */
  final Set<String> restored = new HashSet<>();

  /** False while a member of release 15 keeps the cluster from having checkpoints. */
  boolean upgraded = true;

  private final Map<String, Function<Supplier<CompletionStage<?>>, ?>> replacements =
      new HashMap<>();

  /** Passes a call through a function, which may make the original one. */
  void replace(String call, Function<Supplier<CompletionStage<?>>, ?> replacement) {
    replacements.put(call, replacement);
  }

  void heal() {
    replacements.clear();
  }

  LeaseProvider on(LeaseProvider provider) {
    return wrap(LeaseProvider.class, provider, "");
  }

  private <T> T wrap(Class<T> type, T target, String lease) {
    return proxy(
        type,
        (_, method, arguments) -> {
          String call = type.getSimpleName() + "." + method.getName();
          calls.add(call);
          if (!upgraded && (type == Checkpoint.class || call.endsWith("findCheckpoint"))) {
            return failedStage(new UpgradePendingException("a member runs release 15"));
          }
          Supplier<Object> original = () -> invoke(target, method, arguments, lease);
          return replacements.containsKey(call)
              ? replacements.get(call).apply(() -> (CompletionStage<?>) original.get())
              : original.get();
        });
  }

  private Object invoke(Object target, Method method, Object[] arguments, String lease) {
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw (RuntimeException) e.getCause();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
    if (method.getName().equals("saveAsync")) {
      restored.remove(lease);
    }
    return switch (result) {
      case Lease handle -> wrap(Lease.class, handle, handle.settings().name());
      case Checkpoint checkpoint -> wrap(Checkpoint.class, checkpoint, lease);
      case LeaseInspector inspector -> wrap(LeaseInspector.class, inspector, "");
      case Optional<?> timed -> timed.map(it -> wrap(TimedLease.class, (TimedLease) it, ""));
      case CompletionStage<?> read when method.getName().matches("readAsync|findCheckpoint") ->
          read.thenApply(saved -> ((Optional<?>) saved).map(it -> marked((SavedCheckpoint) it)));
      case null, default -> result;
    };
  }

  private SavedCheckpoint marked(SavedCheckpoint saved) {
    return new SavedCheckpoint(
        saved.name(), saved.text(), saved.fencingToken(), restored.contains(saved.name()));
  }
}
