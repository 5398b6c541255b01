package io.leasehold.bench.clients;

import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.ClassPaths;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The code that members and clients run.
 *
 * @param store a {@link FleetStore#name}
 * @param jvmOptions in which {@code {}} stands for the name of the process
 */
record Build(String store, String classPath, List<String> jvmOptions) {

  static final Build OWN = new Build(LeaseholdFleet.NAME, ClassPaths.OWN, List.of());

  /** Returns another build of Leasehold, whose jars precede this program's class path. */
  static Build of(String jars, List<String> jvmOptions) {
    // A mistyped path would otherwise measure the current build under another name.
    if (!ClassPaths.hasLeasehold(jars)) {
      throw new IllegalArgumentException(
          "No Leasehold classes in '" + jars + "'; list the build's jars or class directories");
    }
    return new Build(LeaseholdFleet.NAME, jars + File.pathSeparator + ClassPaths.OWN, jvmOptions);
  }

  /**
   * Starts a program with these arguments: the store, the name, the given ones and any
   * certificates.
   */
  ChildProcess start(Class<?> main, String name, List<?> arguments, @Nullable Path certificates)
      throws IOException {
    // CpuTime needs a fixed set of compiler threads.
    List<String> command = new ArrayList<>(List.of("-XX:-UseDynamicNumberOfCompilerThreads"));
    jvmOptions.forEach(option -> command.add(option.replace("{}", name)));
    command.addAll(List.of("-cp", classPath, main.getName(), store, name));
    arguments.forEach(argument -> command.add(argument.toString()));
    if (certificates != null) {
      command.add(certificates.toString());
    }
    return new ChildProcess(name, command, MemberProcess.LIMIT);
  }
}
