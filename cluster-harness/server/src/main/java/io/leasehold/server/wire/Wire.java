package io.leasehold.server.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/** Reads and writes JSON. Thread-safe. */
public final class Wire {

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // Ignore unknown fields, which a newer node may add to its responses. Requests are
          // validated separately, field by field.
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature())
          .build();

  static {
    MAPPER
        .getFactory()
        .setStreamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(50).build());
  }

  /**
   * Control characters and line separators that JSON allows unescaped, but that terminals and line
   * readers act on.
   */
  private static final Pattern CONTROLS = Pattern.compile("[\\x7f-\\x9f\\x{2028}\\x{2029}]");

  private Wire() {}

  /** Writes a value on one line. */
  public static String text(Object value) {
    try {
      return CONTROLS
          .matcher(MAPPER.writeValueAsString(value))
          .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot write JSON for " + value.getClass(), e);
    }
  }

  /** Parses JSON as the given type. */
  public static <T> T read(String text, Class<T> type) {
    try {
      return MAPPER.readValue(text, type);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(
          "invalid JSON for " + type.getSimpleName() + ": " + e.getOriginalMessage(), e);
    }
  }

  /**
   * Parses any JSON.
   *
   * @throws IOException unless the text is exactly one JSON value
   */
  public static JsonNode tree(byte[] text) throws IOException {
    return MAPPER.readTree(text);
  }
}
