package io.leasehold.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.leasehold.internal.claims.RequestRejectedException;
import io.leasehold.internal.text.Quoted;
import java.net.HttpURLConnection;
import java.util.Objects;

/** Separates the API server's definite rejections from failures that a retry may fix. */
final class ApiFailures {

  private static final int HTTP_UNPROCESSABLE = 422;

  private ApiFailures() {}

  /** Returns a {@link RequestRejectedException} for a rejection, and otherwise the failure. */
  static RuntimeException classify(KubernetesClientException failure, String namespace) {
    return switch (failure.getCode()) {
      case HttpURLConnection.HTTP_UNAUTHORIZED ->
          rejected(failure, "check the client's token or certificate");
      case HttpURLConnection.HTTP_FORBIDDEN ->
          rejected(
              failure,
              "allow get, create and update on leases in namespace " + Quoted.text(namespace));
      case HttpURLConnection.HTTP_NOT_FOUND ->
          rejected(failure, "create namespace " + Quoted.text(namespace) + " or use another one");
      case HttpURLConnection.HTTP_BAD_REQUEST, HTTP_UNPROCESSABLE ->
          rejected(failure, "check the namespace's name and admission policies");
      default -> failure;
    };
  }

  /** Returns the server's explanation, or the transport's if there was no response. */
  static String describe(KubernetesClientException failure) {
    Status status = failure.getStatus();
    return Quoted.line(
        status == null
            ? Objects.requireNonNullElse(failure.getCause(), failure).toString()
            : "HTTP " + failure.getCode() + ", " + status.getMessage());
  }

  private static RuntimeException rejected(KubernetesClientException failure, String remedy) {
    return new RequestRejectedException(
        "Kubernetes rejected the request (" + describe(failure) + "); " + remedy, failure);
  }
}
