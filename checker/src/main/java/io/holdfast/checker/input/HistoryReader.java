package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.CsvReader;
import io.holdfast.checker.input.format.Decoded;
import io.holdfast.checker.input.format.EdnReader;
import io.holdfast.checker.input.format.JepsenLogReader;
import io.holdfast.checker.input.format.JsonReader;
import io.holdfast.checker.input.format.TextInput;
import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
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
  }

  /**
   * Reads the file.
   *
   * @param format its format; empty to recognize it from the beginning of the file
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading read(Path file, Optional<Format> format) {
    return readFile(
        file, format.map(ReadOptions.defaults()::withFormat).orElse(ReadOptions.defaults()));
  }

  /**
   * Reads the file, which may be a pipe.
   *
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading readFile(Path file, ReadOptions options) {
    return open(file, in -> readStream(file.toString(), in, options));
  }

  /**
   * Reads the file for a model. The history is {@linkplain Review reviewed}, and the notes say what
   * that model does not check.
   *
   * @param model empty for the one that {@link Models#guess} finds
   * @throws InputException when the file cannot be read or is no history
   */
  public static Reading readFile(Path file, ReadOptions options, Optional<Model<?>> model) {
    return open(file, in -> readStream(file.toString(), in, options, model));
  }

  private static <T> T open(Path file, Function<InputStream, T> reader) {
    try (InputStream in = Files.newInputStream(file)) {
      return reader.apply(in);
    } catch (IOException e) {
      throw refusal(file.toString(), e);
    }
  }

  /**
   * Reads the stream to its end. It may be closed afterwards. Operations keep their names and
   * results, values are in normal form, and those of locks are {@link
   * io.holdfast.checker.history.LockValue}s. A model that judges the history starts again from what
   * was recorded.
   *
   * @param name stands for the stream in messages
   * @throws InputException when the stream cannot be read or is no history
   */
  public static Reading readStream(String name, InputStream in, ReadOptions options) {
    return named(
        name,
        () -> {
          Recording recording = parse(name, in, options, true);
          Arrangement arrangement = new Arrangement(recording, options);
          History history = arrangement.withoutModel(UnaryOperator.identity());
          return new Reading(
              history, Objects.requireNonNull(recording.format), arrangement.notes.all());
        });
  }

  /** Reads the stream for a model, as {@link #readFile(Path, ReadOptions, Optional)} does. */
  public static Reading readStream(
      String name, InputStream in, ReadOptions options, Optional<Model<?>> model) {
    return named(name, () -> reading(parse(name, in, options, isByKey(model)), model));
  }

  /**
   * Reads the files of one run, one for each client, as one history. Their times must come from one
   * clock. Lines are counted through all files, as a note explains.
   *
   * @param name stands for the whole in messages
   * @param model empty for the one that {@link Models#guess} finds
   * @throws InputException when a file cannot be read, or they do not form a history
   */
  public static Reading readFiles(
      String name, List<Path> files, ReadOptions options, Optional<Model<?>> model) {
    JoinedFiles joined = new JoinedFiles(options);
    for (Path file : files) {
      String part = file.toString();
      try {
        open(file, in -> readRows(part, in, options, format -> joined.begin(part, format)));
      } catch (InputException e) {
        // A client may have done nothing.
        if (!e.isWithoutOperations()) {
          throw e;
        }
      }
    }
    try {
      return reading(joined.finish(name, isByKey(model)), model);
    } catch (HistoryException e) {
      throw joined.problem(name, e.line(), String.valueOf(e.getMessage()));
    }
  }

  private static boolean isByKey(Optional<Model<?>> model) {
    return model.map(Model::isPartitionedByKey).orElse(true);
  }

  private static Reading reading(Recording recording, Optional<Model<?>> model) {
    Format format = Objects.requireNonNull(recording.format);
    return review(recording, model)
        .map(review -> new Reading(review.history(), format, review.notes()))
        .orElseGet(
            () ->
                new Reading(
                    recording.apply(Functions::usual).withSource(recording),
                    format,
                    recording.notes.all()));
  }

  /** A guessed model gets the same history as if it had been named. */
  private static Optional<Review> review(Recording recording, Optional<Model<?>> named) {
    return named
        .or(() -> Models.guess(recording.apply(Functions::usual)).map(Models::named))
        .map(model -> Review.of(model, recording, recording.options));
  }

  /** Names the file in the message about an impossible history. */
  private static Reading named(String name, Supplier<Reading> reader) {
    try {
      return reader.get();
    } catch (HistoryException e) {
      throw new InputException(name, e.line(), 0, String.valueOf(e.getMessage()));
    }
  }

  private static Recording parse(String name, InputStream in, ReadOptions options, boolean byKey) {
    return readRows(name, in, options, format -> new Assembler(name, format, options, byKey))
        .finish();
  }

  private static Assembler readRows(
      String name, InputStream in, ReadOptions options, Function<Format, Assembler> assemblers) {
    try {
      TextInput text =
          TextInput.open(
              name,
              in,
              options.progress(),
              (line, column, why) -> new InputException(name, line, column, why));
      if (text.start().isEmpty()) {
        throw InputException.withoutOperations(name, "the file is empty; expected a history");
      }
      Format format = options.format().orElseGet(() -> guess(name, text.start()));
      Assembler assembler = assemblers.apply(format);
      switch (format) {
        case JSON_LINES, JSON_ARRAY -> new JsonReader().read(text, assembler);
        case EDN, KV_LOG -> new EdnReader(text.reader(), assembler).read();
        case JEPSEN_LOG, JEPSEN_TEXT ->
            new JepsenLogReader(assembler).read(text.reader(), format == Format.JEPSEN_LOG);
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
      return assembler;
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
    String code = (start.indexOf(';') < 0 ? start : COMMENT.matcher(start).replaceAll("")).strip();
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
    if (code.startsWith("INFO ") && LOG.matcher(code.lines().findFirst().orElse("")).find()) {
      return Format.JEPSEN_LOG;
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
