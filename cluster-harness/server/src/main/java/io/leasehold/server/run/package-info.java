/**
 * Runs an external command while holding a lease. docs/cli.md has the common cases.
 *
 * <p>The JVM does not pass on PIPE, XFSZ or RTMAX-2, and crashes on SEGV, BUS, FPE, ILL and TRAP.
 * Signals that were ignored at startup stay ignored, except QUIT, USR2, PIPE and XFSZ. Of the
 * descriptors above 2, the command inherits only pipes, terminals, copies of standard streams and
 * files opened with {@code >>}.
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
 */
@NullMarked
package io.leasehold.server.run;

import org.jspecify.annotations.NullMarked;
