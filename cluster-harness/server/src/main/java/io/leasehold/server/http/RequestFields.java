package io.leasehold.server.http;

import io.leasehold.internal.text.DurationText;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of a request body. Unknown fields are rejected: a misspelled {@code wait} would
 * otherwise silently turn a queued acquire into a single attempt.
 */
public final class RequestFields {

  private final JsonNode object;

  private RequestFields(JsonNode object) {
    this.object = object;
  }

  /** Parses a body with any fields. */
  static RequestFields of(byte[] body) {
    JsonNode tree;
    try {
      tree = Wire.tree(body);
    } catch (IOException | RuntimeException _) {
      throw Refusal.invalid("body", "body is not valid JSON, or has a duplicate field");
    }
    if (!tree.isObject()) {
      throw Refusal.invalid("body", "body must be a JSON object");
    }
    return new RequestFields(tree);
  }

  /** Parses a body that may contain only the known fields. */
  static RequestFields of(byte[] body, Set<String> known) {
    return of(body).only(known);
  }

  /**
   * Parses a body that is empty, a JSON object or a URL-encoded form. The content decides, because
   * {@code curl -d} labels JSON as a form.
   */
  static RequestFields ofOptional(byte[] body) {
    String text = new String(body, StandardCharsets.ISO_8859_1).strip();
    if (text.isEmpty() || (Character.isLetter(text.charAt(0)) && text.contains("="))) {
      ObjectNode form = JsonNodeFactory.instance.objectNode();
      UrlText.query(text).forEach(form::put);
      return new RequestFields(form);
    }
    try {
      return of(body);
    } catch (Refusal unreadable) {
      throw Refusal.invalid(
          "body",
          "body is neither a JSON object with distinct fields nor a URL-encoded form; send one of these, or no body");
    }
  }

  /** Rejects any field that is not listed. */
  RequestFields only(Set<String> known) {
    for (String name : object.propertyNames()) {
      if (!known.contains(name)) {
        throw Refusal.invalid(
            name,
            known.isEmpty()
                ? "this route takes no fields; remove the body"
                : "unknown field; remove it, or use one of " + new TreeSet<>(known));
      }
    }
    return this;
  }

  /**
   * Returns an optional field of any type, such as a number that may be in quotes. Unlike the other
   * methods, it does not take a null as absent, but as the text "null".
   */
  Optional<String> asText(String field) {
    return Optional.ofNullable(object.get(field))
        .map(value -> value.isNull() ? "null" : value.asString(""));
  }

  boolean has(String field) {
    return object.hasNonNull(field);
  }

  /** Returns a required string. Rejects unpaired surrogates, which URL encoding would replace. */
  public String text(String field) {
    JsonNode value = object.get(field);
    if (value == null) {
      throw Refusal.invalid(field, field + " is missing");
    }
    if (!value.isString()) {
      throw Refusal.invalid(field, field + " must be a string");
    }
    String text = value.stringValue();
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw Refusal.invalid(
          field, field + " must be well-formed Unicode: it has an unpaired surrogate");
    }
    return text;
  }

  /** Returns an optional string. */
  public String text(String field, String otherwise) {
    return object.hasNonNull(field) ? text(field) : otherwise;
  }

  /** Returns a required duration, rounded up to milliseconds, since callers may compute it. */
  public Duration duration(String field) {
    JsonNode value = object.path(field);
    String text = value.isNumber() ? value.asString() : text(field); // 0 needs no unit
    try {
      return DurationText.parseRoundingUp(text);
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid(field, field + " " + e.getMessage());
    }
  }

  /** Returns an optional duration. */
  public Duration duration(String field, Duration otherwise) {
    return has(field) ? duration(field) : otherwise;
  }

  /** Returns an optional boolean. */
  public boolean flag(String field, boolean otherwise) {
    JsonNode value = object.get(field);
    if (value == null || value.isNull()) {
      return otherwise;
    }
    if (!value.isBoolean()) {
      throw Refusal.invalid(field, field + " must be true or false");
    }
    return value.booleanValue();
  }
}
