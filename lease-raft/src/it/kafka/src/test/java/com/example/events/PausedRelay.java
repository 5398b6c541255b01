package com.example.events;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.VMStartEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequestManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * A {@link RelayMain} under a debugger. A breakpoint pauses all its threads at an exact call, so
 * the manual's code needs no hooks.
 */
final class PausedRelay implements AutoCloseable {

  private static final String PRODUCER = KafkaProducer.class.getName();

  private final JavaProcess process;
  private final VirtualMachine jvm;

  private PausedRelay(JavaProcess process, VirtualMachine jvm) {
    this.process = process;
    this.jvm = jvm;
  }

  /** Starts the JVM, which is paused before its main method. */
  static PausedRelay start(
      Path directory, String member, String database, Map<String, Object> kafka)
      throws IOException, IllegalConnectorArgumentsException, InterruptedException {
    ListeningConnector connector =
        Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SocketListen"))
            .findFirst()
            .orElseThrow();
    int port = FreePorts.next();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    requireNonNull(arguments.get("localAddress")).setValue("127.0.0.1");
    requireNonNull(arguments.get("port")).setValue("" + port);
    requireNonNull(arguments.get("timeout")).setValue("" + JavaProcess.TIMEOUT.toMillis());
    connector.startListening(arguments);
    JavaProcess process =
        JavaProcess.start(
            directory,
            "-Xmx128m",
            "-agentlib:jdwp=transport=dt_socket,suspend=y,address=127.0.0.1:" + port,
            "-cp",
            JavaProcess.CLASS_PATH,
            RelayMain.class.getName(),
            member,
            database,
            kafka.entrySet().stream().map(Object::toString).collect(joining(",")));
    try {
      PausedRelay relay = new PausedRelay(process, connector.accept(arguments));
      relay.awaitEvent(VMStartEvent.class);
      return relay;
    } catch (IOException | AssertionError e) {
      process.close();
      throw e;
    } finally {
      connector.stopListening(arguments);
    }
  }

  /** Lets the JVM run until it next calls a method of its producer, and pauses it there. */
  void runUntil(String method) throws InterruptedException {
    EventRequestManager requests = jvm.eventRequestManager();
    if (jvm.classesByName(PRODUCER).isEmpty()) {
      ClassPrepareRequest loaded = requests.createClassPrepareRequest();
      loaded.addClassFilter(PRODUCER);
      loaded.enable();
      jvm.resume();
      awaitEvent(ClassPrepareEvent.class);
    }
    for (Method overload : jvm.classesByName(PRODUCER).get(0).methodsByName(method)) {
      requests.createBreakpointRequest(overload.location()).enable();
    }
    jvm.resume();
    awaitEvent(BreakpointEvent.class);
    requests.deleteAllBreakpoints();
  }

  private void awaitEvent(Class<? extends Event> type) throws InterruptedException {
    Iterable<Event> events = jvm.eventQueue().remove(JavaProcess.TIMEOUT.toMillis());
    assertThat(events).as("%s", process).hasOnlyElementsOfType(type);
  }

  /** Resumes the JVM, and returns how the paused run ended. */
  String resume() {
    int earlier = results().size();
    jvm.resume();
    await()
        .atMost(JavaProcess.TIMEOUT.multipliedBy(2))
        .untilAsserted(() -> assertThat(results()).as("%s", process).hasSizeGreaterThan(earlier));
    return results().get(earlier);
  }

  private List<String> results() {
    return process.output().lines().filter(line -> line.startsWith("The run ")).toList();
  }

  /** Kills the JVM. */
  @Override
  public void close() {
    process.kill();
  }
}
