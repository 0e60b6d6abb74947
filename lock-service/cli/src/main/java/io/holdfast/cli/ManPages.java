package io.holdfast.cli;

import io.holdfast.server.Version;
import io.holdfast.server.storage.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Writes a manual page for each command and the completion for bash, from the texts that {@code
 * --help} prints.
 */
final class ManPages {
  /** What is left of 80 beside the margins of a page. */
  private static final int COLUMNS = 71;

  private ManPages() {}

  /**
   * @param arguments the folder for the pages, the file for the completion script, and then the
   *     classes of the commands that other jars provide
   */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    CommandLine all = Main.commandLine();
    for (String name : List.of(arguments).subList(2, arguments.length)) {
      CommandLine command = new CommandLine(Class.forName(name));
      String shortName = command.getCommandName().replaceFirst("^holdfast ", "");
      all.addSubcommand(shortName, command.setCommandName(shortName));
    }
    write(Files.createDirectories(Path.of(arguments[0])), "holdfast", all);
    String completion = AutoComplete.bash("holdfast", all).replaceFirst("^#!.*\n", "");
    DurableFile.write(Path.of(arguments[1]), completion);
  }

  private static void write(Path folder, String name, CommandLine command) throws IOException {
    DurableFile.write(folder.resolve(name + ".1"), page(name, command));
    for (Map.Entry<String, CommandLine> sub : command.getSubcommands().entrySet()) {
      write(folder, name + "-" + sub.getKey(), sub.getValue());
    }
  }

  static String page(String name, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    List<String> about = List.of(spec.usageMessage().description());
    StringBuilder page = new StringBuilder();
    page.append(".TH ").append(plain(name.toUpperCase(Locale.ROOT)));
    page.append(" 1 \"\" \"Holdfast ").append(Version.current()).append("\"\n");
    page.append(".SH NAME\n").append(plain(name)).append(" \\- ");
    page.append(plain(about.isEmpty() ? "a Holdfast command" : about.get(0))).append('\n');
    command.setUsageHelpAutoWidth(false).setUsageHelpWidth(COLUMNS);
    page.append(".SH SYNOPSIS\n.nf\n").append(lines(command.getHelp().synopsis(0))).append(".fi\n");
    page.append(".SH DESCRIPTION\n").append(plain(String.join(" ", about))).append('\n');
    if (!spec.positionalParameters().isEmpty() || !spec.options().isEmpty()) {
      page.append(".SH OPTIONS\n");
    }
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      entry(page, parameter.paramLabel(), parameter.description());
    }
    for (OptionSpec option : spec.options()) {
      if (!option.hidden()) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        entry(page, String.join(", ", option.names()) + value, option.description());
      }
    }
    if (!command.getSubcommands().isEmpty()) {
      page.append(".SH COMMANDS\n");
      command
          .getSubcommands()
          .forEach(
              (sub, line) -> entry(page, sub, line.getCommandSpec().usageMessage().description()));
    }
    String notes = String.join("\n", spec.usageMessage().footer()).strip();
    if (!notes.isEmpty()) {
      page.append(".SH NOTES\n");
      notes.lines().map(ManPages::note).forEach(page::append);
    }
    return page.toString();
  }

  /** An indented line is an example, which must stay one line. */
  private static String note(String line) {
    return line.startsWith(" ") ? ".nf\n" + plain(line) + "\n.fi\n" : plain(line) + "\n.br\n";
  }

  private static void entry(StringBuilder page, String term, String[] description) {
    page.append(".TP\n.B ").append(plain(term)).append('\n');
    page.append(plain(String.join(" ", description))).append('\n');
  }

  private static String lines(String text) {
    StringBuilder escaped = new StringBuilder();
    text.strip().lines().forEach(line -> escaped.append(plain(line)).append('\n'));
    return escaped.toString();
  }

  /** Text without meaning for troff. */
  private static String plain(String text) {
    String escaped = text.replace("\\", "\\e").replace("-", "\\-");
    return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
  }
}
