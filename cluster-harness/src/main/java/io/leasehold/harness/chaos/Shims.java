package io.leasehold.harness.chaos;

import io.leasehold.harness.process.Requirement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Libraries that are preloaded into a node's process with LD_PRELOAD. One shifts the wall clock and
 * fails or delays fsync, as control files specify; it needs a C compiler. The other, libfaketime,
 * changes the clock rate. If a library is unavailable, its faults are not injected.
 */
public final class Shims {

  private static final List<Path> FAKETIME =
      List.of(
          Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
          Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"),
          Path.of("/usr/lib64/faketime/libfaketimeMT.so.1"));

  private final Optional<Path> sharedObject;
  private final String unavailableReason;

  private Shims(Optional<Path> sharedObject, String unavailableReason) {
    this.sharedObject = sharedObject;
    this.unavailableReason = unavailableReason;
  }

  /** Compiles shim.c. If that fails, the result is not {@linkplain #isAvailable available}. */
  public static Shims compile(Path folder) {
    Optional<String> refusal = Requirement.LINUX.refusal("this fault needs LD_PRELOAD");
    if (refusal.isPresent()) {
      return new Shims(Optional.empty(), refusal.get());
    }
    try (InputStream source = Shims.class.getResourceAsStream("shim.c")) {
      if (source == null) {
        throw new IOException("shim.c is missing");
      }
      Path code = folder.resolve("shim.c");
      Path sharedObject = folder.resolve("shim.so");
      Files.write(code, source.readAllBytes());
      Shell.run("cc", "-O2", "-shared", "-fPIC", "-o", sharedObject, code, "-ldl");
      return new Shims(Optional.of(sharedObject), "");
    } catch (IOException e) {
      return new Shims(Optional.empty(), "no C compiler: " + e.getMessage());
    }
  }

  static Optional<Path> faketime() {
    return FAKETIME.stream().filter(Files::isReadable).findFirst();
  }

  /** Whether wall-clock and fsync faults can be injected. */
  public boolean isAvailable() {
    return sharedObject.isPresent();
  }

  /** Returns the words that precede the command of a node whose clock runs at {@code rate}. */
  public List<String> prefix(Path control, double rate) {
    List<String> preload = new ArrayList<>();
    List<String> words = new ArrayList<>(List.of("env"));
    Optional<Path> faketime = faketime();
    if (rate != 1 && faketime.isPresent()) {
      preload.add(faketime.get().toString());
      words.add("FAKETIME=+0 x" + rate);
    }
    sharedObject.ifPresent(path -> {
      preload.add(path.toString());
      words.add("SHIM_WALL=" + control.resolve("wall"));
      words.add("SHIM_SYNC=" + control.resolve("sync"));
    });
    words.add("LD_PRELOAD=" + String.join(":", preload));
    return preload.isEmpty() ? List.of() : words;
  }

  /** Sets the offset of a node's wall clock, in seconds. */
  void shiftWall(Path control, String seconds) throws IOException, FaultNotPossibleException {
    writeControlFile(control.resolve("wall"), seconds);
  }

  /** Sets a node's fsync fault: {@code eio}, {@code delay MILLIS}, or empty for none. */
  public void setFsyncFault(Path control, String mode)
      throws IOException, FaultNotPossibleException {
    writeControlFile(control.resolve("sync"), mode);
  }

  private void writeControlFile(Path file, String text)
      throws IOException, FaultNotPossibleException {
    if (sharedObject.isEmpty()) {
      throw new FaultNotPossibleException(unavailableReason);
    }
    Files.createDirectories(file.getParent());
    Path next = file.resolveSibling(file.getFileName() + ".next");
    Files.writeString(next, text + "\n");
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
  }
}
