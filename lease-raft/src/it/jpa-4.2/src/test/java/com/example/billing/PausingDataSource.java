package com.example.billing;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Lets a test stop a transaction before each of its statements, and before its commit. */
final class PausingDataSource extends DelegatingDataSource {

  private Consumer<String> pause = method -> {};

  PausingDataSource(DataSource target) {
    super(target);
  }

  /** The action receives the name of the JDBC method that is about to run. */
  void beforeEachStep(Consumer<String> pause) {
    this.pause = pause;
  }

  @Override
  public Connection getConnection() throws SQLException {
    return (Connection) intercept(Connection.class, super.getConnection());
  }

  private Object intercept(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> call(target, method, arguments));
  }

  private @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
    if (method.getName().startsWith("execute") || method.getName().equals("commit")) {
      pause.accept(method.getName());
    }
    try {
      Object result = method.invoke(target, arguments);
      return result instanceof Statement ? intercept(method.getReturnType(), result) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
