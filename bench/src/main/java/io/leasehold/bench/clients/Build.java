package io.leasehold.bench.clients;

import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.CpuLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The code that members and clients run.
 *
 * @param store a {@link FleetStore#name}
 * @param jvmOptions the JVM's options, in which {@code {}} stands for the name of the process
 * @param prefix the command that starts the JVM, if any
 */
record Build(String store, String classPath, List<String> jvmOptions, List<String> prefix) {

  static final Build OWN = new Build(LeaseholdFleet.NAME, ClassPaths.OWN, List.of());

  Build(String store, String classPath, List<String> jvmOptions) {
    this(store, classPath, jvmOptions, List.of());
  }

  Build within(CpuLimit limit) {
    return new Build(store, classPath, jvmOptions, limit.prefix());
  }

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
   * Starts a JVM. Its arguments are the store, {@code name}, {@code arguments} and, for TLS, the
   * certificates' directory.
   */
  ChildProcess start(Class<?> main, String name, List<?> arguments, @Nullable Path certificates)
      throws IOException {
    // CpuTime needs a fixed set of compiler threads.
    List<String> options = new ArrayList<>(List.of("-XX:-UseDynamicNumberOfCompilerThreads"));
    jvmOptions.forEach(option -> options.add(option.replace("{}", name)));
    List<Object> all = new ArrayList<>(List.of(store, name));
    all.addAll(arguments);
    if (certificates != null) {
      all.add(certificates);
    }
    ProcessBuilder launcher = ClassPaths.launcher(options, classPath, main, all.toArray());
    launcher.command().addAll(0, prefix);
    return new ChildProcess(name, launcher, MemberProcess.LIMIT);
  }
}
