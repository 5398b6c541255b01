package io.leasehold.internal.provider;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallbacksTest {

  private final VirtualTime time = new VirtualTime();
  private final List<String> order = new ArrayList<>();
  private boolean noThreads = true;

  @Test
  void timerStaysOpenUntilTheLastCallbackHasAThread() {
    Callbacks callbacks =
        new Callbacks(callback -> {
          if (noThreads) {
            throw new OutOfMemoryError("injected");
          }
          callback.run();
        });
    callbacks.add(() -> order.add("first"));
    callbacks.add(() -> order.add("second"));
    callbacks.start(time);
    callbacks.closeTimer(time, () -> order.add("closed"));
    time.advance(ofSeconds(1));

    noThreads = false;
    time.advance(ofSeconds(1));

    assertThat(order).containsExactly("first", "second", "closed");
  }
}
