package io.leasehold.singleton;

import java.util.concurrent.ThreadFactory;

/** The application's code, which only {@link TaskRun} calls. */
sealed interface Task {

  Object body();

  /** Gets a new thread for each run, so that no thread-local passes from one run to another. */
  record Blocking(SingletonTask body, ThreadFactory threads, boolean interruptOnCancel)
      implements Task {}

  record Async(AsyncSingletonTask body) implements Task {}
}
