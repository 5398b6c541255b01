package io.leasehold.tidiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a library's records with those in its {@code src/test/api}. japicmp accepts a new
 * component if the old constructor remains, but it breaks every record pattern.
 */
public abstract class ReleasedRecords {

  static List<Path> releases() throws IOException {
    try (Stream<Path> jars = Files.list(Path.of("src/test/api"))) {
      return jars.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void releasedRecordsKeepTheirComponents(Path jar) throws Exception {
    int records = 0;
    try (ReleaseLoader release = new ReleaseLoader(jar)) {
      for (String name : release.names) {
        Class<?> released = release.loadClass(name);
        if (released.isRecord() && isPublic(released)) {
          records++;
          assertThat(components(Class.forName(name, false, release.getParent())))
              .as("%s changed its components since %s; add a new type instead", name, jar)
              .isEqualTo(components(released));
        }
      }
    }
    assertThat(records).as("records in %s", jar).isPositive();
  }

  private static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
  }

  private static List<String> components(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.getRecordComponents())
            .map(each -> each.getGenericType().getTypeName() + " " + each.getName())
            .toList()
        : List.of("not a record");
  }

  /** Prefers the classes of a release to the current ones. */
  private static final class ReleaseLoader extends URLClassLoader {

    private final List<String> names;

    ReleaseLoader(Path jar) throws IOException {
      super(new URL[] {jar.toUri().toURL()}, ReleasedRecords.class.getClassLoader());
      try (JarFile file = new JarFile(jar.toFile())) {
        names =
            file.stream()
                .map(JarEntry::getName)
                .filter(entry -> entry.endsWith(".class"))
                .map(entry -> entry.replaceFirst("[.]class$", "").replace('/', '.'))
                .toList();
      }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!names.contains(name)) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }
}
