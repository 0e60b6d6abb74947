package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/** Reads a history from a file or a stream, gzipped or not, and recognizes its format. */
public final class HistoryReader {
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*;.*$");
  private static final Pattern JSON_OBJECT = Pattern.compile("\\{\\s*[\"}]");
  private static final Pattern JSON_ARRAY = Pattern.compile("\\[\\s*\\{\\s*\"");
  private static final Pattern EDN_MAP = Pattern.compile("\\{\\s*:");
  private static final Pattern OTHER_EDN =
      Pattern.compile("[\\[(][\\s,]*(?:[{#;\\])]|$)|#_|#[\\w./-]+\\s*\\{");
  private static final Pattern LOG = Pattern.compile("\\bjepsen[. ]");

  private HistoryReader() {}

  /** Parses one text under any names for its operations. */
  private interface Parser {
    Reading parse(UnaryOperator<String> naming);

    /** Parses again only if a name changes. */
    default Reading renamed(Reading reading, UnaryOperator<String> naming) {
      return reading.history().functions().stream().allMatch(it -> naming.apply(it).equals(it))
          ? reading
          : parse(naming);
    }

    default History history(UnaryOperator<String> naming) {
      try {
        return parse(naming).history();
      } catch (InputException e) {
        throw new HistoryException(String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * A history and how it was read.
   *
   * @param history the history
   * @param format given or recognized
   * @param notes what was ignored or assumed; show them with the verdict
   */
  public record Reading(History history, Format format, List<Note> notes) {
    /** Keeps its own copy of the list. */
    public Reading {
      notes = List.copyOf(notes);
    }

    /** A reading without notes. */
    public Reading(History history, Format format) {
      this(history, format, List.of());
    }
  }

  /**
   * Reads the file.
   *
   * @param format its format; empty to recognize it from the beginning of the file
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading read(Path file, Optional<Format> format) {
    return readFile(file, new ReadOptions(format, Optional.empty(), Optional.empty()));
  }

  /**
   * Reads the file, which may be a pipe.
   *
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading readFile(Path file, ReadOptions options) {
    String name = file.toString();
    if (!Files.isRegularFile(file)) {
      return open(file, in -> readStream(name, in, options));
    }
    Reading reading =
        open(file, in -> parse(name, in, options, UnaryOperator.identity(), Optional.empty()));
    return forAnyModel(name, options, reading, () -> open(file, in -> packed(name, in)));
  }

  /**
   * Reads the file for a model. The history is {@linkplain Review reviewed}, and the notes say what
   * that model does not check.
   *
   * @param model empty for the one that {@link Models#guess} finds
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading readFile(Path file, ReadOptions options, Optional<Model<?>> model) {
    String name = file.toString();
    if (!Files.isRegularFile(file)) {
      return open(file, in -> readStream(name, in, options, model));
    }
    Parser parser = naming -> open(file, in -> parse(name, in, options, naming, model));
    return reviewed(name, parser.parse(naming(model)), model, parser);
  }

  private static <T> T open(Path file, Function<InputStream, T> reader) {
    try (InputStream in = Files.newInputStream(file)) {
      return reader.apply(in);
    } catch (IOException e) {
      throw refusal(file.toString(), e);
    }
  }

  /**
   * Reads the stream to its end. It may be closed afterwards. Operations keep their names and are
   * interpreted by them, so that any model can judge them. The history keeps the text, compressed,
   * for a built-in model that {@linkplain History#rereadAs has other names}. The notes are those
   * for the model that {@link Models#guess} finds.
   *
   * @param name stands for the stream in messages
   * @throws InputException when the stream cannot be read or is no history
   */
  public static Reading readStream(String name, InputStream in, ReadOptions options) {
    PackedCopy copy = new PackedCopy(in);
    Reading reading = parse(name, copy, options, UnaryOperator.identity(), Optional.empty());
    return forAnyModel(name, options, reading, copy::finish);
  }

  private static Reading forAnyModel(
      String name, ReadOptions options, Reading asWritten, Supplier<byte[]> packedText) {
    History history = asWritten.history();
    Parser parser = naming -> asWritten;
    // Lock histories can be very long, and lock models have no other names for these.
    if (!history.functions().stream()
        .allMatch(it -> it.equals("read") || LockValues.FUNCTIONS.contains(it))) {
      byte[] text = packedText.get();
      parser = naming -> parsePacked(name, text, options, naming);
      history = history.withSource(parser::history);
    }
    List<Note> notes = asWritten.notes();
    try {
      Reading usual = parser.renamed(asWritten, Functions::usual);
      notes = reviewed(name, usual, Optional.empty(), parser).notes();
    } catch (InputException onlyForTheGuess) {
      // The check rejects it if the caller's model does too.
    }
    return new Reading(history, asWritten.format(), notes);
  }

  private static byte[] packed(String name, InputStream in) {
    PackedCopy copy = new PackedCopy(in);
    try {
      copy.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw refusal(name, e);
    }
    return copy.finish();
  }

  private static Reading parsePacked(
      String name, byte[] text, ReadOptions options, UnaryOperator<String> naming) {
    InputStream in = new InflaterInputStream(new ByteArrayInputStream(text));
    return parse(name, in, options, naming, Optional.empty());
  }

  /** Reads the stream for a model, as {@link #readFile(Path, ReadOptions, Optional)} does. */
  public static Reading readStream(
      String name, InputStream in, ReadOptions options, Optional<Model<?>> model) {
    PackedCopy copy = new PackedCopy(in);
    Reading reading = parse(name, model.isPresent() ? in : copy, options, naming(model), model);
    byte[] text = copy.finish();
    return reviewed(name, reading, model, naming -> parsePacked(name, text, options, naming));
  }

  private static UnaryOperator<String> naming(Optional<Model<?>> model) {
    return model.isPresent() ? function -> Functions.of(model.get(), function) : Functions::usual;
  }

  /** A guessed model gets the same history as if it had been named. */
  private static Reading reviewed(
      String name, Reading first, Optional<Model<?>> named, Parser parser) {
    Optional<Model<?>> model = named.or(() -> Models.guess(first.history()).map(Models::named));
    if (model.isEmpty()) {
      return first;
    }
    Reading reading = parser.renamed(first, naming(model));
    try {
      Review review = Review.of(model.get(), reading.history());
      return new Reading(
          review.history(), reading.format(), Notes.merged(reading.notes(), review.notes()));
    } catch (HistoryException e) {
      throw new InputException(name, e.line(), 0, String.valueOf(e.getMessage()));
    }
  }

  private static Reading parse(
      String name,
      InputStream in,
      ReadOptions options,
      UnaryOperator<String> naming,
      Optional<Model<?>> model) {
    try {
      TextInput text = TextInput.open(name, in);
      Format format = options.format().orElseGet(() -> guess(name, text.start()));
      Assembler assembler = new Assembler(name, format, options, naming, new Results(model));
      switch (format) {
        case JSON_LINES, JSON_ARRAY -> JsonReader.read(text.reader(), assembler);
        case EDN, KV_LOG -> EdnReader.read(text.reader(), assembler);
        case JEPSEN_LOG -> JepsenLogReader.readLog(text.reader(), assembler);
        case JEPSEN_TEXT -> JepsenLogReader.readText(text.reader(), assembler);
        case CSV -> CsvReader.read(text.reader(), assembler);
      }
      Decoded decoded = text.decoded();
      boolean edn = format == Format.EDN || format == Format.KV_LOG;
      OptionalInt malformed =
          decoded.firstMalformedLine(edn ? decoded::isEdnComment : assembler::isSkipped);
      if (malformed.isPresent()) {
        throw assembler.problem(
            malformed.getAsInt(), 0, "invalid UTF-8; expected a UTF-8 text file");
      }
      // JSON and EDN close each operation with a bracket, so a cut is a syntax error there.
      boolean lines =
          format == Format.CSV || format == Format.JEPSEN_LOG || format == Format.JEPSEN_TEXT;
      if (lines && !decoded.endsWithLineBreak()) {
        assembler.unterminated();
      }
      return assembler.finish(format);
    } catch (IOException e) {
      throw refusal(name, e);
    }
  }

  private static InputException refusal(String name, IOException cause) {
    String problem = "cannot be read: " + cause.getMessage();
    if (cause instanceof NoSuchFileException) {
      problem = "no such file";
    } else if (cause instanceof AccessDeniedException) {
      problem = "cannot be read: permission denied";
    } else if (cause instanceof EOFException) {
      problem = "the gzip data is truncated; expected a complete file";
    } else if (cause instanceof ZipException) {
      problem = "the gzip data is damaged: " + cause.getMessage();
    }
    return new InputException(name, 0, 0, problem);
  }

  /** Goes by how the text begins, since values and stack traces may contain anything. */
  private static Format guess(String name, String start) {
    String code = COMMENT.matcher(start).replaceAll("").strip();
    if (code.isEmpty()) {
      throw InputException.withoutOperations(name, "only whitespace; expected a history");
    }
    if (JSON_OBJECT.matcher(code).lookingAt()) {
      return Format.JSON_LINES;
    }
    if (JSON_ARRAY.matcher(code).lookingAt()) {
      return Format.JSON_ARRAY;
    }
    if (EDN_MAP.matcher(code).lookingAt()) {
      return code.lines().findFirst().orElse("").contains(":key ") ? Format.KV_LOG : Format.EDN;
    }
    if (OTHER_EDN.matcher(code).lookingAt()) {
      return Format.EDN;
    }
    if (JepsenLogReader.OPERATION.matcher(code).lookingAt()) {
      return Format.JEPSEN_TEXT;
    }
    if (CsvReader.recognizes(start)) {
      return Format.CSV;
    }
    if (LOG.matcher(code).find() || name.matches("(?s)(.*[/\\\\])?jepsen\\.log(\\.gz)?")) {
      return Format.JEPSEN_LOG;
    }
    throw new InputException(
        name,
        1,
        1,
        "no known format begins with "
            + Values.shown(code.lines().findFirst().orElse(""))
            + "; expected JSON objects, EDN maps, Jepsen's history.txt or log, or CSV with a header"
            + " such as client,f,input,output,call,return; --format names the format");
  }
}
