package io.leasehold.harness.chaos.relay;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs the relays inside a network namespace, which the harness' process cannot enter. Each
 * argument is a link, {@code LISTEN_HOST LISTEN_PORT TARGET_HOST TARGET_PORT}; each line on
 * standard input is a command for one link, numbered from 0: {@code LINK impose KEY CONDITION},
 * {@code LINK lift KEY}, {@code LINK half-close}, {@code LINK drop}, {@code LINK target HOST}.
 * Exits when standard input is closed.
 */
public final class RelayMain {

  private RelayMain() {}

  /** Runs until standard input is closed. */
  public static void main(String[] arguments) throws IOException {
    PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    responses.println("@hello " + ProcessHandle.current().pid() + " " + System.nanoTime());
    List<Relay> relays = new ArrayList<>();
    List<InetSocketAddress> targets = new CopyOnWriteArrayList<>();
    for (String argument : arguments) {
      String[] words = argument.split(" ");
      int link = targets.size();
      targets.add(new InetSocketAddress(words[2], Integer.parseInt(words[3])));
      relays.add(
          Relay.open(
              new InetSocketAddress(words[0], Integer.parseInt(words[1])),
              () -> targets.get(link)));
    }
    responses.println("@ready");
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      String[] words = line.split(" ", 4);
      int link = Integer.parseInt(words[0]);
      Relay relay = relays.get(link);
      switch (words[1]) {
        case "impose" -> relay.impose(words[2], LinkCondition.parse(words[3]));
        case "lift" -> relay.lift(words[2]);
        case "half-close" -> relay.halfClose();
        case "drop" -> relay.drop();
        case "target" ->
            targets.set(link, new InetSocketAddress(words[2], targets.get(link).getPort()));
        default -> throw new IllegalArgumentException("unknown command: " + line);
      }
    }
    Runtime.getRuntime().halt(0);
  }
}
