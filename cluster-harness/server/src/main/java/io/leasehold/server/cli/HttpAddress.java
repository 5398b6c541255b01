package io.leasehold.server.cli;

import io.leasehold.server.HostPort;
import io.leasehold.store.config.InputText;
import java.net.URL;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a command's {@code --http}.
 *
 * @param scheme {@code http}, {@code https}, or empty if the text had none
 */
record HttpAddress(String scheme, HostPort at) {

  private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/]*/?)");

  static HttpAddress parse(String text) {
    Matcher url = URL.matcher(InputText.strip(text));
    return url.matches()
        ? new HttpAddress(url.group(1).toLowerCase(Locale.ROOT), HostPort.parse(url.group(2)))
        : new HttpAddress("", HostPort.parse(text));
  }
}
