package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The password of an encrypted key or a key store. Immutable. It is not a record and has no
 * getters, so that {@code toString} and serializers do not reveal it.
 */
public final class TlsPassword {

  private final String value;
  private final @Nullable Path file;

  private TlsPassword(String value, @Nullable Path file) {
    this.value = value;
    this.file = file;
  }

  /** A password that is used exactly as given. */
  public static TlsPassword of(String password) {
    return new TlsPassword(requireNonNull(password, "password"), null);
  }

  /** A password on the first line of a file, which is reloaded with the other TLS files. */
  public static TlsPassword fromFile(Path file) {
    return new TlsPassword("", requireNonNull(file, "file"));
  }

  /** Returns the password file; empty if the password was given directly. */
  public Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  /** Returns a copy of the password given directly; of length zero if it is in a file. */
  public char[] literal() {
    return value.toCharArray();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TlsPassword that
        && value.equals(that.value)
        && Objects.equals(file, that.file);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(file);
  }

  @Override
  public String toString() {
    return file == null ? "<hidden>" : "<in " + file + ">";
  }
}
