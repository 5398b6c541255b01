package io.leasehold.store.member.patches;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * A class, field or method that is looked up once, without initializing its class. If it is
 * missing, each access throws {@link ReflectiveOperationException}. Thread-safe.
 */
public final class PrivateName {

  private final String fullName;
  private final @Nullable Object target;
  private final @Nullable Throwable failure;

  private PrivateName(String fullName, @Nullable Object target, @Nullable Throwable failure) {
    this.fullName = fullName;
    this.target = target;
    this.failure = failure;
  }

  static PrivateName type(String name) {
    return resolve(name, name, type -> type);
  }

  static PrivateName field(String owner, String name) {
    return resolve(owner, owner + "." + name, type -> open(type.getDeclaredField(name)));
  }

  static PrivateName method(String owner, String name, Class<?>... parameters) {
    return resolve(
        owner, owner + "." + name, type -> open(type.getDeclaredMethod(name, parameters)));
  }

  /** Finds a method with any parameters, for {@link #isNamed} only. */
  static PrivateName methodName(String owner, String name) {
    return resolve(
        owner,
        owner + "." + name,
        type ->
            Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findAny()
                .orElseThrow(() -> new NoSuchMethodException(name)));
  }

  private static PrivateName resolve(
      String owner,
      String fullName,
      CheckedFunction<Class<?>, Object, ReflectiveOperationException> lookup) {
    try {
      Class<?> type = Class.forName(owner, false, PrivateName.class.getClassLoader());
      return new PrivateName(fullName, lookup.apply(type), null);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return new PrivateName(fullName, null, e);
    }
  }

  private static AccessibleObject open(AccessibleObject target) {
    target.setAccessible(true);
    return target;
  }

  /** Returns why the lookup failed; empty if it succeeded. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Whether this is a method that exists and has the given name. */
  public boolean isNamed(String name) {
    return target instanceof Method method && method.getName().equals(name);
  }

  public Field asField() throws ReflectiveOperationException {
    return (Field) target();
  }

  /** Reads a field of an object. Use {@link #asField} if the value can be null. */
  public Object get(Object owner) throws ReflectiveOperationException {
    return asField().get(owner);
  }

  public void set(Object owner, Object value) throws ReflectiveOperationException {
    asField().set(owner, value);
  }

  public void invoke(Object owner, Object... arguments) throws ReflectiveOperationException {
    ((Method) target()).invoke(owner, arguments);
  }

  private Object target() throws ReflectiveOperationException {
    if (target == null) {
      throw new ReflectiveOperationException("cannot access " + fullName, failure);
    }
    return target;
  }

  @Override
  public String toString() {
    return fullName;
  }
}
