package io.leasehold.internal.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A reader proceeds when no earlier writer has a ticket, and a writer when there is no earlier
 * ticket at all.
 */
public final class AccessTurns implements Turns {

  /**
   * The prefixes of ticket ids: "e" for exclusive and "s" for shared. These letters make the
   * writers' tickets sort first in a listing.
   */
  public static final String WRITE = "e";

  public static final String READ = "s";

  private final NavigableSet<Long> all = new TreeSet<>();
  private final NavigableSet<Long> writers = new TreeSet<>();
  private final NavigableMap<Long, Ticket> waiting = new TreeMap<>();

  @Override
  public void add(Ticket ticket) {
    all.add(ticket.number());
    waiting.put(ticket.number(), ticket);
    if (isWriter(ticket)) {
      writers.add(ticket.number());
    }
  }

  @Override
  public void remove(Ticket ticket) {
    all.remove(ticket.number());
    waiting.remove(ticket.number());
    writers.remove(ticket.number());
  }

  @Override
  public List<Ticket> advance(long knownUpTo) {
    List<Ticket> admitted = new ArrayList<>();
    while (!waiting.isEmpty()) {
      long first = waiting.firstKey();
      NavigableSet<Long> conflicting = writers.contains(first) ? all : writers;
      if (first > knownUpTo || conflicting.lower(first) != null) {
        break;
      }
      admitted.add(waiting.pollFirstEntry().getValue());
    }
    return admitted;
  }

  @Override
  public int turnOf(Ticket ticket) {
    return waiting.containsKey(ticket.number()) ? NONE : 0;
  }

  @Override
  public Blockers blockers(Ticket ticket, Collection<Ticket> ahead) {
    return new Blockers(
        ahead.stream().filter(other -> isWriter(ticket) || isWriter(other)).toList(), 1);
  }

  @Override
  public Optional<String> conflictingRequests(Ticket ticket) {
    return Optional.of(isWriter(ticket) ? "" : WRITE);
  }

  private static boolean isWriter(Ticket ticket) {
    return ticket.request().startsWith(WRITE);
  }

  @Override
  public boolean hasWaiters() {
    return !waiting.isEmpty();
  }

  @Override
  public boolean divertsNewcomers() {
    return !writers.isEmpty();
  }
}
