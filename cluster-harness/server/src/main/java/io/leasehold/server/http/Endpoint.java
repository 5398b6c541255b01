package io.leasehold.server.http;

/** Handles the requests for one route. */
@FunctionalInterface
interface Endpoint {

  /**
   * Responds now or later. Runs on the event loop and must not block.
   *
   * @throws Refusal if the request is invalid
   */
  void serve(Exchange exchange);
}
