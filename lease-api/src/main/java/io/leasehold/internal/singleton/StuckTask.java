package io.leasehold.internal.singleton;

/** The advice that singletons, jobs and partitions log for a task that ignores its cancellation. */
public final class StuckTask {

  /** Must agree with docs/troubleshooting.md and the alerts. */
  public static final String REMEDY =
      "take a thread dump. End an idle wait in onCancel. Give a call that writes or takes work a"
          + " timeout instead, because an abandoned call can still take effect. Restarting this"
          + " process frees the lease, but also abandons the call";

  private StuckTask() {}

  /** Describes a task that is still running at the end of its grace. */
  public static String afterGrace(String why, boolean interrupted) {
    return "did not stop in time" + (interrupted ? ", and is interrupted: " : ": ") + why;
  }
}
