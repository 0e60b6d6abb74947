package io.holdfast.client.internal.files;

import io.holdfast.api.Limits;
import io.holdfast.api.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A file that holds one bearer token. No message quotes the token. */
public final class TokenFile implements Reread.Source<String> {
  private static final int BYTES_MAX = 64 * 1024;

  private final Path file;
  private final String name;

  private TokenFile(Path file, String name) {
    this.file = file;
    this.name = name;
  }

  /**
   * Reads the file for the first time.
   *
   * @param setting the option or variable that names the file, for messages
   * @param warn receives the failures of later reads
   */
  public static Reread<String> open(Path file, String setting, Consumer<String> warn)
      throws IOException {
    return new Reread<>(new TokenFile(file, setting + " " + file), warn);
  }

  /**
   * The token in the text of a file or variable, without the white space around it.
   *
   * @param source where the text comes from, for messages
   */
  public static String parse(String text, String source) throws IOException {
    String token = text.strip();
    if (token.lines().count() > 1) {
      throw new IOException(source + " has more than one line; it must hold the token alone");
    }
    if (token.chars().anyMatch(Character::isISOControl)) {
      throw new IOException(source + " has a control character; it must hold the token alone");
    }
    return token;
  }

  @Override
  public List<Path> files() {
    return List.of(file);
  }

  @Override
  public String read() throws IOException {
    String text;
    try {
      text = TextFile.read(file, BYTES_MAX);
    } catch (IOException e) {
      throw new IOException(name + " cannot be read: " + e.getMessage(), e);
    }
    return parse(text, name);
  }

  @Override
  public @Nullable String flaw(String token) {
    if (token.isEmpty()) {
      return name + " is empty";
    }
    String problem = Names.textProblem(token, 1, Limits.BEARER_TOKEN_BYTES_MAX);
    return problem == null ? null : name + ": the token " + problem;
  }
}
