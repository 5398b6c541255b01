package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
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

  private static final Pattern WORD = Pattern.compile("[a-z0-9]+");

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

  /**
   * Whether an unknown variable was probably meant as a setting. The others, such as an image's
   * {@code LEASEHOLD_VERSION}, are harmless.
   *
   * @param name without the prefix
   */
  public static boolean isNearMiss(String name) {
    List<String> words = words(name);
    // Any attempt to configure TLS counts, because ignoring it could leave TLS off.
    return words.stream().limit(1).anyMatch(List.of("tls", "ssl")::contains)
        || Stream.of(Setting.values()).anyMatch(setting -> resembles(words, setting));
  }

  private static boolean resembles(List<String> words, Setting setting) {
    return startsLike(words, setting.name())
        || setting.alias().filter(alias -> startsLike(words, alias)).isPresent()
        // A list of rights without its first word, such as PREFIXES.
        || (setting.syntax().isList() && startsLike(words, setting.name().replace("CLIENT_", "")))
        // Missing or reordered words, as in ELECTION_TIMEOUT and MAX_CALLS.
        || (words.size() > 1 && words(setting.name()).containsAll(words));
  }

  /** Whether the first words spell a name. A longer name allows more typos; ID allows none. */
  private static boolean startsLike(List<String> words, String name) {
    String wanted = letters(name);
    int typosMax = wanted.length() < 3 ? 0 : wanted.length() < 8 ? 1 : 2;
    return IntStream.rangeClosed(1, words.size())
        .anyMatch(count -> distance(String.join("", words.subList(0, count)), wanted) <= typosMax);
  }

  private static List<String> words(String name) {
    return WORD.matcher(name.toLowerCase(Locale.ROOT)).results().map(MatchResult::group).toList();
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

  /** Returns the edit distance, in which swapping two adjacent letters is one edit. */
  private static int distance(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}
