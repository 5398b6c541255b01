package io.leasehold.store.member.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * Advice shared by several error messages. None may destroy data: every member can have the same
 * damage, and then the operator follows the same advice for every copy.
 */
public final class Remedies {

  private static final String KEEP = "keep the data directory, and never start an older copy; ";
  private static final String RECOVERY = " (docs/operations.md, Recovering from a lost majority)";
  private static final int IDENTITY_BYTES_MAX = 1 << 20;

  /** Like {@link #lostState}, for a cluster of any size. */
  public static final String LOST_STATE =
      KEEP
          + "if a majority runs without this member, move the directory aside and replace the member (docs/operations.md, A lost disk); otherwise, or if it is the only member, recover"
          + RECOVERY;

  private static final String LOST_STATE_OF_ONLY_VOTER =
      KEEP + "this is the only voter, so recover from the directory" + RECOVERY;

  /** For a file that cannot be created or opened, although the disk has space. */
  public static final String CHECK_VOLUME =
      "check that the volume is mounted read-write, and has free inodes and quota";

  private Remedies() {}

  /**
   * Returns the advice for Raft state that is known to be lost or corrupt, with which the member
   * must never vote again. Blocks on I/O.
   *
   * @param root the data directory
   */
  public static String lostState(Path root) {
    return isOnlyVoter(root) ? LOST_STATE_OF_ONLY_VOTER : LOST_STATE;
  }

  /** Uses the saved voters: the first member of a cluster that has grown may list only itself. */
  private static boolean isOnlyVoter(Path root) {
    Properties identity = new Properties();
    try (InputStream in = Files.newInputStream(root.resolve(Layout.IDENTITY_FILE))) {
      identity.load(new ByteArrayInputStream(in.readNBytes(IDENTITY_BYTES_MAX)));
    } catch (IOException | IllegalArgumentException _) {
      return false;
    }
    String[] idAndAddress = identity.getProperty("peers", "").split("=", -1);
    return idAndAddress.length == 2 && idAndAddress[0].equals(identity.getProperty("peer"));
  }
}
