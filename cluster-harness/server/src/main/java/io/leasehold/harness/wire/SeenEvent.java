package io.leasehold.harness.wire;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;

/**
 * An event, and when its reader saw it.
 *
 * @param time ISO 8601, in UTC, by the reader's clock
 * @param event its fields come next
 */
public record SeenEvent(String time, @JsonUnwrapped EventView event) {

  /** An event that is seen at a moment. */
  public static SeenEvent at(Instant time, EventView event) {
    return new SeenEvent(time.toString(), event);
  }
}
