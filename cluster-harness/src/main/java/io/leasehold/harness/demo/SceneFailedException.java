package io.leasehold.harness.demo;

/** Thrown when a scene cannot continue. */
final class SceneFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  SceneFailedException(String message) {
    super(message);
  }
}
