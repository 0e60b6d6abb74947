package io.holdfast.checker.input;

import io.holdfast.checker.model.Functions;
import io.holdfast.checker.model.Model;
import java.util.Optional;

/**
 * What a reader makes of the names of operations.
 *
 * @param model the model that will judge the history; empty if it is not known
 * @param keepsNames whether the history gets the names as they are written
 */
record Naming(Optional<Model<?>> model, boolean keepsNames) {
  /** The name by which the reader interprets an operation's values and outcome. */
  String meaning(String written) {
    return model.isPresent() ? Functions.of(model.get(), written) : Functions.usual(written);
  }

  /** The name under which an operation enters the history. */
  String stored(String written) {
    return keepsNames ? written : meaning(written);
  }
}
