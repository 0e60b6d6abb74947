package io.holdfast.checker.input;

/** A file that is no history: names the file, the line, the column and what was expected. */
public final class InputException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private boolean withoutOperations;

  /**
   * Makes the exception.
   *
   * @param file the file's name
   * @param line its line, from 1; 0 if no single line is at fault
   * @param column its column, from 1; 0 when only the line is known
   * @param problem what was found and what was expected
   */
  public InputException(String file, long line, long column, String problem) {
    super(
        file
            + (line > 0 ? ":" + line : "")
            + (line > 0 && column > 0 ? ":" + column : "")
            + ": "
            + problem);
  }

  static InputException withoutOperations(String file, String problem) {
    InputException exception = new InputException(file, 0, 0, problem);
    exception.withoutOperations = true;
    return exception;
  }

  /** Whether the only problem is that the file has no operations, as after an aborted run. */
  public boolean isWithoutOperations() {
    return withoutOperations;
  }
}
