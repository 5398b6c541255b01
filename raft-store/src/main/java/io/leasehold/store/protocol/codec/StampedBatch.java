package io.leasehold.store.protocol.codec;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Entry;
import java.util.List;

/** The contents of a log entry. */
public record StampedBatch(Stamp stamp, List<Batch> batches) {

  public StampedBatch {
    requireNonNull(stamp, "stamp");
    batches = List.copyOf(batches);
  }

  public Entry entryAt(long term, long index) {
    return new Entry(index, term, stamp.nanos(), stamp.term(), stamp.tokenFloor());
  }
}
