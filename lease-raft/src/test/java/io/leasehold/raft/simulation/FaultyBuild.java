package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.PlantedFault.Patch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A class loader for a copy of the project with a fault planted in its sources. Compiles the
 * patched sources in memory and reloads all project classes. No file is modified.
 */
final class FaultyBuild extends ClassLoader {

  private static final String PROJECT = "io.leasehold.";

  private final Map<String, byte[]> changed;

  private FaultyBuild(Map<String, byte[]> changed) {
    super(FaultyBuild.class.getClassLoader());
    this.changed = changed;
  }

  static FaultyBuild unchanged() {
    return new FaultyBuild(Map.of());
  }

  /** Compiles the patched sources. Throws if a patch does not match exactly once. */
  static FaultyBuild with(String fault, List<Patch> patches) {
    Map<Path, String> sources = new LinkedHashMap<>();
    for (Patch patch : patches) {
      sources.compute(
          patch.source(), (path, text) -> patched(text == null ? read(path) : text, patch, fault));
    }
    return new FaultyBuild(compile(sources));
  }

  private static String read(Path source) {
    try {
      return Files.readString(source);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String patched(String text, Patch patch, String fault) {
    int at = text.indexOf(patch.original());
    if (at < 0 || text.indexOf(patch.original(), at + 1) >= 0) {
      throw new IllegalStateException(
          "%s cannot be planted: %s must contain these lines exactly once; update the patch:%n%s"
              .formatted(fault, patch.source(), patch.original()));
    }
    return text.replace(patch.original(), patch.replacement());
  }

  private static Map<String, byte[]> compile(Map<Path, String> sources) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Outputs outputs = new Outputs(compiler.getStandardFileManager(null, null, null));
    List<SourceText> texts = new ArrayList<>();
    sources.forEach((path, text) -> texts.add(new SourceText(path, text)));
    List<String> options =
        List.of("-proc:none", "-nowarn", "-classpath", System.getProperty("java.class.path"));
    StringWriter diagnostics = new StringWriter();
    if (!compiler.getTask(diagnostics, outputs, null, options, null, texts).call()) {
      throw new IllegalStateException(diagnostics.toString());
    }
    Map<String, byte[]> classes = new HashMap<>();
    outputs.written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
    return classes;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PROJECT)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] bytes = changed.getOrDefault(name, new byte[0]);
    if (bytes.length == 0) {
      bytes = asBuilt(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  private byte[] asBuilt(String name) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  /**
   * A run of the simulation.
   *
   * @param steps the number of executed steps
   * @param finding empty if no rule was violated
   */
  record Run(long steps, Optional<Finding> finding) {}

  /** The rule and message of a violation. */
  record Finding(Violation.Rule rule, String message) {}

  /** Runs a seed of the simulation. */
  Run run(long seed) {
    return simulate(() ->
        loadClass(Simulation.class.getName()).getMethod("run", long.class).invoke(null, seed));
  }

  /** Runs a seed of a recipe's simulation. */
  Run run(RecipeSimulation.Recipe recipe, long seed) {
    return simulate(() ->
        loadClass(RecipeSimulation.class.getName())
            .getMethod("run", String.class, long.class)
            .invoke(null, recipe.name(), seed));
  }

  /** Runs a contract rule for recipes, and returns its failure if it has one. */
  Optional<Throwable> failureOfRule(int number) {
    try {
      loadClass(RecipeRules.class.getName()).getMethod("run", int.class).invoke(null, number);
      return Optional.empty();
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof InvocationTargetException rule) {
        return Optional.of(rule.getCause());
      }
      throw new IllegalStateException("R" + number + " could not be run", e);
    }
  }

  private interface Invocation {
    Object invoke() throws ReflectiveOperationException;
  }

  private static Run simulate(Invocation simulation) {
    // Uses reflection, because objects from this loader cannot be cast to the test's classes.
    try {
      Object result = simulation.invoke();
      return new Run((long) call(result, "steps"), Optional.empty());
    } catch (InvocationTargetException e) {
      return failedRun(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Run failedRun(@Nullable Throwable thrown) {
    if (thrown == null || !thrown.getClass().getName().equals(Violation.class.getName())) {
      throw new IllegalStateException("the simulation itself failed", thrown);
    }
    try {
      Violation.Rule rule = Violation.Rule.valueOf(call(thrown, "rule").toString());
      Finding finding = new Finding(rule, String.valueOf(thrown.getMessage()));
      return new Run((long) call(thrown, "steps"), Optional.of(finding));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object call(Object on, String method) throws ReflectiveOperationException {
    return on.getClass().getMethod(method).invoke(on);
  }

  private static final class SourceText extends SimpleJavaFileObject {
    private final String text;

    SourceText(Path path, String text) {
      super(URI.create("memory:///" + path.getFileName()), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class Outputs extends ForwardingJavaFileManager<JavaFileManager> {
    final Map<String, ByteArrayOutputStream> written = new HashMap<>();

    Outputs(JavaFileManager files) {
      super(files);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      written.put(className, bytes);
      return new SimpleJavaFileObject(
          URI.create("memory:///" + className.replace('.', '/') + ".class"), kind) {
        @Override
        public OutputStream openOutputStream() {
          return bytes;
        }
      };
    }
  }
}
