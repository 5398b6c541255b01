package io.leasehold.store.member.storage.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The recently used rows of one type. A row's slot is both its cache entry and its pending write,
 * and also records that the row is absent. Not thread-safe.
 */
final class Slots<K, V> {

  private final Function<K, Optional<V>> reader;
  private final ToIntFunction<V> extraWeight;
  private final Map<K, Slot> slots = new HashMap<>();
  private final List<Slot> changed = new ArrayList<>();
  private int weight;

  /**
   * @param reader reads a row that has no slot
   * @param extraWeight returns how much larger than a typical row a value is, in such rows
   */
  Slots(Function<K, Optional<V>> reader, ToIntFunction<V> extraWeight) {
    this.reader = reader;
    this.extraWeight = extraWeight;
  }

  private final class Slot {
    final K key;
    Optional<V> value;

    /** The row in the database, if it has been read or written. */
    @Nullable V stored;

    /** False if the row was replaced without a read, so that the database may have any value. */
    boolean storedKnown;

    boolean isChanged;
    int largestWeight;

    Slot(K key, Optional<V> value, boolean storedKnown) {
      this.key = key;
      this.value = value;
      this.stored = value.orElse(null);
      this.storedKnown = storedKnown;
    }
  }

  /** Writes one changed row. */
  interface Writer<K, V> {

    /**
     * Replaces a row.
     *
     * @param stored null if the row is absent, or was never read
     * @param value null for a deletion
     */
    void write(K key, @Nullable V stored, @Nullable V value) throws RocksDBException;
  }

  /** Returns the approximate size of all slots, in typical rows. */
  int weight() {
    return weight;
  }

  Optional<V> get(K key) {
    return loaded(key).value;
  }

  int changedCount() {
    return changed.size();
  }

  /** Returns the rows that have not been written yet; a deleted one is empty. */
  Map<K, Optional<V>> changes() {
    Map<K, Optional<V>> rows = new HashMap<>();
    changed.forEach(slot -> rows.put(slot.key, slot.value));
    return rows;
  }

  /** Changes a row, which is read first unless it has a slot. */
  void update(K key, Optional<V> value) {
    change(loaded(key), value);
  }

  /** Changes a row without reading it. */
  void overwrite(K key, Optional<V> value) {
    Slot slot = slots.get(key);
    change(slot == null ? add(new Slot(key, Optional.empty(), false)) : slot, value);
  }

  private Slot loaded(K key) {
    Slot slot = slots.get(key);
    return slot == null ? add(new Slot(key, reader.apply(key), true)) : slot;
  }

  private Slot add(Slot slot) {
    slots.put(slot.key, slot);
    weigh(slot);
    return slot;
  }

  private void change(Slot slot, Optional<V> value) {
    slot.value = value;
    weigh(slot);
    if (!slot.isChanged) {
      slot.isChanged = true;
      changed.add(slot);
    }
  }

  /**
   * Counts a slot at its largest weight so far, because it may still reference an earlier, larger
   * value as the stored row.
   */
  private void weigh(Slot slot) {
    int current = weightOf(slot);
    if (current > slot.largestWeight) {
      weight += current - slot.largestWeight;
      slot.largestWeight = current;
    }
  }

  private int weightOf(Slot slot) {
    return 1 + (slot.value.isPresent() ? extraWeight.applyAsInt(slot.value.get()) : 0);
  }

  /**
   * Passes the changed rows to a writer, except those that were absent and are absent again.
   *
   * @return the weight of the written rows
   */
  int writeOut(Writer<K, V> writer) throws RocksDBException {
    int written = 0;
    for (Slot slot : changed) {
      V value = slot.value.orElse(null);
      if (value != null || slot.stored != null || !slot.storedKnown) {
        writer.write(slot.key, slot.stored, value);
        written += weightOf(slot);
      }
      slot.stored = value;
      slot.storedKnown = true;
      slot.isChanged = false;
    }
    changed.clear();
    return written;
  }

  /** Drops all slots. Their changes must have been written. */
  void clear() {
    if (!changed.isEmpty()) {
      throw new IllegalStateException(changed.size() + " rows have not been written");
    }
    slots.clear();
    weight = 0;
  }
}
