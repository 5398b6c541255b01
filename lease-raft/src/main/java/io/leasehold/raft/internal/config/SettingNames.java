package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Recognizes the names of settings, and the other names that share their prefix. */
public final class SettingNames {

  /**
   * Names that have the prefix but belong to other components: logging, Pekko, the token file of
   * the HTTP commands, and the variables that {@code run} passes to its job. Spring reads that
   * job's marker, {@code _LEASEHOLD_RUN_<id>}, without the first underscore.
   */
  private static final Pattern OTHER_COMPONENTS =
      Pattern.compile(
          "(?i)leasehold.(token[._]file|fencing[._]token|locks[._]slot|(logging|pekko|run)[._].+)");

  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://)");

  /**
   * A key and its equals sign. It needs no space before it, because a line may have been appended
   * to a file without a final line break. The lookahead lets matches overlap.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?i)(?=((?:leasehold[._]|(?<=\\s)--)([\\w.-]+))(?:\\[\\d+])?\\s*=)");

  private SettingNames() {}

  /** Returns the first setting that a text assigns, as it is spelled there. */
  static Optional<String> assignedIn(String text) {
    return ASSIGNMENT
        .matcher(text)
        .results()
        .filter(match -> find(match.group(2)).isPresent())
        .map(match -> match.group(1))
        .findFirst();
  }

  /** Finds a setting by its name without the prefix, ignoring case and separators. */
  public static Optional<Setting> find(String name) {
    String wanted = letters(name);
    return Stream.of(Setting.values())
        .filter(it ->
            wanted.equals(letters(it.name()))
                || wanted.equals(letters(it.alias().orElse(it.name()))))
        .findFirst();
  }

  public static boolean belongsToAnotherComponent(String key) {
    return OTHER_COMPONENTS.matcher(key).matches();
  }

  /** Whether Kubernetes injects such a variable for a Service. */
  public static boolean isServiceLink(String variable, String value) {
    return SERVICE_LINK.matcher(variable + "=" + value).lookingAt();
  }

  /** Describes an unknown key. It omits the value, which may be a password. */
  public static String describeUnknown(String key, String origin, Stream<String> known) {
    String nearest =
        known.min(Comparator.comparingInt(it -> distance(letters(key), letters(it)))).orElseThrow();
    return "%s (from %s; did you mean %s?)"
        .formatted(Quoted.line(key), Quoted.line(origin), nearest);
  }

  static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replace(".", "").replace("_", "").replace("-", "");
  }

  /** Returns the Levenshtein distance. */
  private static int distance(String from, String to) {
    int[] row = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 0; i < from.length(); i++) {
      int diagonal = row[0]++;
      for (int j = 0; j < to.length(); j++) {
        int replaced = diagonal + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        diagonal = row[j + 1];
        row[j + 1] = Math.min(replaced, Math.min(row[j], diagonal) + 1);
      }
    }
    return row[to.length()];
  }
}
