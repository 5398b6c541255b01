package io.leasehold.raft.spring;

import io.leasehold.text.Quoted;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Warns of {@code leasehold.*} properties that nothing reads. It runs before any bean is created,
 * because a mistyped key can also be the reason for a failed start.
 */
final class UnknownProperties implements ApplicationListener<ApplicationPreparedEvent> {

  private static final Logger LOG = LoggerFactory.getLogger(UnknownProperties.class);
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("leasehold");

  /** All properties, including the second spellings. */
  static final List<String> KNOWN =
      Stream.of(
              OnLeaseholdCondition.names("leasehold.", LeaseholdProperties.class)
                  .filter(name -> !name.equals("leasehold.tls") && !name.equals("leasehold.locks")),
              OnLeaseholdCondition.names("leasehold.", ClientPortProperties.class),
              OnLeaseholdCondition.names("leasehold.tls.", LeaseholdProperties.Tls.class),
              OnLeaseholdCondition.names("leasehold.tls.", ClientKeyProperties.class),
              OnLeaseholdCondition.names("leasehold.locks.", LeaseholdProperties.Locks.class),
              Stream.of(
                      "enabled",
                      "members",
                      "connect",
                      "role",
                      "client-port",
                      "client-admins",
                      "bootstrap",
                      "fencing-token-floor",
                      "auto-replace-after",
                      "insecure",
                      "tls.certificate",
                      "tls.client-certificate",
                      "tls.bundle",
                      "tls.client-bundle",
                      "shedlock.ttl")
                  .map(name -> "leasehold." + name))
          .flatMap(names -> names)
          .toList();

  /**
   * Elements of lists and maps, empty sections, and the settings of other components that share the
   * prefix.
   */
  private static final Pattern ELSEWHERE =
      Pattern.compile(
          "leasehold\\.((members|connect|client.?revokers|client.?admins|logging|pekko)[.\\[].*"
              + "|tls|locks|shedlock|token\\.file|fencing\\.token|locks\\.slot)");

  /** The variables that Kubernetes injects for a Service whose name starts with leasehold. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(".*\\.(service\\.(host|port).*|port\\[\\d+].*|port=(tcp|udp|sctp)://.*)");

  @Override
  public void onApplicationEvent(ApplicationPreparedEvent event) {
    warnings(event.getApplicationContext().getEnvironment()).forEach(LOG::warn);
  }

  /** Returns one message per unknown property, without its value, which may be a password. */
  static Set<String> warnings(Environment environment) {
    Set<String> warnings = new TreeSet<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        names.stream()
            .filter(name -> PREFIX.isAncestorOf(name) && !isRead(name, source))
            .forEach(
                name ->
                    warnings.add(
                        "Ignoring the unknown property %s; did you mean %s?"
                            .formatted(Quoted.line(name.toString()), nearest(name.toString()))));
      }
    }
    return warnings;
  }

  private static boolean isRead(
      ConfigurationPropertyName name, ConfigurationPropertySource source) {
    if (ELSEWHERE.matcher(name.toString()).matches()) {
      return true;
    }
    if (KNOWN.stream().map(ConfigurationPropertyName::of).anyMatch(name::equals)) {
      return true;
    }
    if (!(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
      return false;
    }
    ConfigurationProperty variable = source.getConfigurationProperty(name);
    // Spring also binds a variable with an underscore for every dash, but not for only some.
    return KNOWN.stream().map(known -> known.replace('-', '.')).anyMatch(name.toString()::equals)
        || SERVICE_LINK
            .matcher(name + "=" + (variable == null ? "" : variable.getValue()))
            .matches();
  }

  private static String nearest(String name) {
    String typed = letters(name);
    return KNOWN.stream()
        .min(Comparator.comparingInt(known -> distance(typed, letters(known))))
        .orElseThrow();
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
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
