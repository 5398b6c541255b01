package io.leasehold.raft.simulation;

import org.jspecify.annotations.Nullable;

/** What must never be the case is the case. */
public final class Violation extends AssertionError {

  private static final long serialVersionUID = 1L;

  private final Rule rule;

  private final long steps;

  Violation(Rule rule, String what) {
    this(rule, rule + ": " + what, 0, null);
  }

  private Violation(Rule rule, String message, long steps, @Nullable Throwable cause) {
    super(message, cause);
    this.rule = rule;
    this.steps = steps;
  }

  Violation(Rule rule, String what, Throwable cause) {
    this(rule, rule + ": " + what, 0, cause);
  }

  /** Returns the same with how many steps there were before it. */
  Violation after(long allSteps) {
    return new Violation(rule, String.valueOf(getMessage()), allSteps, this);
  }

  /** Returns the same with the run it was found in, and how to repeat that. */
  Violation in(Plan plan) {
    return in(plan, "--trace " + plan.seed());
  }

  /** Like {@link #in(Plan)}, for a run of a recipe. */
  Violation in(Plan plan, RecipeSimulation.Recipe recipe) {
    return in(plan, "--trace " + plan.seed() + " " + recipe);
  }

  private Violation in(Plan plan, String arguments) {
    return new Violation(
        rule,
        "%s%n  at step %d of seed %d; to see what led to it: SimulationMain %s%n  %s"
            .formatted(getMessage(), steps, plan.seed(), arguments, plan),
        steps,
        this);
  }

  /** Returns how many steps there were before it. */
  public long steps() {
    return steps;
  }

  /** Returns which rule is broken. */
  public Rule rule() {
    return rule;
  }

  /** What must hold in every run; the letters are those of the rules in correctness.md. */
  public enum Rule {
    /** S1: whoever believes in a hold is the one holder in the log at that instant. */
    EXCLUSION,
    /** S2, S4: every grant has a greater token than all before it. */
    TOKEN_ORDER,
    /** S6: what was once seen over is never seen alive again. */
    LATCH,
    /** S7: after the call of release nobody believes in the hold. */
    RELEASED,
    /** S6, S13: each loss of a hold is told exactly once, and nothing else is. */
    LOSS_ONCE,
    /** A grant that comes after the deadline it would have is none. */
    HONEST_GRANT,
    /** S8: a refusal means that another holder had it while the call was made. */
    HONEST_REFUSAL,
    /** Reads and observers see what was, in its order, and the last state arrives. */
    INSPECTION,
    /** S10: a batch has effect once, however often it is in the log. */
    EXACTLY_ONCE,
    /** P22: a reply describes its session after the whole entry. */
    COMPLETE_REPLY,

    /** Nobody is granted anything whose session was silent for the ttl. */
    LIVING_HOLDER,
    /** S11: replicas that have applied the same are the same. */
    SAME_REPLICAS,
    /** S12: lease time never falls, and goes no faster than a leader's clock may. */
    LEASE_TIME,
    /** Waiters are granted first come, first served. */
    FIRST_COME,
    /** A singleton or partition has one task under a live lease, and one at all per instance. */
    ONE_TASK,
    /** A lease is given up after its task has ended, and not before. */
    TASK_BEFORE_RELEASE,
    /** At rest, loads differ by at most one, within the caps and in the order of priority. */
    BALANCE,
    /** At rest, a partition moves only if a join or a leave requires it. */
    MINIMAL_MOVES,
    /** Live holds never exceed the permits, include a writer and another, or share a name. */
    ADMISSION,
    /** S15: nothing stays held or queued that nobody believes in. */
    NO_ORPHAN,
    /** No response and no applied entry grows with the size of a session. */
    BOUNDED,
    /** Nothing goes wrong inside: no task fails, and no error is logged. */
    NO_ERROR,
    /** L3: after the last fault everybody gets what they ask for. */
    LIVENESS
  }
}
