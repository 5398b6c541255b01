package io.leasehold.raft.internal.config;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.Role;
import io.leasehold.store.Member;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.BootstrapSetting;
import io.leasehold.store.config.Quotas;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The form of a setting's value. Limits stay with the configuration types.
 *
 * @param label the placeholder in the help
 * @param type the type in Spring's metadata
 */
public record Syntax<V>(String label, Class<?> type, Function<String, V> parser) {

  public static final Syntax<String> NAME = new Syntax<>("NAME", String.class, text -> text);
  public static final Syntax<String> HOST = new Syntax<>("HOST", String.class, NAME.parser);
  public static final Syntax<String> ADDRESS = new Syntax<>("HOST:PORT", String.class, NAME.parser);
  public static final Syntax<String> SEEDS = new Syntax<>("HOST:PORT", List.class, NAME.parser);
  public static final Syntax<Set<String>> IDS = new Syntax<>("ID", List.class, Syntax::names);
  public static final Syntax<Map<String, Set<String>>> PREFIXES =
      new Syntax<>("ID=PREFIX", List.class, PrefixRules::parse);
  public static final Syntax<Map<String, Integer>> QUOTAS =
      new Syntax<>("ID.RESOURCE=N", List.class, text -> Quotas.parse(text).limits());
  public static final Syntax<Path> FILE = new Syntax<>("FILE", String.class, Syntax::path);
  public static final Syntax<Path> DIRECTORY = new Syntax<>("DIR", String.class, FILE.parser);
  public static final Syntax<Role> ROLE = new Syntax<>("ROLE", Role.class, Role::parse);
  public static final Syntax<Boolean> BOOLEAN =
      new Syntax<>("BOOLEAN", Boolean.class, Syntax::flag);
  public static final Syntax<BootstrapSetting> BOOTSTRAP =
      new Syntax<>("DATE", String.class, Syntax::bootstrap);
  public static final Syntax<Integer> PORT = number("PORT", Integer.class, Integer::valueOf);
  public static final Syntax<Integer> COUNT = number("N", Integer.class, Syntax::count);
  public static final Syntax<Long> LONG = number("N", Long.class, Long::valueOf);
  public static final Syntax<Double> FRACTION = number("FRACTION", Double.class, Double::valueOf);
  public static final Syntax<Duration> DURATION =
      new Syntax<>("DURATION", Duration.class, DurationText::parse);
  public static final Syntax<TlsIdentity> RULES =
      new Syntax<>("RULES", String.class, TlsIdentity::parse);
  public static final Syntax<List<Member>> MEMBERS =
      new Syntax<>("N1=HOST:PORT,...", Object.class, Member::parseAll);

  /**
   * A password, which is never trimmed or shown. It has no flag, because other users can see a
   * command line.
   */
  public static final Syntax<TlsPassword> SECRET =
      new Syntax<>("PASSWORD", String.class, TlsPassword::of);

  public V parse(String text) {
    return parser.apply(text);
  }

  /** Whether a source may give the elements separately. The parser gets them joined by commas. */
  public boolean isList() {
    return type == List.class;
  }

  public boolean isPath() {
    return label.equals(FILE.label) || label.equals(DIRECTORY.label);
  }

  private static Path path(String text) {
    PlatformFiles.CURRENT.requireSeparatorAfterDrive(text);
    return Path.of(text);
  }

  private static Set<String> names(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }

  private static boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw new IllegalArgumentException("must be true or false");
    };
  }

  private static BootstrapSetting bootstrap(String text) {
    try {
      return text.contains("-")
          ? new BootstrapSetting.Until(LocalDate.parse(text))
          : new BootstrapSetting.Flag(flag(text));
    } catch (DateTimeParseException | IllegalArgumentException e) {
      throw new IllegalArgumentException("must be a date as YYYY-MM-DD, true or false", e);
    }
  }

  private static int count(String text) {
    return Integer.parseInt(text.matches("\\d{1,3}(,\\d{3})+") ? text.replace(",", "") : text);
  }

  private static <N> Syntax<N> number(String label, Class<N> type, Function<String, N> parser) {
    return new Syntax<>(
        label,
        type,
        text -> {
          try {
            return parser.apply(text);
          } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                "must be a number in range, without a unit or commas", e);
          }
        });
  }
}
