package io.leasehold.server.cli;

import static io.leasehold.raft.internal.config.Setting.CLUSTER;

import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingSource.Value;
import io.leasehold.raft.internal.config.Syntax;
import io.leasehold.raft.internal.config.TextSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command-line options that are generated from {@link Setting} constants. */
final class SettingFlags {

  static final String ORIGIN = "the command line";

  private final Map<Setting, OptionSpec> options = new EnumMap<>(Setting.class);

  /** Adds an option for each setting, with a note after its description. */
  void addTo(CommandSpec command, List<Setting> settings, Function<Setting, String> note) {
    for (Setting setting : settings) {
      String[] names =
          setting
              .alias()
              .map(alias -> new String[] {"--" + alias.replace('.', '-'), setting.flag()})
              .orElse(new String[] {setting.flag()});
      OptionSpec.Builder option =
          OptionSpec.builder(names)
              .paramLabel(setting.syntax().label())
              .description(setting.description() + note.apply(setting));
      if (setting.syntax().isList()) {
        option.type(List.class).auxiliaryTypes(String.class);
      } else if (setting == Setting.STRICT) {
        // Not a switch, for which picocli would read an empty value as false.
        option.type(String.class).arity("0..1").fallbackValue("true");
      } else if (isSwitch(setting)) {
        option
            .type(Boolean.class)
            .converters(
                CommandText.validating(text -> !text.isEmpty() && Syntax.BOOLEAN.parse(text)));
      } else {
        option.type(String.class);
      }
      OptionSpec built = option.build();
      options.put(setting, built);
      command.addOption(built);
    }
  }

  static boolean isSwitch(Setting setting) {
    return setting.defaultText().equals("false");
  }

  /** Returns the options that are on the command line. */
  TextSource given(BiFunction<Setting, String, String> normalizer) {
    TextSource source = new TextSource(Setting::flag);
    options.forEach((setting, option) -> {
      Object value = option.getValue();
      if (value != null) {
        String text =
            value instanceof List<?>
                ? String.join(",", option.originalStringValues())
                : value.toString();
        source.put(
            new Value(
                setting, option.names()[0], text, ORIGIN, raw -> normalizer.apply(setting, raw)));
      }
    });
    return source;
  }

  /** Returns the source of lowest precedence. */
  static TextSource defaults(Function<Setting, String> spelling) {
    TextSource source = new TextSource(spelling);
    source.put(
        new Value(
            CLUSTER, CLUSTER.flag(), NodeCommand.DEFAULT_CLUSTER, "the default", text -> text));
    return source;
  }

  /** Reads the variables whose names match, and rejects those that the locale has garbled. */
  static TextSource variables(Map<String, String> environment, Predicate<String> names) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.keySet().removeIf(name -> !names.test(name));
    TextSource source = TextSource.ofVariables(variables);
    for (Value value : source.all()) {
      var _ = LocaleInput.checkedVariable(value.name(), value.text());
    }
    return source;
  }
}
