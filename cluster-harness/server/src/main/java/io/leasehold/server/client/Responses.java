package io.leasehold.server.client;

import io.leasehold.LeaseException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Waits for responses on either transport. */
public final class Responses {
  private Responses() {}

  /** Returns the result, or throws the {@link NodeCallException} or {@link LeaseException}. */
  public static <T> T await(CompletionStage<T> response) {
    try {
      return response.toCompletableFuture().get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      if (cause instanceof NodeCallException
          || cause instanceof LeaseException
          || cause instanceof IllegalArgumentException) {
        throw (RuntimeException) cause;
      }
      throw new IllegalStateException("a request failed: " + cause, cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a response", e);
    }
  }
}
