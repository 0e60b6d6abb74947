package io.holdfast.checker.vocabulary;

import java.util.List;

/**
 * One operation of a built-in model.
 *
 * @param name the model's name for it
 * @param returns what its results may mean
 * @param borrowed the names of other models' operations that stand for this one
 * @param input the forms that its input must have
 * @param output the forms that its output must have if it succeeded
 * @param isConditional whether a failure observed the object, as that of a cas does
 */
public record Declaration(
    String name,
    Returns returns,
    List<String> borrowed,
    List<Form> input,
    List<Form> output,
    boolean isConditional) {
  /** An operation with values of any form, whose failure observed nothing. */
  public static Declaration operation(String name, Returns returns, String... borrowed) {
    return new Declaration(name, returns, List.of(borrowed), List.of(), List.of(), false);
  }

  /** The same with an input of these forms. */
  public Declaration taking(Form... forms) {
    return new Declaration(name, returns, borrowed, List.of(forms), output, isConditional);
  }

  /** The same with an output of these forms. */
  public Declaration giving(Form... forms) {
    return new Declaration(name, returns, borrowed, input, List.of(forms), isConditional);
  }

  /** The same with a failure that observed the object. */
  public Declaration conditional() {
    return new Declaration(name, returns, borrowed, input, output, true);
  }
}
