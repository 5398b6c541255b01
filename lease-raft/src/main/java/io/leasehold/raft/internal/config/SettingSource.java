package io.leasehold.raft.internal.config;

import io.leasehold.internal.text.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Gives the text of settings and their origin. A source hides its own notation from the reader. */
public interface SettingSource {

  /**
   * The text of one setting.
   *
   * @param name the key as the user spelled it
   * @param origin completes "from …" in messages
   * @param normalizer rewrites the text for the setting's {@link Syntax}. It runs only if the value
   *     is used, and may throw {@link IllegalArgumentException}
   */
  record Value(
      Setting setting, String name, String text, String origin, UnaryOperator<String> normalizer) {

    /** Returns the text, unless it is secret, and the origin, in parentheses. */
    public String details() {
      return "(%s from %s)"
          .formatted(
              setting.isSecret() ? "a secret" : '"' + Quoted.line(text) + '"', Quoted.line(origin));
    }

    @Override
    public String toString() {
      return name + " " + details();
    }
  }

  Optional<Value> find(Setting setting);

  /** Returns a value that {@link #find} omits because it is blank. */
  Optional<Value> findBlank(Setting setting);

  /** Returns how to spell a missing setting. */
  String name(Setting setting);

  /** Describes the keys that have the prefix but name no setting. */
  default List<String> unknown() {
    return List.of();
  }
}
