package io.leasehold.internal.platform;

/**
 * The operating system. Ask for it only to choose a message, to refuse an operation, or to load a
 * native library. File operations that differ belong in {@link PlatformFiles}.
 */
public enum OperatingSystem {
  LINUX,
  MACOS,
  WINDOWS,
  OTHER;

  private static final OperatingSystem CURRENT = named(System.getProperty("os.name", ""));

  public static OperatingSystem current() {
    return CURRENT;
  }

  /** Returns the system with this {@code os.name}. */
  static OperatingSystem named(String name) {
    if (name.startsWith("Linux")) {
      return LINUX;
    }
    if (name.startsWith("Mac")) {
      return MACOS;
    }
    return name.startsWith("Windows") ? WINDOWS : OTHER;
  }
}
