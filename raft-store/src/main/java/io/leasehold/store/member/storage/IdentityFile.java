package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The format of {@code node.properties}, and the values of a loaded file. An accessor throws {@link
 * IllegalArgumentException} if its value is damaged.
 */
public final class IdentityFile {

  private static final String FILE = Layout.IDENTITY_FILE;

  /** The newest format that this version reads, and that of a directory past the gate. */
  static final int FORMAT = 3;

  /** Node identity 1: peer ids are member names, and the group id derives from them. */
  private static final String FORMAT_OF_NAMES = "1";

  private static final int BYTES_MAX = 1 << 20;

  private static final String PEER = "peer";
  private static final String GROUP = "group";
  private static final String PROPOSED = "proposed";
  private static final String PEERS = "peers";
  private static final String LISTENERS = "listeners";
  private static final String LISTED = "listed";
  private static final String BACKUP = "backup";
  private static final String TOKEN_FLOOR = "tokenFloor";
  private static final String RESTORED_AT = "restoredAtSeconds";
  private static final String RESTORED_TOKEN = "restoredToken";
  private static final String HOLDER_WAIT = "holderWaitMillis";

  private static final String USE_THAT_NAME =
      "check that the right volume is mounted; if it is, use that name, or keep this directory and configure the member's own";
  private static final String LEAVE_SINGLE_NODE =
      "startSingleNode creates such a cluster, which has one member and no failover; configure a new data directory for the new cluster";

  private final Path root;
  private final Properties identity;

  private IdentityFile(Path root, Properties identity) {
    this.root = root;
    this.identity = identity;
  }

  /**
   * The part of an identity that recovery needs.
   *
   * @param since the restore time if recorded, or else the identity file's modification time.
   *     Recovery computes the new token floor from the time elapsed since then
   * @param group the Raft group's storage directory; empty if the node has not entered a group
   * @param hasIntactName whether the cluster name agrees with the peer id
   */
  public record Summary(
      String cluster,
      long tokenFloor,
      Instant since,
      Optional<Path> group,
      boolean hasIntactName) {}

  /** Reads the identity of any node without changing it. */
  public static Summary summary(Path root) throws IOException {
    try {
      IdentityFile file = load(root);
      String cluster = file.text("cluster");
      ClusterOrigin origin = file.origin();
      Optional<RaftGroupId> group =
          file.isOfNames() ? Optional.of(file.groupOfNames()) : file.group();
      return new Summary(
          cluster,
          origin.tokenFloor(),
          origin.restoredAtSeconds() > 0
              ? Instant.ofEpochSecond(origin.restoredAtSeconds())
              : Files.getLastModifiedTime(root.resolve(FILE)).toInstant(),
          group.map(id -> Layout.raft(root).resolve(id.getUuid().toString())),
          PeerIdentity.of(file.text(PEER)).fitsCluster(cluster));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is damaged (%s)".formatted(FILE, Quoted.line(String.valueOf(e.getMessage()))), e);
    }
  }

  /**
   * Loads the file and checks its format.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  static IdentityFile load(Path root) throws IOException {
    if (Files.size(root.resolve(FILE)) > BYTES_MAX) {
      throw new IllegalArgumentException("larger than " + BYTES_MAX + " bytes");
    }
    Properties identity = new Properties();
    try (var reader = Files.newBufferedReader(root.resolve(FILE), StandardCharsets.UTF_8)) {
      identity.load(reader);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("not UTF-8", e);
    }
    String format = identity.getProperty("format", "");
    if (!format.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException("invalid format");
    }
    if (Integer.parseInt(format) > FORMAT) {
      throw new StoreStartException(
          "data directory %s has format '%s' and this version reads %s: start the version that wrote it, or a newer one; if no newer version has run here, move the damaged %s aside and try again"
              .formatted(root, format, FORMAT, FILE),
          null);
    }
    String written = identity.getProperty("joined", "");
    if (!written.equals("true") && !written.equals("false")) {
      // This key is written last, so without it any other line may be incomplete.
      throw new IllegalArgumentException("truncated");
    }
    return new IdentityFile(root, identity);
  }

  private String text(String key) {
    return identity.getProperty(key, "");
  }

  int format() {
    return Integer.parseInt(text("format"));
  }

  boolean joined() {
    return Boolean.parseBoolean(text("joined"));
  }

  RaftPeerId peer() {
    return RaftPeerId.valueOf(text(PEER));
  }

  Optional<RaftGroupId> proposed() {
    return Optional.of(text(PROPOSED))
        .filter(id -> !id.isEmpty())
        .map(id -> RaftGroupId.valueOf(UUID.fromString(id)));
  }

  List<RaftPeer> voters() {
    return Peers.parse(text(PEERS));
  }

  List<RaftPeer> listeners() {
    return Peers.parse(text(LISTENERS));
  }

  /** Returns the addresses that were configured at the last write, by name. */
  Map<String, String> listed() {
    return Peers.addresses(text(LISTED));
  }

  /** Returns the initial members of node identity 1. */
  List<String> names() {
    return List.of(text("members").split(",", -1));
  }

  /** Derives the group id of node identity 1. */
  RaftGroupId groupOfNames() {
    String name =
        "leasehold:"
            + text("cluster")
            + ":"
            + names().stream().sorted().collect(Collectors.joining(","));
    String backup = origin().backup();
    if (!backup.isEmpty()) {
      name += ":" + backup;
    }
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  boolean isOfNames() {
    return FORMAT_OF_NAMES.equals(identity.getProperty("format"));
  }

  Optional<RaftGroupId> group() {
    String id = text(GROUP);
    if (id.isEmpty() && joined()) {
      // Treat the file as damaged: entering a group again would delete the log and vote, yet keep
      // the voter's identity.
      throw new IllegalArgumentException("no group id");
    }
    if (id.isEmpty()) {
      return Optional.empty();
    }
    RaftGroupId group = RaftGroupId.valueOf(UUID.fromString(id));
    if (group.equals(RaftGroupId.emptyGroupId())) {
      throw new IllegalArgumentException("invalid group id");
    }
    return Optional.of(group);
  }

  void requireDistinctPeers() {
    for (String key : List.of(PEERS, LISTENERS, LISTED)) {
      List<RaftPeer> list = Peers.parse(text(key));
      if (list.stream().map(RaftPeer::getId).distinct().count() < list.size()) {
        throw new IllegalArgumentException("duplicate member in '" + key + "'");
      }
    }
  }

  ClusterOrigin origin() {
    String backup = text(BACKUP);
    String floor = identity.getProperty(TOKEN_FLOOR, backup.isEmpty() ? "0" : "");
    if (!backup.matches("[0-9a-f-]{0,100}") || !floor.matches("[0-9]{1,16}")) {
      throw new IllegalArgumentException("invalid backup name or token floor");
    }
    String restoredAt = identity.getProperty(RESTORED_AT, "0");
    String token = identity.getProperty(RESTORED_TOKEN, "0");
    String wait = identity.getProperty(HOLDER_WAIT, "0");
    if (!restoredAt.matches("[0-9]{1,16}")
        || !token.matches("[0-9]{1,16}")
        || !wait.matches("[0-9]{1,8}")) {
      throw new IllegalArgumentException("invalid restore time, token or wait");
    }
    return new ClusterOrigin(
        backup,
        Long.parseLong(floor),
        Long.parseLong(restoredAt),
        Long.parseLong(token),
        Duration.ofMillis(Long.parseLong(wait)));
  }

  /**
   * Compares the names with the configured ones. The peer id repeats both, which distinguishes a
   * damaged name from another member's directory.
   */
  void checkOwner(StoreConfig config) {
    String cluster = text("cluster");
    String node = text("node");
    PeerIdentity saved = PeerIdentity.of(text(PEER));
    if (!cluster.equals(config.cluster())) {
      if (saved.cluster().equals(PeerIdentity.create(config, "", new UUID(0, 0)).cluster())) {
        throw new IllegalArgumentException("invalid cluster name");
      }
      boolean singleNode = cluster.equals("dev") && text(LISTED).matches("n1=127\\.0\\.0\\.1:\\d+");
      throw otherOwner(
          "cluster", cluster, config.cluster(), singleNode ? LEAVE_SINGLE_NODE : USE_THAT_NAME);
    }
    if (!node.equals(config.nodeId())) {
      if (saved.name().equals(config.nodeId())) {
        throw new IllegalArgumentException("invalid node name");
      }
      throw otherOwner("node", node, config.nodeId(), USE_THAT_NAME);
    }
  }

  private StoreStartException otherOwner(String what, String found, String wanted, String remedy) {
    return new StoreStartException(
        "data directory %s belongs to %s '%s' and not to '%s': %s"
            .formatted(root, what, Quoted.line(found), wanted, remedy),
        null);
  }

  /** The values of a file that is about to be written. */
  record Content(
      int format,
      RaftPeerId peer,
      Optional<RaftGroupId> group,
      Optional<RaftGroupId> proposed,
      SavedMembers members,
      ClusterOrigin origin,
      boolean joined) {

    void write(Path root, StoreConfig config) throws IOException {
      PlatformFiles.CURRENT.replace(
          root.resolve(FILE),
          List.of(
              "# Whose folder this is. Do not edit, and do not copy the folder to another node.",
              "format=" + format,
              "cluster=" + config.cluster(),
              "node=" + config.nodeId(),
              PEER + "=" + peer,
              GROUP + "=" + group.map(id -> id.getUuid().toString()).orElse(""),
              PROPOSED + "=" + proposed.map(id -> id.getUuid().toString()).orElse(""),
              PEERS + "=" + Peers.text(members.voters()),
              LISTENERS + "=" + Peers.text(members.listeners()),
              LISTED + "=" + Member.textOf(config.members()),
              BACKUP + "=" + origin.backup(),
              TOKEN_FLOOR + "=" + origin.tokenFloor(),
              RESTORED_AT + "=" + origin.restoredAtSeconds(),
              RESTORED_TOKEN + "=" + origin.lastToken(),
              HOLDER_WAIT + "=" + origin.holderWait().plusNanos(999_999).toMillis(),
              "joined=" + joined,
              ""));
    }
  }
}
