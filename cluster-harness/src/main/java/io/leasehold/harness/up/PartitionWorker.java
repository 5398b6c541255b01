package io.leasehold.harness.up;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import io.leasehold.server.node.NodeExtension;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link Partitions} worker in each node that {@code up} starts. Other nodes run none. */
public final class PartitionWorker implements NodeExtension {

  static final String NAME = "orders";
  static final int COUNT = 24;

  private static final String ENABLED = "leasehold.up.worker";

  /** Makes a node run the worker. */
  static final String JVM_OPTION = "-D" + ENABLED + "=true";

  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final String ID = "n[0-9]#[0-9a-f]{12}";
  private static final Pattern OWNER = Pattern.compile(ID);
  private static final Pattern LEASE =
      Pattern.compile(NAME + "/(partitions/[0-9]+|(workers|failing|present)/" + ID + ")");

  /** Called by the service loader. */
  public PartitionWorker() {}

  @Override
  public void start(String nodeId, LeaseProvider leases) {
    if (Boolean.getBoolean(ENABLED)) {
      Partitions _ =
          Partitions.builder(leases, LeaseSettings.of(NAME, nodeId, TTL), COUNT)
              .retryInterval(RETRY_INTERVAL)
              .startAsync(PartitionWorker::idleUntilCancelled);
    }
  }

  private static CompletionStage<?> idleUntilCancelled(PartitionContext context) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    context.onCancel(() -> stopped.complete(null));
    return stopped;
  }

  static String leaseOf(int partition) {
    return NAME + "/partitions/" + partition;
  }

  /** Whether a worker holds this lease. A user can acquire one of the same name. */
  static boolean holds(LeaseRow lease) {
    HolderView holder = lease.holder();
    return holder != null && isWorker(lease.name(), holder.owner());
  }

  /** Whether the event is about a lease that a worker holds or held. */
  static boolean isSubjectOf(EventView event) {
    return isWorker(event.name(), event.owner());
  }

  private static boolean isWorker(@Nullable String lease, @Nullable String owner) {
    return lease != null
        && owner != null
        && LEASE.matcher(lease).matches()
        && OWNER.matcher(owner).matches();
  }

  /** Whether this lease registers a worker, as opposed to guarding a partition. */
  static boolean isRegistration(@Nullable String lease) {
    return lease != null && lease.startsWith(NAME + "/workers/");
  }
}
