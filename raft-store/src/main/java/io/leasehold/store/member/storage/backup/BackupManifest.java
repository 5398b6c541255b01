package io.leasehold.store.member.storage.backup;

import io.leasehold.store.BackupContents;
import io.leasehold.store.BackupReport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The {@code backup.properties} entry of a backup. Readers ignore unknown keys.
 *
 * @param name unique to this backup
 * @param at the last log entry in the table
 * @param tokenFloor the token floor of a cluster that was itself restored, or 0
 * @param summary empty if the backup has none
 */
public record BackupManifest(
    String name,
    String cluster,
    TermIndex at,
    Instant savedAt,
    long tokenFloor,
    Optional<BackupReport> summary) {

  static final String FILE = "backup.properties";
  static final int BYTES_MAX = 16 << 10;

  /** The format that this version writes, and the newest that it reads. */
  private static final int FORMAT = 1;

  BackupContents contents() {
    return new BackupContents(cluster, at.getIndex(), savedAt);
  }

  public byte[] encode() {
    List<String> lines = new ArrayList<>();
    lines.add("# A copy of the leases of a cluster.");
    lines.add("format=" + FORMAT);
    lines.add("name=" + name);
    lines.add("cluster=" + cluster);
    lines.add("term=" + at.getTerm());
    lines.add("index=" + at.getIndex());
    lines.add("takenAtSeconds=" + savedAt.getEpochSecond());
    lines.add("tokenFloor=" + tokenFloor);
    if (summary.isPresent()) {
      lines.add("leases=" + summary.get().leases());
      lines.add("majorityConfirmed=" + summary.get().majorityConfirmed());
      lines.add("longestTtlMillis=" + summary.get().longestTtl().toMillis());
    }
    return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  public static BackupManifest decode(byte[] bytes) throws IOException {
    Properties fields = new Properties();
    try {
      fields.load(new ByteArrayInputStream(bytes));
    } catch (IllegalArgumentException e) {
      throw new IOException(FILE + " has an invalid escape sequence", e);
    }
    long format = number(fields, "format");
    if (format != FORMAT) {
      throw new IOException(
          "the backup has format " + format + ", and this version reads " + FORMAT);
    }
    return new BackupManifest(
        field(fields, "name", "[0-9a-f-]{36}"),
        field(fields, "cluster", "\\p{Print}+"),
        TermIndex.valueOf(number(fields, "term"), number(fields, "index")),
        Instant.ofEpochSecond(number(fields, "takenAtSeconds")),
        fields.containsKey("tokenFloor") ? number(fields, "tokenFloor") : 0,
        fields.containsKey("leases") ? Optional.of(summary(fields)) : Optional.empty());
  }

  private static BackupReport summary(Properties fields) throws IOException {
    return new BackupReport(
        number(fields, "index"),
        number(fields, "leases"),
        Boolean.parseBoolean(field(fields, "majorityConfirmed", "true|false")),
        Duration.ofMillis(number(fields, "longestTtlMillis")));
  }

  private static long number(Properties fields, String key) throws IOException {
    return Long.parseLong(field(fields, key, "[0-9]{1,16}"));
  }

  private static String field(Properties fields, String key, String pattern) throws IOException {
    String value = fields.getProperty(key, "");
    if (!value.matches(pattern)) {
      throw new IOException(FILE + " has no valid '" + key + "'");
    }
    return value;
  }
}
