package io.leasehold.harness.neighbours;

import java.util.Locale;

/** How the faulty application repeats a request. */
enum LoadPattern {
  /** Without a pause. Every other caller uses a new connection for each request. */
  LOOP(16),
  /** Once a second on each connection. All connect at once. */
  CROWD(900),
  /** Each caller uses one new connection after another, and closes or releases nothing. */
  LEAK(64),
  /** For as long as the member accepts input, without reading a response. */
  UNREAD(100);

  final int callers;

  LoadPattern(int callers) {
    this.callers = callers;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
