package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cli.ChaosMain;
import io.holdfast.cli.Main;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** The program understands every {@code holdfast} command that the documents print. */
class CommandsTest {
  private static final Pattern IN_A_BLOCK =
      Pattern.compile("(?m)^(?:\\$ )?(?:taskset \\S+ \\S+ )?(?:\\./)?holdfast ([a-z].*)$");
  private static final Pattern IN_A_SENTENCE = Pattern.compile("`(?:\\./)?holdfast ([a-z][^`]*)`");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

  /** Commands of other programs, which the launcher starts. */
  private static final Set<String> ELSEWHERE =
      Set.of("check", "compare", "jmh", "mutate", "prepare");

  private static List<String> commandsOf(Page page) {
    List<String> commands = new ArrayList<>();
    for (String block : page.codeBlocks()) {
      String joined = block.replace("\\\n", " ");
      IN_A_BLOCK.matcher(joined).results().forEach(found -> commands.add(found.group(1)));
    }
    IN_A_SENTENCE.matcher(page.prose()).results().forEach(found -> commands.add(found.group(1)));
    return commands;
  }

  /** What a shell hands to the program: no comment, no redirection, no second command. */
  private static String[] words(String command) {
    String own = command.replaceAll(" +#.*$| *>\\S*$| +&.*$", "").replace("SEED", "1");
    List<String> words = new ArrayList<>();
    Matcher matcher = WORD.matcher(own);
    while (matcher.find()) {
      String quoted = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
      words.add(quoted != null ? quoted : matcher.group(3));
    }
    return words.toArray(String[]::new);
  }

  private static CommandLine program(String command) {
    boolean attacks = Set.of("simulate", "chaos").contains(command);
    return new CommandLine(attacks ? ChaosMain.class : Main.class)
        .registerConverter(Duration.class, text -> Duration.ZERO);
  }

  @Test
  void everyCommandIsUnderstood() {
    List<String> problems = new ArrayList<>();
    int understood = 0;
    for (Page page : Page.all()) {
      for (String command : commandsOf(page)) {
        String[] words = words(command);
        if (ELSEWHERE.contains(words[0]) || page.name().equals("CHANGELOG.md")) {
          continue;
        }
        try {
          program(words[0]).parseArgs(words);
          understood++;
        } catch (MissingParameterException named) {
          understood++; // A sentence names a command without its parameters.
        } catch (ParameterException e) {
          problems.add(page + ": holdfast " + command + ": " + e.getMessage());
        }
      }
    }
    assertThat(problems).isEmpty();
    assertThat(understood).isGreaterThan(50);
  }
}
