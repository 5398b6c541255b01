package io.leasehold.internal.job;

import io.leasehold.internal.singleton.SingletonListener;
import java.util.concurrent.CompletionStage;

/** The listener of a job that a group runs for one of its keys. */
public interface GroupKey extends SingletonListener {

  /** Returns the group's name. */
  String group();

  /** Completes after the first successful read of the source that begins after this call. */
  CompletionStage<Boolean> isListedByNextRead();
}
