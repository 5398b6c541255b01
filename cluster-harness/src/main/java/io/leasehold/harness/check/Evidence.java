package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.CheckpointCall;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryEvent.Task;

/**
 * One of the operations that show a violation.
 *
 * @param role its role in the violation, such as {@code older hold}
 * @param text a human-readable description
 * @param from the start time
 * @param to the end time, or {@link Call#NEVER}
 */
public record Evidence(String role, String node, String text, long from, long to) {

  static Evidence of(String role, Call call) {
    return new Evidence(
        role, call.handle().node(), call.toString(), call.invokedAt(), call.returnedAt());
  }

  static Evidence first(String role, Sample sample) {
    return of(role, sample, sample.before(), sample.after());
  }

  static Evidence last(String role, Sample sample) {
    return of(role, sample, sample.lastBefore(), sample.lastAfter());
  }

  static Evidence of(String role, Lost lost) {
    String text =
        "%s onLost(token %s, %s) at %s"
            .formatted(lost.handle(), lost.token(), lost.reason(), CallText.seconds(lost.at()));
    return new Evidence(role, lost.handle().node(), text, lost.from(), lost.at());
  }

  static Evidence of(String role, Read read) {
    String text =
        "%s find() = %s %s"
            .formatted(
                read.handle(),
                read.token() == 0 ? "free" : "token " + read.token(),
                CallText.span(read.before(), read.at()));
    return new Evidence(role, read.handle().node(), text, read.before(), read.at());
  }

  static Evidence of(CheckpointCall call) {
    String text =
        "%s %s %s"
            .formatted(
                call.handle(), CallText.checkpoint(call), CallText.span(call.before(), call.at()));
    return new Evidence("checkpoint", call.handle().node(), text, call.before(), call.at());
  }

  static Evidence of(String role, Task task) {
    String text =
        "%s task %s, token %s: %s %s"
            .formatted(
                task.handle(),
                task.task(),
                task.token(),
                done(task.moment()),
                CallText.span(task.from(), task.at()));
    return new Evidence(role, task.handle().node(), text, task.from(), task.at());
  }

  private static String done(Task.Moment moment) {
    return switch (moment) {
      case START -> "begins";
      case ALIVE -> "checkAlive() = true";
      case NOT_ALIVE -> "checkAlive() = false";
      case CANCEL -> "is cancelled";
      case END -> "ends";
    };
  }

  /** Returns evidence of a hold: its grant, or else its first alive sample or its loss. */
  static Evidence grantOf(String role, Hold hold) {
    if (hold.acquire() != null) {
      return of(role, hold.acquire());
    }
    if (hold.firstTrue() != null) {
      return first(role, hold.firstTrue());
    }
    return hold.losses().isEmpty()
        ? new Evidence(role, hold.handle().node(), "token " + hold.token(), 0, 0)
        : of(role, hold.losses().getFirst());
  }

  private static Evidence of(String role, Sample sample, long from, long to) {
    String text =
        "%s checkAlive() = %s%s %s"
            .formatted(
                sample.handle(),
                sample.alive(),
                sample.token() == 0 ? "" : " with token " + sample.token(),
                CallText.span(from, to));
    return new Evidence(role, sample.handle().node(), text, from, to);
  }
}
