package io.leasehold.harness.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.DurationNotation;
import io.leasehold.harness.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields of a JSON request body. Unknown fields are rejected: a misspelled {@code wait} would
 * otherwise silently turn a queued acquire into a single attempt.
 */
public final class RequestFields {

  /** Includes the backslash, which some shells leave before an escaped quote. */
  private static final String QUOTES = "[\"'\\\\]";

  private static final String PADDING = "[\\s" + QUOTES + "]*+";

  private final JsonNode object;

  private RequestFields(JsonNode object) {
    this.object = object;
  }

  /** Parses a body with any fields. */
  static RequestFields of(byte[] body) {
    JsonNode tree;
    try {
      tree = Wire.tree(body);
    } catch (IOException | RuntimeException e) {
      throw Refusal.invalid("body", "body is not valid JSON, or has a duplicate field");
    }
    if (!tree.isObject()) {
      throw Refusal.invalid("body", "body must be a JSON object");
    }
    return new RequestFields(tree);
  }

  /** Parses a body that may contain only the known fields. */
  static RequestFields of(byte[] body, Set<String> known) {
    RequestFields fields = of(body);
    for (Iterator<String> names = fields.object.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!known.contains(name)) {
        throw Refusal.invalid(name, "unknown field; expected one of " + new TreeSet<>(known));
      }
    }
    return fields;
  }

  /**
   * Returns a field's values as text, except nulls. Besides a JSON object, recognizes a form and
   * malformed JSON, such as what a shell leaves after removing the quotes. Those can repeat a
   * field.
   */
  static List<String> findInAnyBody(byte[] body, String field) {
    try {
      return Stream.ofNullable(Wire.tree(body).get(field))
          .filter(value -> !value.isNull())
          .map(JsonNode::asText)
          .toList();
    } catch (IOException | RuntimeException notJson) {
      // The value extends to the next field, so that "1.5" or "1 2" is not read as 1.
      return Pattern.compile(
              "(?:^|[&{,])" + PADDING + Pattern.quote(field) + PADDING + "[=:]([^&,}]*+)")
          .matcher(new String(body, StandardCharsets.UTF_8))
          .results()
          .map(found -> found.group(1).replaceAll(QUOTES, " ").strip())
          .filter(value -> !value.equals("null"))
          .toList();
    }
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

  /**
   * Returns an optional string.
   *
   * @since release 2
   */
  public String text(String field, String otherwise) {
    return object.hasNonNull(field) ? text(field) : otherwise;
  }

  /** Returns a required duration, rounded up to milliseconds, since callers may compute it. */
  public Duration duration(String field) {
    JsonNode value = object.path(field);
    String text = value.isNumber() ? value.asText() : text(field); // 0 needs no unit
    try {
      return DurationNotation.parseRoundingUp(text);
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
