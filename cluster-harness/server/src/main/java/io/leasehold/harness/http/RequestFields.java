package io.leasehold.harness.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.DurationNotation;
import io.leasehold.harness.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;

/**
 * The fields of a request's JSON object. A field that nobody knows is refused rather than ignored:
 * a misspelt {@code wait} would otherwise turn a queued acquire into a mere try.
 */
public final class RequestFields {

  private final JsonNode object;

  private RequestFields(JsonNode object) {
    this.object = object;
  }

  /** Reads a body that may have the known fields and no other. */
  static RequestFields of(byte[] body, Set<String> known) {
    JsonNode tree;
    try {
      tree = Wire.tree(body);
    } catch (IOException | RuntimeException e) {
      throw Refusal.invalid("body", "body is not valid JSON, or has a duplicate field");
    }
    if (!tree.isObject()) {
      throw Refusal.invalid("body", "body must be a JSON object");
    }
    for (Iterator<String> names = tree.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!known.contains(name)) {
        throw Refusal.invalid(name, "unknown field; expected one of " + new TreeSet<>(known));
      }
    }
    return new RequestFields(tree);
  }

  /**
   * A text that must be there. One that is no Unicode is refused here: in an address it would turn
   * into another text.
   */
  public String text(String field) {
    JsonNode value = object.get(field);
    if (value == null) {
      throw Refusal.invalid(field, field + " is missing");
    }
    if (!value.isTextual()) {
      throw Refusal.invalid(field, field + " must be a string");
    }
    String text = value.textValue();
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw Refusal.invalid(
          field, field + " must be well-formed Unicode: it has an unpaired surrogate");
    }
    return text;
  }

  /** An optional text. */
  public String text(String field, String otherwise) {
    return object.hasNonNull(field) ? text(field) : otherwise;
  }

  /** A duration that must be there. */
  public Duration duration(String field) {
    JsonNode value = object.path(field);
    String text = value.isNumber() ? value.asText() : text(field); // 0 needs no unit
    try {
      return DurationNotation.parse(text);
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid(field, field + " " + e.getMessage());
    }
  }

  /** A duration that may be missing. */
  public Duration duration(String field, Duration otherwise) {
    return object.has(field) ? duration(field) : otherwise;
  }

  /** A yes or no that may be missing. */
  public boolean flag(String field, boolean otherwise) {
    JsonNode value = object.get(field);
    if (value == null) {
      return otherwise;
    }
    if (!value.isBoolean()) {
      throw Refusal.invalid(field, field + " must be true or false");
    }
    return value.booleanValue();
  }
}
