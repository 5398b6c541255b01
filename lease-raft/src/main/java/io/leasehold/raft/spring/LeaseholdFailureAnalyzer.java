package io.leasehold.raft.spring;

import io.leasehold.raft.internal.config.UnlistedIdException;
import io.leasehold.store.StoreStartException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a startup failure as a message without a stack trace. */
final class LeaseholdFailureAnalyzer extends AbstractFailureAnalyzer<RuntimeException> {

  @Override
  protected @Nullable FailureAnalysis analyze(Throwable root, RuntimeException any) {
    Throwable cause = findCause(root, LeaseholdPropertyException.class);
    if (cause != null) {
      return new FailureAnalysis(
          cause.getMessage(),
          cause.getCause() instanceof UnlistedIdException
              ? null
              : "Correct the property, or set leasehold.enabled=false to run without a node. A remote client needs leasehold.connect instead of members and dir.",
          cause);
    }
    cause = findCause(root, StoreStartException.class);
    return cause == null ? null : new FailureAnalysis(cause.getMessage(), null, cause);
  }
}
