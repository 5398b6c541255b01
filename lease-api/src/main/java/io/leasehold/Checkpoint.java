package io.leasehold;

import io.leasehold.internal.blocking.Stages;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One grant's access to the checkpoint of its lease: a text of up to {@value
 * LeaseLimits#CHECKPOINT_BYTES_MAX} bytes that the store keeps under the lease's name. It outlives
 * the grant and never expires. Only the current grant can change it, so a new holder reads every
 * save that was acknowledged to a predecessor, and no former holder overwrites it. Thread-safe.
 *
 * <p>Work that writes to a database should keep its position in that transaction instead, because a
 * crash between a write and the save repeats the write.
 *
 * <p>Saves and deletions take effect in the order of their calls. They fail without effect with:
 *
 * <ul>
 *   <li>{@link LeaseNotHeldException} once the grant has ended;
 *   <li>{@link UpgradePendingException}, as reads do, until all members support checkpoints;
 *   <li>{@link InvalidLeaseArgumentException} if the text is null, malformed or too long;
 *   <li>{@link LeaseDeniedException} if the client lacks the right to the lease's name;
 *   <li>another {@link LeaseUnavailableException} if the store is full or cannot be reached.
 * </ul>
 *
 * <p>After a {@link LeaseIndeterminateException}, the change may have taken effect, or may still do
 * so. It cannot take effect after a later change, or after the next grant.
 *
 * <p>The blocking methods wait for a bounded time, as their stages do. An interrupt is preserved
 * and does not shorten the wait, so a cancelled task can save its last position.
 */
public interface Checkpoint {

  /** Returns the stored checkpoint, or empty if there is none. The read is linearizable. */
  default Optional<SavedCheckpoint> read() {
    return Stages.join(readAsync());
  }

  /**
   * Stores a text, and returns once a majority has it on disk.
   *
   * @param text any well-formed Unicode, which may be empty
   * @throws InvalidLeaseArgumentException if the text is null or too long
   */
  default void save(String text) {
    Stages.join(saveAsync(text));
  }

  /** Deletes the checkpoint, if there is one. */
  default void delete() {
    Stages.join(deleteAsync());
  }

  /** Like {@link #read}, without blocking. */
  CompletionStage<Optional<SavedCheckpoint>> readAsync();

  /** Like {@link #save}, without blocking. An invalid text is rejected immediately. */
  CompletionStage<Void> saveAsync(String text);

  /** Like {@link #delete}, without blocking. */
  CompletionStage<Void> deleteAsync();
}
