package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingNames;
import io.leasehold.raft.internal.config.TextSource;
import io.leasehold.store.config.InputText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads a properties file, and rejects what {@link Properties} would silently misread. Loads one
 * entry at a time, because a whole file's result shows neither line numbers, nor repeated keys, nor
 * dropped backslashes. Errors give a line number and no value, which might be a password.
 */
final class ConfigFile {

  private static final Pattern PREFIXED = Pattern.compile("(?i)leasehold[._].*");

  private ConfigFile() {}

  /** Returns the settings, and reports the lines whose keys lack the prefix. */
  static TextSource read(Path file, Consumer<String> onIgnored) {
    List<String> lines;
    try {
      lines = TextFile.read(file).lines().map(InputText::strip).toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--config %s cannot be read: %s".formatted(file, e.getMessage()), e);
    }
    Map<String, String> entries = new HashMap<>();
    Map<String, String> origins = new HashMap<>();
    List<Integer> ignored = new ArrayList<>();
    for (ListIterator<String> rest = lines.listIterator(); rest.hasNext(); ) {
      String line = rest.next();
      int number = rest.nextIndex();
      String origin = file + ", line " + number;
      if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
        continue;
      }
      try {
        Map.Entry<String, String> entry = parse(continued(line, rest));
        String key = entry.getKey();
        if (!PREFIXED.matcher(key).matches()) {
          ignored.add(number);
        } else if (!entries.getOrDefault(key, entry.getValue()).equals(entry.getValue())) {
          throw new IllegalArgumentException(
              "%s has another value in %s; keep one".formatted(Quoted.line(key), origins.get(key)));
        }
        entries.put(key, entry.getValue());
        origins.put(key, origin);
      } catch (IllegalArgumentException | IOException e) {
        throw new IllegalArgumentException(origin + ": " + e.getMessage(), e);
      }
    }
    if (!ignored.isEmpty()) {
      onIgnored.accept(
          "the keys in lines %s of %s lack the prefix leasehold. and have no effect; correct or remove them"
              .formatted(Quoted.line(ignored.toString()), file));
    }
    return TextSource.of(
        entries, Setting::property, key -> origins.getOrDefault(key, file.toString()));
  }

  private static String continued(String first, Iterator<String> rest) {
    String line = first;
    while (line.replace("\\\\", "").endsWith("\\")) {
      String next = rest.hasNext() ? rest.next() : "";
      rejectIf(
          next.isEmpty() || next.matches("(?i)#.*|leasehold[._][\\w.-]+\\s*=.*"),
          "it ends with a backslash, but the next line does not continue it; remove or double the backslash");
      line = line.substring(0, line.length() - 1) + next;
    }
    return line;
  }

  private static Map.Entry<String, String> parse(String line) throws IOException {
    Properties one = new Properties();
    one.load(new StringReader(line));
    String key = one.stringPropertyNames().stream().findFirst().orElse("");
    rejectIf(
        line.matches("(?i)(leasehold\\s*[:{]|export\\s|[\\[{<]).*"),
        "this is not the properties format; write lines such as leasehold.id=n1");
    rejectIf(
        SettingNames.find(key).isPresent(),
        Quoted.line(key) + " lacks the prefix; write leasehold. before it");
    if (PREFIXED.matcher(key).matches()) {
      rejectIf(
          line.matches("(?is).*\\sleasehold[._][\\w.-]+=.*"),
          "it has two settings; write one per line");
      rejectIf(!line.matches("(?s).*[=:\\s].*"), "the key has no value; add = and a value");
      rejectIf(
          line.matches("(?s).*\\s#.*"),
          "the value of "
              + Quoted.line(key)
              + " would include a comment; move it to its own line, or write \\#");
      rejectIf(
          line.replace("\\\\", "").matches("(?s).*\\\\[^u=:#! ].*"),
          "the value of " + Quoted.line(key) + " has a single backslash; double it");
    }
    return Map.entry(key, one.getProperty(key, ""));
  }

  private static void rejectIf(boolean ambiguous, String problem) {
    if (ambiguous) {
      throw new IllegalArgumentException(problem);
    }
  }
}
