package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;

/**
 * An event with the time at which it was received.
 *
 * @param time ISO 8601 in UTC, by the reader's clock
 */
public record SeenEvent(String time, @JsonUnwrapped EventView event) {

  /** Timestamps an event. */
  public static SeenEvent at(Instant time, EventView event) {
    return new SeenEvent(time.toString(), event);
  }
}
