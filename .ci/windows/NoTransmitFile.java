import java.lang.instrument.Instrumentation;
import java.util.Map;
import java.util.Set;

/**
 * An agent that keeps the JDK from calling TransmitFile. The JDK tries that function for each copy
 * between file channels, and falls back when the target is no socket. Under Wine 10, every such
 * copy after the first fails instead, with "transfer failed".
 */
public class NoTransmitFile {
  public static void premain(String unused, Instrumentation instrumentation) throws Exception {
    var opens = Map.of("sun.nio.ch", Set.of(NoTransmitFile.class.getModule()));
    instrumentation.redefineModule(
        Object.class.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
    var flag =
        Class.forName("sun.nio.ch.FileChannelImpl").getDeclaredField("transferToDirectNotSupported");
    flag.setAccessible(true);
    flag.setBoolean(null, true);
  }
}
