package io.leasehold.bench.clients;

import io.leasehold.bench.process.ClassPaths;
import io.leasehold.harness.process.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The code that members and clients run.
 *
 * @param store a {@link FleetStore#name}
 * @param jvmOptions the JVM's options, in which {@code {}} stands for the name of the process
 */
record Build(String store, String classPath, List<String> jvmOptions) {

  /** Returns another build of Leasehold, whose jars precede this program's class path. */
  static Build of(String jars, List<String> jvmOptions) {
    // Without this check, a mistyped path would measure the current build under another name.
    if (!ClassPaths.hasLeasehold(jars)) {
      throw new IllegalArgumentException(
          "No Leasehold classes in '" + jars + "'; list the build's jars or class directories");
    }
    return new Build(LeaseholdFleet.NAME, ClassPaths.beforeOwn(jars), jvmOptions);
  }

  /**
   * Returns a program whose arguments are the store, {@code name}, {@code arguments} and, for TLS,
   * the certificates' directory.
   */
  Program program(Class<?> main, String name, List<?> arguments, @Nullable Path certificates) {
    return Program.java(
            main, store, name, arguments, certificates == null ? List.of() : certificates)
        .classPath(classPath)
        .options(options(jvmOptions, name));
  }

  /** Returns the JVM options of a measured process. */
  static List<String> options(List<String> jvmOptions, String name) {
    // CpuTime needs a fixed set of compiler threads.
    List<String> options = new ArrayList<>(List.of("-XX:-UseDynamicNumberOfCompilerThreads"));
    jvmOptions.forEach(option -> options.add(option.replace("{}", name)));
    return options;
  }
}
