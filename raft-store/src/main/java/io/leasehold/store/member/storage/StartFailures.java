package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.patches.files.ConfigurationFile;
import io.leasehold.store.member.patches.files.LogSegment;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.netty.channel.unix.Errors.NativeIoException;

/** Explains start failures. Advises giving up a member only for identified corruption. */
public final class StartFailures {

  public static final String CHECK_DEPENDENCIES =
      "a class failed to load or link; compare the application's dependency versions with docs/embedding.md";

  /** The error number on Linux. */
  private static final int EADDRINUSE = 98;

  private StartFailures() {}

  /** Rejects a port that is in use; Ratis would exit the process. */
  public static void requireFreePort(StoreConfig config) {
    int port = config.bindPort();
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(config.bindHost()), port));
    } catch (UnknownHostException e) {
      throw new StoreStartException(
          "host %s of node %s cannot be resolved: correct the member's host"
              .formatted(config.bindHost(), config.nodeId()),
          e);
    } catch (IOException e) {
      throw isHere(config.bindHost()) ? cannotListen(config, e) : foreignAddress(config, e);
    }
  }

  /** Whether the address is local, tested by binding an ephemeral port. */
  private static boolean isHere(String host) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), 0));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static StoreStartException foreignAddress(StoreConfig config, Throwable cause) {
    if (config.bindHost().contains(":") && Boolean.getBoolean("java.net.preferIPv4Stack")) {
      return new StoreStartException(
          "node %s cannot listen on the IPv6 address %s because java.net.preferIPv4Stack is set: unset it, or use IPv4"
              .formatted(config.nodeId(), config.bindHost()),
          cause);
    }
    return new StoreStartException(
        "node %s cannot listen on %s, which is not an address of this machine (%s): correct the member's host, or set bind-host to a local address"
            .formatted(config.nodeId(), config.bindHost(), cause.getMessage()),
        cause);
  }

  private static StoreStartException cannotListen(StoreConfig config, Throwable cause) {
    return new StoreStartException(
        "node %s cannot listen on %s port %s (%s): stop the process using the port, or configure another address"
            .formatted(config.nodeId(), config.bindHost(), config.bindPort(), cause.getMessage()),
        cause);
  }

  /** Returns the exception to throw for any failure of a start, errors included. */
  public static StoreStartException explain(StoreConfig config, Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      // A step that was interrupted may have blamed the file that it was using.
      if (each instanceof StoreStartException explained && !FailureKind.isInterrupt(each)) {
        return explained;
      } else if (each instanceof BindException) {
        return cannotListen(config, each);
      } else if (each instanceof NativeIoException io && io.expectedErr() == -EADDRINUSE) {
        // Netty's epoll transport throws no BindException.
        return cannotListen(config, new BindException(io.getMessage()).initCause(io));
      }
    }
    Path root = Layout.root(config);
    Throwable cause = Throwables.getRootCause(failure);
    String problem =
        switch (FailureKind.of(failure, root)) {
          case INTERRUPTED ->
              "did not start because its thread was interrupted: start it again on a thread that is not interrupted";
          case NO_FILE_DESCRIPTORS ->
              "cannot start (%s): %s".formatted(cause, FileDescriptors.EXHAUSTED);
          case DISK_FULL -> fullDisk(config);
          case NO_SPACE_REPORTED ->
              "cannot start (%s): %s".formatted(cause.getMessage(), noSpaceReported(root));
          case LINKAGE -> "cannot start (%s): %s".formatted(cause, CHECK_DEPENDENCIES);
          case CORRUPT_TABLE ->
              "cannot use its table (%s): %s".formatted(cause.getMessage(), TableRemedy.of(root));
          case CORRUPT_LOG ->
              "cannot read its Raft state in %s (%s): %s"
                  .formatted(root, cause.getMessage(), Remedies.lostState(root));
          case OTHER_IO, UNKNOWN ->
              inconsistentLog(cause, root).orElseGet(() -> other(cause, root));
        };
    return new StoreStartException("node " + config.nodeId() + " " + problem, failure);
  }

  /** Ratis rejects such a log with a failed assertion, which names no cause. */
  private static Optional<String> inconsistentLog(Throwable cause, Path root) {
    if (!(cause instanceof IllegalStateException || cause instanceof IllegalArgumentException)) {
      return Optional.empty();
    }
    try {
      Optional<Path> group = IdentityFile.summary(root).group();
      if (group.isEmpty()) {
        return Optional.empty();
      }
      Optional<String> found = LogSegment.discontinuity(group.get());
      if (found.isEmpty() && new ConfigurationFile(group.get()).contradictsLog()) {
        return Optional.of(
            "cannot read its Raft state in %s (raft-meta.conf differs from the log): %s"
                .formatted(root, Remedies.lostState(root)));
      }
      return found.map(segments ->
          "has stale or missing log segments in %s (%s): if this is a new copy on which every start has failed, copy the stopped original again with rsync -a --delete --checksum; otherwise %s"
              .formatted(root, segments, Remedies.lostState(root)));
    } catch (IOException | UncheckedIOException | StoreStartException _) {
      return Optional.empty();
    }
  }

  private static String other(Throwable cause, Path root) {
    return "cannot start with data directory %s: %s".formatted(root, cause)
        + WrongOwner.remedyIn(root).or(() -> accessRemedy(cause)).map(how -> ": " + how).orElse("");
  }

  /** Returns the remedy for a file that could not be opened or created; empty for other causes. */
  static Optional<String> accessRemedy(Throwable cause) {
    // EROFS, ENOSPC and EDQUOT have no exception types of their own.
    return cause.getClass() == FileSystemException.class || cause instanceof FileNotFoundException
        ? Optional.of(Remedies.CHECK_VOLUME)
        : WrongOwner.remedy(cause);
  }

  static String noSpaceReported(Path root) {
    return "the disk of %s reported no space, although %s MiB are free now; check its free inodes (df -i), any quota and its peak usage, and start this node again"
        .formatted(root, root.toFile().getUsableSpace() >> 20);
  }

  private static String fullDisk(StoreConfig config) {
    return "cannot start because the disk of %s is full: free some space and start it again"
        .formatted(config.folder());
  }

  /** Rejects a JVM without MD5, from which cluster ids and Ratis' checksums are derived. */
  public static void requireMd5() {
    try {
      var _ = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new StoreStartException(
          "this JVM lacks the algorithm MD5, which a member needs for ids and checksums: enable a security provider that has it, or use a remote client (RemoteLeases), which needs no MD5",
          e);
    }
  }

  /** Rejects a start with less free space than Ratis requires. */
  public static void requireRoom(StoreConfig config) {
    if (FailureKind.isFull(Layout.root(config))) {
      throw new StoreStartException("node " + config.nodeId() + " " + fullDisk(config), null);
    }
  }

  /**
   * Rejects a start with too few free file descriptors. Checks early, because a class that fails to
   * initialize stays unusable until the JVM exits.
   */
  public static void requireFileDescriptors(StoreConfig config) {
    if (FileDescriptors.areExhausted()) {
      throw new StoreStartException(
          "node %s cannot start: %s".formatted(config.nodeId(), FileDescriptors.EXHAUSTED), null);
    }
  }
}
