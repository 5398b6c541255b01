package io.leasehold.harness.drill;

import io.leasehold.raft.RaftLeases;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.member.StoreNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a member as a process crash would, without ending the JVM. It uses reflection so that the
 * library needs no API for crashing.
 *
 * <p>A crash loses no unsynced writes, and cannot interrupt the call that starts, closes, restores
 * or recovers a member. If the member's term or applied index advances during the crash, the copied
 * files could roll it back, so it keeps its cleanly closed files instead.
 */
final class Crash {

  private static final Logger LOG = LoggerFactory.getLogger(Crash.class);

  private Crash() {}

  /**
   * Disconnects the member, reads its files while they are still open, closes it, and puts those
   * files back. Peers see no leadership transfer, release or session close.
   */
  static void of(RaftLeases member, Path directory) {
    try {
      StoreNode store = (StoreNode) field(member, "store");
      Object replica = field(store, "replica");
      RaftServer server = (RaftServer) field(replica, "server");
      Method stop =
          replica.getClass().getDeclaredMethod("stopAborted", String.class, Throwable.class);
      stop.setAccessible(true);
      Throwable cause = new IllegalStateException("crashed by the drill");
      cause.setStackTrace(new StackTraceElement[0]);

      store.abort(cause); // rejects requests immediately, but stops the server only later
      server.getServerRpc().close();
      StoreStatus before = member.status();
      DirectoryImage image = DirectoryImage.of(directory);
      stop.invoke(replica, cause.getMessage(), cause);
      member.close();
      StoreStatus after = member.status();
      if (after.term() <= before.term() && after.appliedIndex() <= before.appliedIndex()) {
        image.restore();
      } else {
        // Restoring the earlier files might roll back a vote or an acknowledged entry, which no
        // crash does.
        LOG.info("{} advanced during its crash, and keeps its closed files", after.node());
      }
    } catch (ReflectiveOperationException | IOException e) {
      throw new CheckFailedException("the drill cannot crash a member: " + e);
    } finally {
      member.close();
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
