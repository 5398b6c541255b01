package io.leasehold.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes paths and queries, and rejects anything that is not valid UTF-8. */
final class UrlText {

  private UrlText() {}

  /** Splits and decodes a path. An encoded slash does not separate segments. */
  static List<String> path(String raw) {
    return Arrays.stream(raw.substring(raw.startsWith("/") ? 1 : 0).split("/", -1))
        .map(segment -> decoded(segment.replace("+", "%2B"), "path"))
        .toList();
  }

  /**
   * Splits and decodes a query or a form. Netty's own splitting stops at a {@code #}, so a
   * revocation with one in its reason would lose the token that follows.
   */
  static Map<String, String> query(@Nullable String raw) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (raw == null || raw.isEmpty()) {
      return fields;
    }
    for (String part : raw.split("&", -1)) {
      int equals = part.indexOf('=');
      String name = decoded(equals < 0 ? part : part.substring(0, equals), "query");
      String value = equals < 0 ? "" : part.substring(equals + 1);
      if (fields.put(name, decoded(value, name)) != null) {
        throw Refusal.invalid(name, name + " is given twice");
      }
    }
    return fields;
  }

  private static String decoded(String raw, String field) {
    try {
      // One char per byte, like the bytes that the client did not percent-encode. Netty's UTF-8
      // would replace invalid bytes, and so turn two names into one.
      String bytes = QueryStringDecoder.decodeComponent(raw, ISO_8859_1);
      return UTF_8
          .newDecoder()
          .decode(ISO_8859_1.newEncoder().encode(CharBuffer.wrap(bytes)))
          .toString();
    } catch (IllegalArgumentException _) {
      throw Refusal.invalid(field, field + " has a % that is not followed by two hex digits");
    } catch (CharacterCodingException _) {
      throw Refusal.invalid(field, field + " is not UTF-8 once decoded");
    }
  }
}
