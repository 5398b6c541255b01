package io.leasehold.internal.queue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a different free slot for each of the first tickets, so that they proceed together
 * without competing. A ticket whose slot goes to another caller keeps its place and gets the next
 * free slot.
 */
public final class SlotTurns implements Turns {

  private static final Pattern REQUEST = Pattern.compile("[0-9a-f]{3,}");
  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,2}");

  /**
   * The tickets between a waiter and its blockers. While they are served, the waiter has time to
   * reopen its watch of the queue.
   */
  private static final int LEAD = 2;

  private final String slotPrefix;
  private final NavigableMap<Long, Ticket> waiting = new TreeMap<>();
  private final Map<String, Ticket> byOwner = new HashMap<>();
  private final NavigableMap<Ticket, Integer> slotByTicket =
      new TreeMap<>(Comparator.comparingLong(Ticket::number));
  private final Map<Integer, Ticket> ticketBySlot = new HashMap<>();
  private final BitSet heldOrReserved = new BitSet();

  SlotTurns(String slotPrefix) {
    this.slotPrefix = slotPrefix;
  }

  /**
   * Encodes a caller's highest slot as two hexadecimal digits for its ticket's name, since callers
   * may use different permit counts.
   */
  public static String request(int permits) {
    return HexFormat.of().toHexDigits(permits - 1L, 2);
  }

  @Override
  public void add(Ticket ticket) {
    if (isRequest(ticket)) {
      waiting.put(ticket.number(), ticket);
      byOwner.put(ticket.owner(), ticket);
    }
  }

  @Override
  public void remove(Ticket ticket) {
    waiting.remove(ticket.number());
    byOwner.remove(ticket.owner(), ticket);
    Integer slot = slotByTicket.remove(ticket);
    if (slot != null) {
      ticketBySlot.remove(slot);
      heldOrReserved.clear(slot);
    }
  }

  @Override
  public void holderChanged(String name, @Nullable String owner) {
    int slot = name.startsWith(slotPrefix) ? parse(name.substring(slotPrefix.length())) : NONE;
    if (slot == NONE) {
      return;
    }
    if (owner == null) {
      heldOrReserved.set(slot, ticketBySlot.containsKey(slot));
      return;
    }
    Ticket served = byOwner.get(owner);
    if (served != null) {
      // The ticket's owner now has a permit, and is about to release the ticket.
      remove(served);
    }
    Ticket displaced = ticketBySlot.get(slot);
    if (displaced != null) {
      remove(displaced);
      add(displaced);
    }
    heldOrReserved.set(slot);
  }

  @Override
  public List<Ticket> advance(long knownUpTo) {
    List<Ticket> admitted = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.firstKey() <= knownUpTo) {
      Ticket first = waiting.firstEntry().getValue();
      int slot = freeSlotFor(first);
      if (slot == NONE) {
        break;
      }
      waiting.remove(first.number());
      slotByTicket.put(first, slot);
      ticketBySlot.put(slot, first);
      heldOrReserved.set(slot);
      admitted.add(first);
    }
    return admitted;
  }

  /**
   * Chooses a slot for a ticket. The search starts at the ticket's number modulo the permit count,
   * so that providers mostly choose the same slot even if they have seen different events.
   */
  private int freeSlotFor(Ticket ticket) {
    int permits = permitsOf(ticket);
    int next = heldOrReserved.nextClearBit(Math.floorMod(ticket.number(), permits));
    int slot = next < permits ? next : heldOrReserved.nextClearBit(0);
    return slot < permits ? slot : takeLatestReservation(ticket, permits);
  }

  /**
   * Frees a slot for a ticket that lost its own to another caller, by cancelling the reservation of
   * the newest ticket behind it. Otherwise two providers could each reserve the last free slot for
   * the other's waiter.
   */
  private int takeLatestReservation(Ticket ticket, int permits) {
    for (var later : slotByTicket.tailMap(ticket, false).descendingMap().entrySet()) {
      Ticket yielding = later.getKey();
      int slot = later.getValue();
      if (slot < permits) {
        remove(yielding);
        add(yielding);
        return slot;
      }
    }
    return NONE;
  }

  @Override
  public int turnOf(Ticket ticket) {
    return slotByTicket.getOrDefault(ticket, NONE);
  }

  /**
   * Needs one ticket per permit, because each takes or reserves at most one slot. With fewer, the
   * waiter would miss a free permit if their owners died. A ticket with a greater permit count does
   * not qualify, since it may get a slot that the waiter cannot use.
   */
  @Override
  public Blockers blockers(Ticket ticket, Collection<Ticket> ahead) {
    int permits = permitsOf(ticket);
    List<Ticket> blockers =
        ahead.stream()
            .filter(other -> isRequest(other) && permitsOf(other) <= permits)
            .skip(LEAD)
            .toList();
    return new Blockers(blockers, permits);
  }

  private static boolean isRequest(Ticket ticket) {
    return REQUEST.matcher(ticket.request()).matches();
  }

  private static int permitsOf(Ticket ticket) {
    return HexFormat.fromHexDigits(ticket.request(), 0, 2) + 1;
  }

  @Override
  public boolean hasWaiters() {
    return !waiting.isEmpty();
  }

  @Override
  public boolean divertsNewcomers() {
    return !byOwner.isEmpty();
  }

  /** Returns a slot, or {@link #NONE} for the text of an unrelated lease. */
  private static int parse(String text) {
    return NUMBER.matcher(text).matches() ? Integer.parseInt(text) : NONE;
  }
}
