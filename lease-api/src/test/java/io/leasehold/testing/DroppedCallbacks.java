package io.leasehold.testing;

import static io.leasehold.testing.Proxies.forward;
import static io.leasehold.testing.Proxies.proxy;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Drops a provider's callbacks, as an {@link Error} on a callback thread does: a call takes effect
 * but its stage never completes, and an observer or a loss handler misses an event.
 */
public final class DroppedCallbacks {

  private final Predicate<String> drops;

  private DroppedCallbacks(Predicate<String> drops) {
    this.drops = drops;
  }

  /** Returns a provider that asks {@code drops} before each callback, with the method's name. */
  public static LeaseProvider of(LeaseProvider provider, Predicate<String> drops) {
    return new DroppedCallbacks(drops).decorate(LeaseProvider.class, provider);
  }

  private <T> T decorate(Class<T> type, Object target) {
    return proxy(type, (_, method, arguments) -> call(target, method, arguments));
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    for (int i = 0; i < method.getParameterCount(); i++) {
      if (arguments[i] instanceof Consumer<?> handler) {
        arguments[i] = lossy(method.getName(), handler);
      }
    }
    Object result = forward(target, method, arguments);
    if (result instanceof CompletionStage<?> stage) {
      return lossy(method.getName(), stage);
    }
    Class<?> type = method.getReturnType();
    return type == Lease.class || type == LeaseInspector.class ? decorate(type, result) : result;
  }

  private <T> Consumer<T> lossy(String method, Consumer<T> handler) {
    return event -> {
      if (!drops.test(method)) {
        handler.accept(event);
      }
    };
  }

  private <T> CompletionStage<T> lossy(String method, CompletionStage<T> stage) {
    return stage
        .handle((_, _) -> drops.test(method))
        .thenCompose(dropped -> dropped ? new CompletableFuture<T>() : stage);
  }
}
