package com.example.mail;

import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongFunction;

/** The manual's task for its Redis script. The source returns the event after a position. */
record EventAppender(
    RedisCommands<String, String> redis,
    String script,
    LongFunction<Optional<EventAppender.Event>> source)
    implements SingletonTask {

  record Event(long number, String text) {}

  @Override
  public void run(SingletonContext context) throws InterruptedException {
    String token = Long.toString(context.fencingToken());
    String position = call(token);
    while (context.checkAlive()) {
      Optional<Event> next = eventAfter(Long.parseLong(position));
      if (next.isPresent()) {
        position = call(token, Long.toString(next.get().number()), next.get().text(), position);
      } else {
        context.sleep(Duration.ofSeconds(1));
        position = call(token); // also when idle, or lost events would go unnoticed
      }
    }
  }

  String call(String... arguments) {
    String[] keys = {"{events}:checkpoint", "{events}:list"};
    return redis.eval(script, ScriptOutputType.VALUE, keys, arguments);
  }

  private Optional<Event> eventAfter(long position) {
    return source.apply(position);
  }
}
