package io.leasehold.fencing;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lends one real connection, and resets nothing when it is returned. Can inject failures. */
final class OneConnectionPool {

  private final Connection physical;
  private final Map<String, Throwable> failures = new HashMap<>();
  private boolean borrowed;

  OneConnectionPool(Connection physical) {
    this.physical = physical;
  }

  /** Makes a method of the connection throw, without reaching the database. */
  void fail(String method, Throwable failure) {
    failures.put(method, failure);
  }

  boolean isBorrowed() {
    return borrowed;
  }

  DataSource dataSource() {
    return proxy(
        DataSource.class,
        (_, _, _) -> {
          borrowed = true;
          return proxy(Connection.class, (_, method, arguments) -> call(method, arguments));
        });
  }

  private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
    if (failures.containsKey(method.getName())) {
      throw failures.get(method.getName());
    }
    if (method.getName().equals("close")) {
      borrowed = false;
      return null;
    }
    try {
      return method.invoke(physical, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
