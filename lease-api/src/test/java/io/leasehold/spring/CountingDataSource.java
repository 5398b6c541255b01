package io.leasehold.spring;

import static io.leasehold.testing.Proxies.forward;
import static io.leasehold.testing.Proxies.proxy;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Opens real connections, and counts those that are not closed. Can inject failures. */
final class CountingDataSource extends DriverManagerDataSource {

  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private final Map<String, SQLException> failures = new ConcurrentHashMap<>();

  CountingDataSource(String url) {
    super(url);
  }

  int openConnections() {
    return open.size();
  }

  /** Makes a method of each connection throw, without reaching the database. */
  void fail(String method, SQLException failure) {
    failures.put(method, failure);
  }

  @Override
  public Connection getConnection() throws SQLException {
    Connection physical = super.getConnection();
    open.add(physical);
    return proxy(Connection.class, (_, method, arguments) -> call(physical, method, arguments));
  }

  private @Nullable Object call(Connection physical, Method method, Object[] arguments)
      throws Throwable {
    if (failures.containsKey(method.getName())) {
      throw failures.get(method.getName());
    }
    if (method.getName().equals("close")) {
      open.remove(physical);
    }
    return forward(physical, method, arguments);
  }
}
