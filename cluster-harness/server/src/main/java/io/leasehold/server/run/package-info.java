/**
 * Runs an external command while holding a lease. docs/cli.md has the common cases.
 *
 * <p>The command shares the terminal and process group of {@code run}, and receives each signal
 * once: TERM, INT and HUP in all its processes, and others in its own. Ctrl-Z stops {@code run}
 * too, and with it the renewals.
 *
 * <p>The JVM does not pass on PIPE, XFSZ or RTMAX-2, and crashes on SEGV, BUS, FPE, ILL and TRAP.
 * Signals that were ignored at startup stay ignored, except QUIT, USR2, PIPE and XFSZ. Of the
 * descriptors above 2, the command inherits only pipes, terminals, copies of standard streams and
 * files opened with {@code >>}.
 *
 * <p>In these rare cases {@code run} cannot stop the command's processes, or is too late, and only
 * the fencing token excludes the old work:
 *
 * <ul>
 *   <li>It is paused past the TTL just as it starts the command.
 *   <li>A daemon detaches immediately, and drops both the variable {@code _LEASEHOLD_RUN_<id>} and
 *       the resource limit on file locks.
 *   <li>A busy machine has very many processes, which can delay signals.
 * </ul>
 *
 * <p>Without room for three more processes in a container's limit, the watchdog kills the command,
 * and {@code run} exits 76.
 *
 * <p>A missing program has these effects:
 *
 * <ul>
 *   <li>{@code /bin/sh}: there is no watchdog, which causes a warning, and SIGTERM is the only
 *       signal that can be passed on.
 *   <li>{@code grep} or {@code cut}: the watchdog kills only the processes that a scan has seen.
 *   <li>{@code sleep} with fractions of a second: the command continues while this process is
 *       suspended.
 *   <li>{@code setsid}: SIGKILL or SIGSTOP to the process group also hits the watchdog.
 *   <li>{@code prlimit}: a daemon that clears its environment or sets its process title can be
 *       missed.
 *   <li>{@code bash}: descriptors above 2 are closed.
 * </ul>
 *
 * <h2>Scheduled runs</h2>
 *
 * <p>The claim of {@code --once-per} lasts at most 24 h, so a host that starts {@code run} over 21
 * h after the period's first run can repeat the job. {@code --wait} is limited to 21 h.
 *
 * <p>Prefer {@code --once-per}, which cannot be combined with {@code --permits}. The alternative,
 * {@code --at-least DURATION}, keeps {@code run} and its lease or permit that long after the grant,
 * even if the job fails. The duration must exceed the difference between the hosts' clocks, plus
 * {@code --wait} and the time to start {@code run}, or a late host runs the job again. Keep it and
 * the TTL below half of the period, because a stopped {@code run} leaves the lease to expire. To
 * replace it with a job, switch all hosts between two ticks.
 */
@NullMarked
package io.leasehold.server.run;

import org.jspecify.annotations.NullMarked;
