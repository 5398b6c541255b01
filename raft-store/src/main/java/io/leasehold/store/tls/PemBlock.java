package io.leasehold.store.tls;

import io.leasehold.store.config.InputText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One block of a PEM file (RFC 7468).
 *
 * @param label the text after BEGIN, such as {@code RSA PRIVATE KEY}
 * @param lines the lines between the boundaries
 */
record PemBlock(String label, List<String> lines) {

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 #.]{1,40})-----");
  private static final String DEK_INFO = "DEK-Info:";

  /**
   * Splits text into blocks, ignoring indentation, the style of line ends and text between blocks.
   */
  static List<PemBlock> split(String text) throws IOException {
    List<PemBlock> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    int end = 0;
    while (begin.find(end)) {
      String label = begin.group(1);
      end = text.indexOf("-----END " + label + "-----", begin.end());
      if (end < 0) {
        throw new IOException("the " + label + " block has no END line; copy the whole file");
      }
      blocks.add(
          new PemBlock(
              label, text.substring(begin.end(), end).lines().map(InputText::strip).toList()));
    }
    return blocks;
  }

  /** Decodes the block, and checks its {@link Asn1Depth}. */
  byte[] der() throws IOException {
    String base64 =
        lines.stream().filter(line -> !line.contains(":")).collect(Collectors.joining());
    try {
      return Asn1Depth.checked(Base64.getDecoder().decode(base64.replace(" ", "")));
    } catch (IllegalArgumentException e) {
      throw new IOException("the " + label + " block is not valid Base64; copy the file again", e);
    }
  }

  /** Returns "cipher,IV" if the block uses OpenSSL's traditional encryption. */
  Optional<String> dekInfo() {
    return lines.stream()
        .filter(line -> line.startsWith(DEK_INFO))
        .map(line -> line.substring(DEK_INFO.length()).strip())
        .findFirst();
  }

  /** Omits the content, which may be a private key. */
  @Override
  public String toString() {
    return label;
  }
}
