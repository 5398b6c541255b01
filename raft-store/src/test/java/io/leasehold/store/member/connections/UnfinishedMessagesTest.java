package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** Eviction of partially received messages that exceed the memory limit. */
final class UnfinishedMessagesTest {

  private static final InetSocketAddress HOST_A = new InetSocketAddress("10.0.0.1", 1);
  private static final InetSocketAddress HOST_B = new InetSocketAddress("10.0.0.2", 1);

  private final UnfinishedMessages<String> messages = new UnfinishedMessages<>(100);

  @Test
  void oldestMessageIsEvictedFirst() {
    assertThat(messages.came("a", HOST_A, 40)).isEmpty();
    assertThat(messages.came("b", HOST_A, 40)).isEmpty();
    assertThat(messages.came("a", HOST_A, 20)).isEmpty();

    assertThat(messages.came("b", HOST_A, 1)).containsExactly("a");
    assertThat(messages.came("b", HOST_A, 59)).isEmpty();
  }

  @Test
  void evictionContinuesUntilTheNewBytesFit() {
    messages.came("a", HOST_A, 10);
    messages.came("b", HOST_A, 10);
    messages.came("c", HOST_A, 80);

    assertThat(messages.came("d", HOST_A, 15)).containsExactly("a", "b");
  }

  @Test
  void onlyTheHostWithTheMostBytesLosesMessages() {
    messages.came("member", HOST_B, 40);
    messages.came("a", HOST_A, 30);
    messages.came("b", HOST_A, 30);

    assertThat(messages.came("c", HOST_A, 30)).containsExactly("a");
  }

  @Test
  void finishedMessageFreesItsBytes() {
    messages.came("a", HOST_A, 60);
    messages.over("a");
    messages.over("a");

    assertThat(messages.came("b", HOST_A, 60)).isEmpty();
    assertThat(messages.came("a", HOST_A, 40)).isEmpty();
    assertThat(messages.came("a", HOST_A, 1)).containsExactly("b");
  }

  @Test
  void messageLargerThanTheLimitIsEvicted() {
    assertThat(messages.came("a", HOST_A, 101)).containsExactly("a");
    assertThat(messages.came("b", HOST_A, 100)).isEmpty();
  }
}
