package io.leasehold.internal.job;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The schedule of a {@link CalendarRule}. It keeps the ticks around the present, so that it calls
 * the rule once per tick. Only a job that is behind needs further calls.
 */
final class CalendarSchedule implements Schedule {

  /** Two past ticks, for a holder that is starting the second, and two future ones. */
  private static final int WINDOW = 4;

  private final CalendarRule rule;
  private final TickLog log;

  /** A time, followed by the consecutive ticks after it. */
  private volatile List<Instant> window = List.of();

  private volatile boolean failing;
  private Instant present = Instant.MIN;
  private Instant failedFor = Instant.MIN;
  private boolean endLogged;

  CalendarSchedule(CalendarRule rule, TickLog log) {
    this.rule = rule;
    this.log = log;
  }

  @Override
  public Instant after(Instant time) {
    return nextAfter(time).orElseGet(() -> hasEndedBy(time) ? NEVER : call(time));
  }

  @Override
  public synchronized Instant peekAfter(Instant time) {
    return nextAfter(time).or(() -> attempt(time)).orElse(NEVER);
  }

  @Override
  public ZoneId zone() {
    return rule.zone();
  }

  /** A rule that throws for an operator's time, but not for the present, must not stall the job. */
  @Override
  public synchronized boolean hasTick(Instant time) {
    try {
      return Schedule.super.hasTick(time);
    } catch (FailedException logged) {
      if (attempt(present).isEmpty()) {
        throw logged;
      }
      failing = false;
      return attempt(time.minusMillis(1)).equals(Optional.of(time));
    }
  }

  private boolean hasEndedBy(Instant time) {
    List<Instant> known = window;
    return !known.isEmpty() && known.getLast().equals(NEVER) && !time.isBefore(known.getFirst());
  }

  private synchronized Instant call(Instant time) {
    try {
      Instant tick = rule.after(time);
      failing = false;
      return tick;
    } catch (Throwable failure) { // application code
      Instant tick = stepOver(time).orElse(null);
      if (!failing && !time.equals(failedFor)) {
        log.calendarFailed(failure);
      }
      failing = tick == null;
      failedFor = time;
      if (tick == null) {
        throw new FailedException(failure);
      }

      return tick;
    }
  }

  /** Tries later times until the present, or a rule that throws for one time would end the job. */
  private Optional<Instant> stepOver(Instant time) {
    for (long step = 1; !time.plusSeconds(step).isAfter(present); step *= 2) {
      Optional<Instant> later = attempt(time.plusSeconds(step));
      if (later.isPresent()) {
        return attempt(time).or(() -> later); // The failure may have been temporary.
      }
    }
    return Optional.empty();
  }

  private Optional<Instant> attempt(Instant time) {
    try {
      return Optional.of(rule.after(time));
    } catch (Throwable likeTheLoggedFailure) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<Instant> nextAfter(Instant now) {
    List<Instant> known = window;
    for (int i = 1; i < known.size() && !now.isBefore(known.get(i - 1)); i++) {
      if (now.isBefore(known.get(i)) && !known.get(i).equals(NEVER)) {
        return Optional.of(known.get(i));
      }
    }
    return Optional.empty();
  }

  @Override
  public synchronized Instant follow(Instant now) {
    present = now;
    List<Instant> known = new ArrayList<>(window);
    if (known.isEmpty() || now.isBefore(known.getFirst()) || !now.isBefore(known.getLast())) {
      known = new ArrayList<>(List.of(now));
    }
    try {
      while (!known.getLast().equals(NEVER) && known.stream().filter(now::isBefore).count() < 2) {
        known.add(call(known.getLast()));
      }
    } catch (FailedException logged) {
      return now.plusSeconds(1);
    } finally {
      window = List.copyOf(known.subList(Math.max(0, known.size() - WINDOW), known.size()));
    }
    if (!endLogged && known.getLast().equals(NEVER)) {
      endLogged = true;
      log.calendarEnded(known.get(known.size() - 2));
    }
    return nextAfter(now).orElse(NEVER);
  }

  @Override
  public boolean isFailing() {
    return failing;
  }
}
