package io.leasehold.server.client;

import io.leasehold.internal.text.Quoted;
import io.leasehold.server.HostPort;
import io.leasehold.server.wire.ErrorView;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;
import tools.jackson.databind.JsonNode;

/** Turns an HTTP failure or an unexpected response into a {@link NodeCallException}. */
final class NodeResponses {
  static final String JSON = "application/json";
  static final String ZIP = "application/zip";
  static final String EVENTS = "text/event-stream";

  private static final Set<String> ERRORS =
      Set.of("invalid", "unavailable", "indeterminate", "internal");

  private NodeResponses() {}

  static boolean isOk(int status, HttpHeaders headers, String contentType) {
    return status == 200 && headers.firstValue("Content-Type").orElse("").startsWith(contentType);
  }

  static NodeCallException failure(HostPort node, Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof NodeCallException call) {
      return call;
    }
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof SSLException) {
        return NodeCallException.unreachable(
            "TLS with %s failed: %s; check that the node serves HTTPS, that its certificate names this host, and that --http-tls-trusted has its CA"
                .formatted(node, Quoted.line(String.valueOf(each.getMessage()))),
            cause);
      }
    }
    String message =
        cause instanceof ConnectException
            ? "cannot connect to " + node + "; is the node running, and is this its --http address?"
            : cause instanceof HttpTimeoutException
                ? node + " did not respond in time"
                : "the connection to "
                    + node
                    + " was closed: the node has stopped, or this is not its --http address"
                    + " (an HTTPS node needs --http-tls-trusted)";
    return NodeCallException.unreachable(message, cause);
  }

  /**
   * Converts an error response. Treats an unknown {@code error} code as coming from a server that
   * is not a node, because other servers also use that field.
   */
  static NodeCallException rejection(HostPort node, HttpResponse<String> response) {
    JsonNode body;
    try {
      body = Wire.tree(response.body().getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      return foreign(node, response.statusCode());
    }
    String error = body.path("error").asString("");
    String message = body.path("message").asString("");
    if (!ERRORS.contains(error) || message.isBlank()) {
      return foreign(node, response.statusCode());
    }
    return NodeCallException.rejected(
        response.statusCode(),
        new ErrorView(error, body.path("field").stringValue(null), Quoted.line(message)));
  }

  static NodeCallException foreign(HostPort node, int status) {
    String message =
        "%s responded with HTTP status %s, but is not a Leasehold node; check --http, or reach an embedded member's client port with --connect"
            .formatted(node, status);
    return NodeCallException.rejected(status, new ErrorView("internal", null, message));
  }
}
