package io.leasehold.store.member.health;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.StoreConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds settings that are valid but probably mistaken. Uses neither the disk nor DNS. */
public final class ConfigWarnings {

  /** A path element {@code ~} or {@code ~user}, also after the path has been made absolute. */
  private static final Pattern HOME = Pattern.compile("(?<![^/\\\\])~[\\w.-]*(?![^/\\\\])");

  /** A variable as shells, Spring, Kubernetes and Windows write it. */
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:[A-Za-z_]\\w*|\\{[^}]+}|\\(\\w+\\))|%[A-Za-z_]\\w+%");

  /**
   * A comment after a value, which properties and env files keep. A {@link Path} reduces {@code //}
   * to one slash. {@code Disk #2} is taken as a name.
   */
  private static final Pattern COMMENT = Pattern.compile("(?<=\\s)(?:#(?!\\d)|[!;/]).*");

  /** The key of a second setting on the value's line. */
  private static final Pattern SETTING = Pattern.compile("(?i)(?<=\\s)leasehold[._][\\w.-]+(?==)");

  private ConfigWarnings() {}

  /** Returns each suspicious setting with its cause and remedy. */
  public static List<String> of(StoreConfig config) {
    List<String> warnings = new ArrayList<>();
    checkMembers(config.members(), warnings);
    for (String warning : ofDirectory(config.folder())) {
      warnings.add(
          warning + ", and move the existing data there, unless that directory has data too");
    }
    config
        .tls()
        .ifPresent(tls -> paths(tls).forEach((path, name) -> checkPath(name, path, warnings)));
    checkRestOfLine("The bind host", config.bindHost(), warnings);
    config
        .clientPort()
        .flatMap(port -> port.bindHost())
        .ifPresent(host -> checkRestOfLine("The client bind host", host, warnings));
    config
        .clientPort()
        .flatMap(port -> port.advertisedAddress())
        .ifPresent(address -> checkVariables("The advertised client address", address, warnings));
    return warnings;
  }

  static List<String> ofDirectory(Path directory) {
    List<String> warnings = new ArrayList<>();
    checkPath("The data directory", directory, warnings);
    return warnings;
  }

  private static void checkMembers(List<Member> members, List<String> warnings) {
    Map<String, Member> byAddress = new HashMap<>();
    Map<String, Member> byId = new HashMap<>();
    for (Member member : members) {
      Member sameAddress =
          byAddress.putIfAbsent(canonical(member.host()) + " " + member.port(), member);
      if (sameAddress != null) {
        warnings.add(
            "Members %s and %s have one address in two spellings, so only one of them can be reached; give each member its own host or port"
                .formatted(Quoted.line(sameAddress.text()), Quoted.line(member.text())));
      }
      Member sameId = byId.putIfAbsent(member.id().toLowerCase(Locale.ROOT), member);
      if (sameId != null) {
        warnings.add(
            "Member ids %s and %s differ only in case, and count as two members; if they mean one, remove the other"
                .formatted(sameId.id(), member.id()));
      }
      checkVariables("The host of member " + member.id(), member.host(), warnings);
    }
  }

  /**
   * Normalizes a host for comparison: its case, a trailing dot, and the notation of an IP address.
   */
  private static String canonical(String host) {
    if (host.matches("[\\p{XDigit}.]*:[\\p{XDigit}:.]+")) {
      try {
        // The brackets prevent a DNS lookup.
        return InetAddress.getByName("[" + host + "]").getHostAddress();
      } catch (UnknownHostException malformed) {
        return host;
      }
    }
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    if (name.matches("[\\d.]+")) {
      return name.replaceAll("\\b0+(?=\\d)", "");
    }
    return name.equals("localhost") ? "127.0.0.1" : name;
  }

  /** Names each path once, since one file can serve several settings. */
  private static Map<Path, String> paths(TlsFiles tls) {
    Map<Path, String> paths = new LinkedHashMap<>();
    paths.putIfAbsent(tls.key(), "The TLS key file");
    paths.putIfAbsent(tls.certificates(), "The TLS certificate file");
    paths.putIfAbsent(tls.trusted(), "The file of trusted certificates");
    tls.password()
        .flatMap(TlsPassword::file)
        .ifPresent(file -> paths.putIfAbsent(file, "The TLS password file"));
    tls.trustedPassword()
        .flatMap(TlsPassword::file)
        .ifPresent(file -> paths.putIfAbsent(file, "The trust store's password file"));
    return paths;
  }

  private static void checkPath(String setting, Path path, List<String> warnings) {
    if (HOME.matcher(path.toString()).find()) {
      warnings.add(
          "%s contains ~, which only a shell expands to a home directory, so it is %s; write an absolute path"
              .formatted(setting, Quoted.line(path.toAbsolutePath().toString())));
    }
    PlatformFiles.lostBackslashes(path.toString())
        .ifPresent(it -> warnings.add(setting + " " + it));
    checkVariables(setting, path.toString(), warnings);
    checkRestOfLine(setting, path.toString(), warnings);
  }

  /** Finds text that was meant to follow the value, but has become part of it. */
  private static void checkRestOfLine(String setting, String value, List<String> warnings) {
    Matcher second = SETTING.matcher(value);
    boolean hasSecond = second.find();
    // The second setting's value is left out, because it may be a password.
    String shown = hasSecond ? value.substring(0, second.end()) : value;
    Matcher comment = COMMENT.matcher(shown);
    if (comment.find()) {
      warnings.add(
          "%s contains the comment %s, and is used as written: %s; put the comment on its own line to get the intended value"
              .formatted(setting, Quoted.line(comment.group()), Quoted.line(shown)));
    } else if (hasSecond) {
      warnings.add(
          "%s contains the setting %s, which therefore has no effect; put that setting on its own line to get the intended value"
              .formatted(setting, Quoted.line(second.group())));
    }
  }

  private static void checkVariables(String setting, String value, List<String> warnings) {
    Matcher variable = VARIABLE.matcher(value);
    if (variable.find()) {
      warnings.add(
          "%s contains the unexpanded variable %s, and is used as written: %s; expand the variable where the setting is defined"
              .formatted(setting, Quoted.line(variable.group()), Quoted.line(value)));
    }
  }
}
