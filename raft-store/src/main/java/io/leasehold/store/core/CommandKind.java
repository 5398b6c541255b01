package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The properties of a type of command, for the code that carries commands without applying them.
 * There are no defaults, so a new command type must specify every property.
 */
public final class CommandKind<C extends Command> {

  /** The permitted sender of a command. */
  public enum Sender {
    SESSION,
    /** A member, or a client with the right to revoke. */
    REVOKER,
    LEADER
  }

  /** A command's expected effect on a client's quota. */
  public enum Usage {
    NONE,
    ADDS_SESSION,
    ADDS_CLAIM,
    ENDS_CLAIM
  }

  /**
   * A command's priority among a client's pending commands. Under load, leases must be freed before
   * new ones are taken.
   */
  public enum Order {
    FIRST,
    LAST
  }

  /** The cost of applying a command. */
  public enum Cost {
    CONSTANT,
    /** The cost grows with the session's claims, which restricts the sharing of a log entry. */
    WHOLE_SESSION
  }

  private static final List<CommandKind<?>> ROWS =
      List.of(
          new CommandKind<>(
              Command.Acquire.class,
              Sender.SESSION,
              Usage.ADDS_CLAIM,
              Order.LAST,
              Cost.CONSTANT,
              c -> c.value().isEmpty() && c.reclaimFrom().isEmpty() ? 1 : 2,
              c -> c.ttlNanos(),
              c -> List.of(c.name(), c.owner(), c.value(), c.reclaimFrom())),
          new CommandKind<>(
              Command.Release.class,
              Sender.SESSION,
              Usage.ENDS_CLAIM,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              c -> List.of(c.name())),
          new CommandKind<>(
              Command.Confirm.class,
              Sender.SESSION,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              c -> List.of(c.name())),
          new CommandKind<>(
              Command.Leave.class,
              Sender.SESSION,
              Usage.ENDS_CLAIM,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              c -> List.of(c.name())),
          new CommandKind<>(
              Command.Expire.class,
              Sender.LEADER,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              c -> List.of(c.name())),
          new CommandKind<>(
              Command.ExpireSession.class,
              Sender.LEADER,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              _ -> List.of()),
          new CommandKind<>(
              Command.Revoke.class,
              Sender.REVOKER,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              _ -> 0,
              c -> List.of(c.name(), c.reason())),
          new CommandKind<>(
              Command.SaveCheckpoint.class,
              Sender.SESSION,
              Usage.NONE,
              Order.LAST,
              Cost.CONSTANT,
              _ -> 3,
              _ -> 0,
              c -> List.of(c.name(), c.text())),
          new CommandKind<>(
              Command.DeleteCheckpoint.class,
              Sender.SESSION,
              Usage.NONE,
              Order.LAST,
              Cost.CONSTANT,
              _ -> 3,
              _ -> 0,
              c -> List.of(c.name())),
          new CommandKind<>(
              Command.DiscardCheckpoint.class,
              Sender.REVOKER,
              Usage.NONE,
              Order.LAST,
              Cost.CONSTANT,
              _ -> 3,
              _ -> 0,
              c -> List.of(c.name(), c.reason())),
          new CommandKind<>(
              Command.OpenGate.class,
              Sender.LEADER,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 3,
              _ -> 0,
              _ -> List.of()),
          new CommandKind<>(
              Command.OpenSession.class,
              Sender.SESSION,
              Usage.ADDS_SESSION,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 1,
              c -> c.ttlNanos(),
              c -> List.of(c.node())),
          new CommandKind<>(
              Command.CloseSession.class,
              Sender.SESSION,
              Usage.NONE,
              Order.LAST,
              Cost.WHOLE_SESSION,
              _ -> 1,
              _ -> 0,
              _ -> List.of()),
          new CommandKind<>(
              Command.AbandonSession.class,
              Sender.SESSION,
              Usage.NONE,
              Order.FIRST,
              Cost.CONSTANT,
              _ -> 2,
              _ -> 0,
              _ -> List.of()),
          new CommandKind<>(
              Command.Reconcile.class,
              Sender.SESSION,
              Usage.NONE,
              Order.FIRST,
              Cost.WHOLE_SESSION,
              _ -> 1,
              _ -> 0,
              _ -> List.of()));

  private static final Map<Class<?>, CommandKind<?>> BY_TYPE =
      ROWS.stream().collect(Collectors.toMap(row -> row.type, row -> row));

  private final Class<C> type;
  private final Sender sender;
  private final Usage usage;
  private final Order order;
  private final Cost cost;
  private final ToIntFunction<C> format;
  private final ToLongFunction<C> ttlNanos;
  private final Function<C, List<String>> texts;

  private CommandKind(
      Class<C> type,
      Sender sender,
      Usage usage,
      Order order,
      Cost cost,
      ToIntFunction<C> format,
      ToLongFunction<C> ttlNanos,
      Function<C, List<String>> texts) {
    this.type = type;
    this.sender = sender;
    this.usage = usage;
    this.order = order;
    this.cost = cost;
    this.format = format;
    this.ttlNanos = ttlNanos;
    this.texts = texts;
  }

  /** Returns the properties of a command's type. */
  public static CommandKind<?> of(Command command) {
    return requireNonNull(BY_TYPE.get(command.getClass()), "a command has no row");
  }

  public Sender sender() {
    return sender;
  }

  public Usage usage() {
    return usage;
  }

  public Order order() {
    return order;
  }

  public Cost cost() {
    return cost;
  }

  /**
   * Returns the oldest entry format that can carry the command. A new command must raise the
   * format, which needs a gate (docs/internals/releasing.md).
   */
  public int format(Command command) {
    return format.applyAsInt(type.cast(command));
  }

  /** Returns the TTL of the session or claim that the command adds, or 0. */
  public long ttlNanos(Command command) {
    return ttlNanos.applyAsLong(type.cast(command));
  }

  /** Returns the command's strings, which determine its encoded size. */
  public List<String> texts(Command command) {
    return texts.apply(type.cast(command));
  }
}
