package io.leasehold.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Runs test code against the recipes of an earlier release. Each fixture holds the packages {@code
 * lock}, {@code partition} and {@code singleton} of that release's jar, and from release 7 also
 * {@code time.Ticks}. All other classes are the current ones, so both versions can share a store.
 */
public final class ReleasedRecipes extends ClassLoader {

  private final Map<String, byte[]> released = new HashMap<>();
  private final String driver;

  private ReleasedRecipes(String commit, Class<?> driver) throws IOException {
    super(commit, driver.getClassLoader());
    this.driver = driver.getName();
    try (var jar =
        new ZipInputStream(
            getParent().getResourceAsStream("io/leasehold/recipes-" + commit + ".jar"))) {
      for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
        released.put(entry.getName(), jar.readAllBytes());
      }
    }
  }

  /**
   * Returns an instance of a driver that is linked against the released recipes.
   *
   * @param commit of the release
   * @param type a public interface whose methods mention no recipe's type
   * @param driver has a constructor without parameters, and uses only public and its own classes
   */
  public static <T> T load(String commit, Class<T> type, Class<? extends T> driver) {
    try {
      Constructor<?> constructor =
          new ReleasedRecipes(commit, driver).loadClass(driver.getName()).getDeclaredConstructor();
      constructor.setAccessible(true);
      return type.cast(constructor.newInstance());
    } catch (IOException | ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot load " + driver, e);
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    String file = name.replace('.', '/') + ".class";
    byte[] code =
        name.equals(driver) || name.startsWith(driver + "$") ? read(file) : released.get(file);
    return code == null ? super.loadClass(name, resolve) : defineClass(name, code, 0, code.length);
  }

  private byte[] read(String file) {
    try (InputStream in = getParent().getResourceAsStream(file)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
