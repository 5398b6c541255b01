package io.leasehold.server.cli;

import static io.leasehold.raft.internal.config.Setting.BIND_HOST;
import static io.leasehold.raft.internal.config.Setting.BIND_PORT;
import static io.leasehold.raft.internal.config.Setting.BOOTSTRAP;
import static io.leasehold.raft.internal.config.Setting.CLIENT_ADVERTISED_ADDRESS;
import static io.leasehold.raft.internal.config.Setting.CLIENT_BIND_HOST;
import static io.leasehold.raft.internal.config.Setting.CONNECT;
import static io.leasehold.raft.internal.config.Setting.DIR;
import static io.leasehold.raft.internal.config.Setting.ELECTION_TIMEOUT_MAX;
import static io.leasehold.raft.internal.config.Setting.ROLE;
import static io.leasehold.raft.internal.config.Setting.TLS_CERTIFICATES;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_CERTIFICATES;
import static io.leasehold.raft.internal.config.Setting.TLS_KEY;
import static io.leasehold.raft.internal.config.Setting.TLS_PASSWORD;
import static io.leasehold.raft.internal.config.Setting.TLS_PASSWORD_FILE;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.RoleChoice;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.server.HostPort;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.health.ConfigWarnings;
import io.leasehold.store.member.health.PlatformCheck;
import io.leasehold.store.tls.ClientTls;
import io.leasehold.store.tls.PlaintextCheck;
import io.leasehold.store.tls.TlsCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The report of {@code node --check}. It reads the TLS files, and writes nothing. */
record NodeCheck(
    ConfigReader reader, @Nullable HostPort http, PrintWriter out, Consumer<String> warnings) {

  /** Prints the effective settings, and throws if the node could not start with them. */
  void run(Role role) {
    Map<Setting, Object> derived = new EnumMap<>(Map.of(ROLE, role));
    Optional<String> problem = role == Role.MEMBER ? checkMember(derived) : checkClient(derived);
    boolean clientKey = reader.usesClientKey(role);
    reader
        .readTls(role)
        .ifPresent(files ->
            derived.put(
                clientKey ? TLS_CLIENT_CERTIFICATES : TLS_CERTIFICATES, files.certificates()));
    Set<Setting> replaced =
        clientKey ? Set.of(TLS_KEY, TLS_CERTIFICATES, TLS_PASSWORD, TLS_PASSWORD_FILE) : Set.of();
    for (Setting setting :
        Setting.where(it ->
            (it.appliesTo(role) || it == DIR)
                && it.scope() != Scope.SPRING
                && !replaced.contains(it))) {
      Optional<Value> value = reader.values().source().find(setting);
      String text =
          value
              .map(it -> setting.isSecret() ? "<hidden>" : it.text())
              .orElse(derived.getOrDefault(setting, setting.defaultText()).toString());
      out.printf(
          "%-60s (%s)%n",
          setting.property() + "=" + Quoted.line(text),
          Quoted.line(value.map(Value::origin).orElse("the default")));
    }
    out.flush();
    if (problem.isPresent()) {
      throw new CommandFailedException(reader.values().explain(problem.get()));
    }
  }

  private Optional<String> checkMember(Map<Setting, Object> derived) {
    MemberConfig member = reader.readMember();
    StoreConfig store = member.store();
    derived.putAll(
        Map.of(
            BOOTSTRAP,
            member.bootstrap(),
            BIND_HOST,
            store.bindHost(),
            BIND_PORT,
            store.bindPort(),
            ELECTION_TIMEOUT_MAX,
            DurationFormat.compact(store.electionTimeoutMax())));
    store
        .clientPort()
        .ifPresent(port ->
            derived.putAll(
                Map.of(
                    CLIENT_BIND_HOST,
                    store.bindHost(),
                    CLIENT_ADVERTISED_ADDRESS,
                    RoleChoice.seeds(List.of(store.self()), port.port()))));
    ConfigWarnings.of(store).forEach(warnings);
    store.tls().flatMap(TlsCheck::chainWarning).ifPresent(warnings);
    // A running member warns by its actual voters instead, which this check cannot know.
    if (store.members().size() == 2 && !store.listener()) {
      warnings.accept(
          "The member list has two members, and a cluster of two voters tolerates no failure; list a third");
    }
    return store
        .tls()
        .flatMap(files -> TlsCheck.ofMember(store, files, Instant::now))
        .or(() -> PlatformCheck.of(store))
        .or(() -> PlaintextCheck.of(store))
        .or(() -> sharedPort(store))
        .or(() -> fileInPlaceOf(store.folder()));
  }

  private Optional<String> sharedPort(StoreConfig store) {
    List<HostPort> all = new ArrayList<>(List.of(new HostPort(store.bindHost(), store.bindPort())));
    store
        .clientPort()
        .ifPresent(it -> all.add(new HostPort(it.bindHost().orElse(store.bindHost()), it.port())));
    Optional.ofNullable(http).ifPresent(all::add);
    return all.stream()
        .filter(it -> Collections.frequency(all, it) > 1)
        .findFirst()
        .map(it -> "two of the Raft, client and HTTP ports are " + it + "; give each its own");
  }

  private static Optional<String> fileInPlaceOf(Path directory) {
    return Stream.iterate(directory, Objects::nonNull, Path::getParent)
        .filter(Files::isRegularFile)
        .findFirst()
        .map(file -> "%s cannot be created, because %s is a file".formatted(directory, file));
  }

  private Optional<String> checkClient(Map<Setting, Object> derived) {
    RemoteLeasesConfig config = reader.readClient();
    derived.put(CONNECT, String.join(",", config.seeds()));
    try {
      if (config.tls().isPresent()) {
        new ClientTls("check", config.cluster(), config.tls().get(), Instant::now)
            .warning()
            .ifPresent(warnings);
      }
      return config.seeds().stream()
          .filter(seed ->
              config.tls().isEmpty()
                  && !config.insecureNetwork()
                  && !PlaintextCheck.isLoopback(HostPort.parse(seed).host()))
          .findFirst()
          .map(seed -> seed + " is not a loopback address; set the TLS files, or insecure-network");
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
