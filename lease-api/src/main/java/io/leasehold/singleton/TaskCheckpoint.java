package io.leasehold.singleton;

import io.leasehold.Checkpoint;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.text.Quoted;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The checkpoint of a task without ticks, which must not take a job's record for its position. */
record TaskCheckpoint(Checkpoint stored) implements Checkpoint {

  @Override
  public CompletionStage<Optional<SavedCheckpoint>> readAsync() {
    return stored.readAsync().thenApply(saved -> saved.map(TaskCheckpoint::checked));
  }

  private static SavedCheckpoint checked(SavedCheckpoint saved) {
    if (saved.text().startsWith(JobRecord.TAG)) {
      throw new IllegalStateException(
          "The checkpoint of %s is a job's record, and not this task's position; give the task another name, or stop it and the job, and use leasehold jobs remove"
              .formatted(Quoted.text(saved.name())));
    }
    return saved;
  }

  @Override
  public CompletionStage<Void> saveAsync(String text) {
    return stored.saveAsync(text);
  }

  @Override
  public CompletionStage<Void> deleteAsync() {
    return stored.deleteAsync();
  }
}
