package io.leasehold.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.leasehold.server.cli.LeaseholdCommand;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lists the commands, flags, routes and JSON fields on the class path, one per line. To write a
 * release's fixture, run {@link #main} with that release's jar first on the class path.
 */
public final class ServerInterface {

  private static final List<String> PATHS =
      List.of(
          "/",
          "/backup",
          "/digest",
          "/events",
          "/health",
          "/leases",
          "/leases/NAME",
          "/leases/NAME/acquire",
          "/leases/NAME/release",
          "/leases/NAME/renew",
          "/live",
          "/members",
          "/members/ID",
          "/metrics",
          "/snapshot",
          "/status",
          "/transfer");

  private ServerInterface() {}

  /** Prints the list. */
  public static void main(String[] args) {
    current().forEach(System.out::println);
  }

  /** Returns the lines of every release. */
  public static List<String> released() throws IOException {
    try (InputStream in = ServerInterface.class.getResourceAsStream("released-interface.txt")) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  /** Returns the lines of the code on the class path. */
  public static SortedSet<String> current() {
    SortedSet<String> lines = commands();
    addRoutes(lines);
    addJsonFields(lines);
    return lines;
  }

  /** Returns only the commands and their flags. */
  public static SortedSet<String> commands() {
    SortedSet<String> lines = new TreeSet<>();
    addCommand(LeaseholdCommand.commandLine(), lines);
    return lines;
  }

  private static void addCommand(CommandLine command, SortedSet<String> lines) {
    String name = "command " + command.getCommandSpec().qualifiedName();
    lines.add(name);
    command
        .getCommandSpec()
        .optionsMap()
        .forEach((flag, option) -> {
          if (option.arity().min() == 0) {
            lines.add(name + " " + flag);
          }
          if (option.arity().max() > 0) {
            lines.add(name + " " + flag + "=VALUE");
          }
        });
    command.getSubcommands().values().forEach(subcommand -> addCommand(subcommand, lines));
  }

  /** Finds each path's methods in the {@code Allow} header of a rejected PATCH request. */
  private static void addRoutes(SortedSet<String> lines) {
    try (HttpNodes nodes = new HttpNodes()) {
      for (String path : PATHS) {
        for (String allowed : nodes.send("n1", "PATCH", path, "").headers().allValues("Allow")) {
          for (String method : allowed.split(", ", -1)) {
            lines.add("route " + method + " " + path);
          }
        }
      }
    }
  }

  private static void addJsonFields(SortedSet<String> lines) {
    JsonMapper json = JsonMapper.builderWithJackson2Defaults().build();
    ClassIntrospector introspector = json.serializationConfig().classIntrospectorInstance();
    for (JavaClass type : new ClassFileImporter().importPackagesOf(Wire.class)) {
      if (type.isRecord()) {
        String name = type.getName().substring(Wire.class.getPackageName().length() + 1);
        JavaType record = json.constructType(type.reflect());
        introspector
            .introspectForSerialization(record, introspector.introspectClassAnnotations(record))
            .findProperties()
            .stream()
            .map(BeanPropertyDefinition::getName)
            // Jackson's placeholder for an unwrapped component is no field.
            .filter(field -> !field.startsWith("@JsonUnwrapped"))
            .forEach(field -> lines.add("json " + name + " " + field));
      }
    }
  }
}
