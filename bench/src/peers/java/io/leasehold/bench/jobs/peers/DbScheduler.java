package io.leasehold.bench.jobs.peers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedule;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.bench.jobs.JobStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** db-scheduler on one PostgreSQL, with its polling strategy for high throughput. */
public final class DbScheduler implements JobStore {

  private static final int THREADS = 20;

  /** The index for priorities is left out, because they are not enabled. */
  private static final String SCHEMA =
      """
      create table scheduled_tasks (
        task_name text, task_instance text, task_data bytea, priority smallint,
        execution_time timestamptz not null, version bigint not null,
        picked boolean not null, picked_by text, last_heartbeat timestamptz,
        last_success timestamptz, last_failure timestamptz, consecutive_failures int,
        primary key (task_name, task_instance));
      create index on scheduled_tasks (execution_time);
      create index on scheduled_tasks (last_heartbeat);
      """;

  @Override
  public String label() {
    return "db-scheduler";
  }

  @Override
  public Backend prepare(Path directory) throws IOException {
    return Postgres.start(directory, SCHEMA);
  }

  @Override
  public Jobs connect(String url, String id, Path directory) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    // The poller and the housekeeper need a connection too.
    pool.setMaximumPoolSize(THREADS + 2);
    return (names, period, task) ->
        Scheduler.create(pool)
            .startTasks(names.stream().map(name -> job(name, period, task)).toList())
            .schedulerName(new SchedulerName.Fixed(id))
            .threads(THREADS)
            .pollUsingLockAndFetch(4, 20)
            .pollingInterval(Duration.ofMillis(100))
            .build()
            .start();
  }

  private static RecurringTask<Void> job(String name, Duration period, Task task) {
    return Tasks.recurring(name, new Every(period.toMillis()))
        .execute((_, context) -> {
          try {
            task.run(name, context.getExecution().executionTime, 0);
          } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private record Every(long millis) implements Schedule {

    @Override
    public Instant getNextExecutionTime(ExecutionComplete previous) {
      return Instant.ofEpochMilli((previous.getTimeDone().toEpochMilli() / millis + 1) * millis);
    }

    @Override
    public boolean isDeterministic() {
      return true;
    }
  }
}
