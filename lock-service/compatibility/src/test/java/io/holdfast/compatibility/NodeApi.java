package io.holdfast.compatibility;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The exports of the Node client. It relies on Prettier's layout, and so needs no Node. */
final class NodeApi {
  private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|\\s//[^\\n]*");
  private static final Pattern EXPORT = Pattern.compile("\\b[A-Z]\\w*");
  private static final Pattern PARENT = Pattern.compile("(?:extends|implements) \\w+");
  private static final Pattern MEMBER =
      Pattern.compile("(?ms)^  (?![a-z ]*#)(?:async )?([\\w\\[].*?)(?:;| \\{)$");
  private static final Pattern PARAMETER_NAME = Pattern.compile("(?<=\\(|, )\\w+(?=\\??:)");

  /** A literal or a field of a union, so that the union may grow. */
  private static final Pattern PART = Pattern.compile("\"[\\w-]+\"|\\w+\\??: [\\w<, >]*[\\w>]");

  private NodeApi() {}

  /**
   * @param index the module that names the exports
   * @param sources the modules that declare them
   */
  static void list(String index, String sources, Consumer<String> facts) {
    String code = COMMENT.matcher(sources).replaceAll("");
    for (Matcher export = EXPORT.matcher(COMMENT.matcher(index).replaceAll("")); export.find(); ) {
      String name = export.group();
      Matcher type =
          Pattern.compile("(?ms)^export type " + name + "\\b(.*?);$(?!\\n )").matcher(code);
      Matcher block =
          Pattern.compile("(?ms)^export (class|interface) " + name + "\\b(.*?)\\{(}|$.*?^})")
              .matcher(code);
      if (type.find()) {
        PART.matcher(type.group(1))
            .results()
            .forEach(it -> facts.accept(name + " has " + it.group()));
      } else if (block.find()) {
        facts.accept(block.group(1) + " " + name);
        PARENT
            .matcher(block.group(2))
            .results()
            .forEach(it -> facts.accept(name + " " + it.group()));
        members(name, block.group(3), facts);
      } else {
        throw new IllegalArgumentException(
            "the export " + name + " is no class, interface or type");
      }
    }
  }

  /** The signature that implements overloads has a rest parameter, and is not public. */
  private static void members(String owner, String body, Consumer<String> facts) {
    for (Matcher member = MEMBER.matcher(body); member.find(); ) {
      String line =
          member.group(1).replaceAll("(?<=\\()\\s+|,\\s+(?=\\))", "").replaceAll("\\s+", " ");
      if (!line.contains("...rest")) {
        facts.accept(owner + " has " + PARAMETER_NAME.matcher(line).replaceAll(""));
      }
    }
  }
}
