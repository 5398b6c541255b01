package io.leasehold.server.node;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.server.http.HttpStartException;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs a node as this process' only task, from startup to graceful shutdown. */
public final class NodeMain {

  private static final QueuedLogger LOG = QueuedLogger.of(NodeMain.class);
  private static final int START_TIMEOUT_SECONDS = 15;
  private static final long POLL_MILLIS = 100;

  private NodeMain() {}

  /**
   * Runs a node. Returns only if it cannot start.
   *
   * @param settings may throw {@link IllegalArgumentException}
   * @param exitOnFailure whether the process exits with code 1 when its member needs a restart
   * @return the exit code: 2 if a setting is invalid, otherwise 1
   */
  public static int run(
      ProcessSettings process,
      Supplier<NodeSettings> settings,
      boolean exitOnFailure,
      PrintWriter out,
      PrintWriter err) {
    String id = process.id();
    if (!startLogging(process)) {
      String message =
          "Node %s cannot start: %s is in use by another process; stop that process, or choose another --dir"
              .formatted(id, process.directory());
      err.println(Journal.ofStderr().error(message));
      err.flush();
      return 1;
    }
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
        LOG.error("uncaught exception in thread {}", thread.getName(), failure));

    CompletableFuture<ServerNode> started = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(started), "node-shutdown"));
    if (process.endWithStdin()) {
      exitWhenStdinCloses();
    }
    ServerNode node;
    try {
      node = ServerNode.start(settings.get());
    } catch (RuntimeException e) {
      if (!process.logToStderr() || !isExpected(e)) {
        LOG.error("node {} cannot start", id, e);
      }
      started.completeExceptionally(e);
      LogQueue.SHARED.flush();
      err.println(Journal.ofStderr().error(startFailure(id, e)));
      err.flush();
      return e instanceof IllegalArgumentException ? 2 : 1;
    }
    started.complete(node);
    out.println(id + " ready: " + node.url() + ", " + node.backend().cluster());
    Optional<String> waitsFor = node.backend().waitsFor();
    waitsFor.ifPresent(reason -> out.println(id + " waits: " + reason));
    out.flush();
    LOG.info("node {} is ready at {}", id, node.http());
    ReadyFile.createIfRequested(node.backend());
    try {
      if (waitsFor.isPresent()) {
        String leader = awaitServing(node, exitOnFailure);
        out.println(id + " serves: " + leader + " is the leader");
        out.flush();
      }
      CountDownLatch never = new CountDownLatch(1);
      while (exitOnFailure && !never.await(1, TimeUnit.SECONDS)) {
        exitIfFailed(node);
      }
      never.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  /** Returns false if another process logs to the same file. */
  private static boolean startLogging(ProcessSettings process) {
    if (process.logToStderr()) {
      NodeLog.toStderr(process.logLevel());
      return true;
    }
    try {
      if (!DirectoryLock.tryLock(process.directory())) {
        return false;
      }
      NodeLog.toFile(process.directory().resolve(NodeLog.FILE), process.logLevel());
    } catch (IOException _) {
      // Continue without a log. Starting the store will report what is wrong with the directory.
      NodeLog.silent();
    }
    return true;
  }

  /** Waits until the node serves, and returns the leader's id. */
  private static String awaitServing(ServerNode node, boolean exitOnFailure)
      throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    while (true) {
      Optional<String> leader = node.backend().leaderIfServing();
      if (leader.isPresent()) {
        return leader.get();
      }
      if (exitOnFailure) {
        exitIfFailed(node);
      }
      var _ = never.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Skips the shutdown hook, which needs a thread and exits with 0. The member has stopped. */
  private static void exitIfFailed(ServerNode node) {
    Optional<String> failure = node.backend().restartReason();
    if (failure.isPresent()) {
      try {
        LOG.error("exiting, because the member needs a restart: {}", failure.get());
        LogQueue.SHARED.flush();
      } finally {
        Runtime.getRuntime().halt(1);
      }
    }
  }

  /**
   * The shutdown hook. Waits for a start in progress, closes the node, and exits with code 0,
   * because a requested shutdown is not a failure.
   */
  private static void shutDown(CompletableFuture<ServerNode> started) {
    if (started.isCompletedExceptionally()) {
      return; // The node never started; keep the caller's exit code.
    }
    try {
      ServerNode node = started.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      LOG.info("shutdown requested");
      node.close();
      LOG.info("shut down gracefully");
    } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
      LOG.warn("graceful shutdown failed", e);
    }
    LogQueue.SHARED.flush();
    Runtime.getRuntime().halt(0);
  }

  private static void exitWhenStdinCloses() {
    Thread.ofPlatform()
        .name("node-stdin")
        .daemon()
        .start(() -> {
          try {
            System.in.transferTo(OutputStream.nullOutputStream());
          } catch (IOException e) {
            LOG.debug("cannot read stdin", e);
          }
          LOG.info("the parent process has exited");
          System.exit(0);
        });
  }

  /** Whether the exception's message already gives the cause and the remedy. */
  private static boolean isExpected(RuntimeException e) {
    return e instanceof StoreStartException
        || e instanceof HttpStartException
        || e instanceof IllegalArgumentException;
  }

  private static String startFailure(String id, RuntimeException e) {
    String reason =
        isExpected(e)
            ? String.valueOf(e.getMessage())
            : "unexpected " + e.getClass().getSimpleName() + ": " + e.getMessage();
    return reason.startsWith("node " + id)
        ? "N" + reason.substring(1)
        : "Node " + id + " cannot start: " + reason;
  }
}
