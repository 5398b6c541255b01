package io.leasehold.harness.process;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Controls a JVM on Windows, which has no signals. Needs a JDK.
 *
 * <p>A pause suspends the JVM's threads through the debugger interface, over shared memory, so no
 * port is opened. If this process dies, the JVM resumes, finds its stdin closed, and exits.
 */
final class WindowsControl implements ProcessControl {

  private static final Duration ATTACH_MAX = Duration.ofSeconds(30);
  private static final Duration ATTACH_INTERVAL = Duration.ofMillis(25);

  /** The name of the shared memory, which must be shorter than 50 characters. */
  private final String address = "leasehold-" + UUID.randomUUID();

  @Override
  public List<String> jvmOptions() {
    return List.of(
        "-agentlib:jdwp=transport=dt_shmem,server=y,suspend=n,quiet=y,address=" + address);
  }

  @Override
  public Runnable pause(Process process) {
    try {
      VirtualMachine jvm = attach(process);
      jvm.suspend();
      return () -> detach(jvm);
    } catch (IOException | IllegalConnectorArgumentsException | VMDisconnectedException e) {
      throw new IllegalStateException(
          "cannot pause process %s through the debugger interface (%s); try again, or use WSL"
              .formatted(process.pid(), e),
          e);
    }
  }

  /** {@link Process#destroy} would run no shutdown hook. */
  @Override
  public void terminate(Process process) {
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      process.destroyForcibly();
    }
  }

  /** Retries, because the JVM does not listen immediately after its start or a detachment. */
  private VirtualMachine attach(Process process)
      throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SharedMemoryAttach"))
            .findFirst()
            .orElseThrow(() -> new IOException("this JDK has no shared memory connector"));
    var arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("name")).setValue(address);
    Objects.requireNonNull(arguments.get("timeout")).setValue(Long.toString(ATTACH_MAX.toMillis()));
    long start = System.nanoTime();
    while (true) {
      try {
        return connector.attach(arguments);
      } catch (IOException e) {
        if (!process.isAlive() || System.nanoTime() - start > ATTACH_MAX.toNanos()) {
          throw e;
        }
        Patience.rest(ATTACH_INTERVAL);
      }
    }
  }

  /**
   * Resumes all threads. A debugger that stayed attached would have to consume the JVM's events.
   */
  private static void detach(VirtualMachine jvm) {
    try {
      jvm.dispose();
    } catch (VMDisconnectedException exited) {
      // No thread is left to resume.
    }
  }
}
