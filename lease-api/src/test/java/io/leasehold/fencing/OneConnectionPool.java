package io.leasehold.fencing;

import static io.leasehold.testing.Proxies.forward;
import static io.leasehold.testing.Proxies.proxy;

import java.lang.reflect.Method;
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
    return forward(physical, method, arguments);
  }
}
