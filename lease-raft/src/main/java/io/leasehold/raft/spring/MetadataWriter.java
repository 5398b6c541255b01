package io.leasehold.raft.spring;

import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Syntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;

/** Writes the metadata with which editors complete the properties. The build runs it. */
final class MetadataWriter {

  private MetadataWriter() {}

  /** Takes the file to write. */
  public static void main(String[] args) throws IOException {
    StringJoiner json = new StringJoiner(",\n", "{\"properties\": [\n", "\n]}\n");
    for (Setting setting : Setting.values()) {
      json.add(
          entry(
              setting.property(), setting.syntax(), setting.description(), setting.defaultText()));
    }
    json.add(
        entry(
            "management.health.leasehold.enabled",
            Syntax.BOOLEAN,
            "Whether to enable the Leasehold health indicator.",
            "true"));
    json.add(
        entry(
            "management.health.leasehold.liveness",
            Syntax.BOOLEAN,
            "Whether a failed member breaks the application's liveness state when a restart can help. Off by default if management.health.leasehold.enabled is false.",
            "true"));
    json.add(
        entry(
            "management.health.leasehold.readiness",
            Syntax.BOOLEAN,
            "Whether the application refuses traffic while the cluster does not accept its member. Off by default if management.health.leasehold.enabled is false.",
            "true"));
    Files.writeString(Path.of(args[0]), json.toString());
  }

  private static String entry(String name, Syntax<?> syntax, String description, String byDefault) {
    return "{\"name\": %s, \"type\": %s, \"description\": %s%s}"
        .formatted(
            quoted(name),
            quoted(syntax.type().getName() + (syntax.isList() ? "<java.lang.String>" : "")),
            quoted(description),
            byDefault.isEmpty()
                ? ""
                : ", \"defaultValue\": "
                    + (byDefault.matches("true|false|[\\d.]+") ? byDefault : quoted(byDefault)));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
