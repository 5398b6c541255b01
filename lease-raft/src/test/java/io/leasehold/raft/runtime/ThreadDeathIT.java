package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.TimeoutTimer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Ends one essential thread per node. The node receives no exception, so it has to detect the
 * thread's death itself.
 */
@Execution(ExecutionMode.CONCURRENT)
final class ThreadDeathIT {

  @Test
  void nodeThatLosesAnEssentialThreadNeedsARestart(@TempDir Path root) throws Exception {
    Scenario.runInChild(Deaths.class, root);
  }

  static final class Deaths implements Scenario {

    @Override
    public void run(Path root) throws Exception {
      RaftLeases bystander = Nodes.cluster(root, "bystander").getFirst();
      RaftLeases log = Nodes.cluster(root, "log").getFirst();
      RaftLeases cache = Nodes.cluster(root, "cache").getFirst();
      RaftLeases apply = Nodes.cluster(root, "apply").getFirst();
      RaftLeases leader = Nodes.cluster(root, "leader").getFirst();
      List<RaftLeases> three = Nodes.cluster(root, "n1", "n2", "n3");

      interrupt("log@.*-SegmentedRaftLogWorker");
      interrupt("cache@.*-cacheEviction.*");
      interrupt("apply@.*-StateMachineUpdater");
      interrupt("leader@.*-LeaderStateImpl");
      interrupt("leasehold-(log|bystander)(-supervisor)?|lease-timer-bystander");
      awaitRestartNeeded(log, "SegmentedRaftLogWorker has ended");
      awaitRestartNeeded(cache, "cacheEviction has ended");
      awaitRestartNeeded(apply, "Raft server has stopped");
      awaitRestartNeeded(leader, "role LEADER has ended");

      cancelRatisTimers();
      Nodes.await("the leader of the three needs a restart")
          .until(() ->
              three.stream()
                  .flatMap(node -> node.status().failure().stream())
                  .anyMatch(why -> why.contains("Timer")));

      Nodes.awaitServing(bystander);
      endEventLoop();
      awaitRestartNeeded(bystander, "event loop has ended");

      Nodes.close(
          Stream.concat(three.stream(), Stream.of(bystander, log, cache, apply, leader)).toList());
    }

    private static void interrupt(String names) {
      List<Thread> threads =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().matches(names))
              .toList();
      assertThat(threads).as(names).isNotEmpty();
      threads.forEach(Thread::interrupt);
    }

    private static void awaitRestartNeeded(RaftLeases node, String reason) {
      NodeHealth health =
          Nodes.await(reason).until(() -> Nodes.health(node), NodeHealth::needsRestart);
      assertThat(health.reason()).contains(reason);
    }

    /** Simulates the death of Ratis' timer threads: cancelling leaves a timer in the same state. */
    private static void cancelRatisTimers() throws ReflectiveOperationException {
      Field timers = TimeoutTimer.class.getDeclaredField("timers");
      timers.setAccessible(true);
      for (Object supplier : (List<?>) timers.get(TimeoutTimer.getInstance())) {
        Object timer = ((Supplier<?>) supplier).get();
        timer.getClass().getMethod("cancel").invoke(timer);
      }
    }

    private static void endEventLoop() throws ReflectiveOperationException {
      Field workers =
          Class.forName("org.apache.ratis.thirdparty.io.grpc.netty.Utils")
              .getDeclaredField("DEFAULT_WORKER_EVENT_LOOP_GROUP");
      workers.setAccessible(true);
      Object group = SharedResourceHolder.get((SharedResourceHolder.Resource<?>) workers.get(null));
      var _ = ((EventLoopGroup) group).next().shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
