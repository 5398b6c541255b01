package io.leasehold.group;

import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.PartitionTask;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Stands in for a service that spreads its own jobs with partitions, beside a group. */
record TenantJobs(Tenants tenants, Function<String, Singleton> newJob, Duration poll)
    implements PartitionTask {

  record Tenant(String name, boolean cancelled) {}

  interface Tenants {
    List<Tenant> all();

    void delete(String name);
  }

  @Override
  public void run(PartitionContext context) throws Exception {
    Map<String, Singleton> jobs = new HashMap<>();
    try {
      while (context.checkAlive()) {
        for (Tenant tenant : tenants.all()) {
          if (Partitions.partitionOf(tenant.name(), context.count()) == context.partition()) {
            update(tenant, jobs);
          }
        }
        if (!jobs.isEmpty() && jobs.values().stream().allMatch(TenantJobs::failsHere)) {
          throw new IllegalStateException("All jobs of " + context.leaseName() + " are failing");
        }
        context.sleep(poll);
      }
    } finally {
      jobs.values().forEach(Singleton::shutdown); // so that their graces run concurrently
      jobs.values().forEach(Singleton::close); // keeps their records for the next owner
    }
  }

  private void update(Tenant tenant, Map<String, Singleton> jobs) throws Exception {
    Singleton job = jobs.computeIfAbsent(tenant.name(), newJob);
    if (!tenant.cancelled()) {
      job.start(); // no effect if it is started
    } else if (job.retire().toCompletableFuture().get()) {
      jobs.remove(tenant.name());
      tenants.delete(tenant.name());
    }
  }

  /** A job that arrives as failing first gets an attempt on this instance. */
  private static boolean failsHere(Singleton job) {
    return job.statistics().failing() && job.statistics().taskFailures() > 0;
  }
}
