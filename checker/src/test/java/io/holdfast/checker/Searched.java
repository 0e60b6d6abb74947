package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Verdict;

/** For tests of the search on generated histories, in which nothing may have succeeded. */
public final class Searched {
  private Searched() {}

  /** The verdict, whether or not it stands. */
  public static Verdict by(LinearizabilityChecker checker, Model<?> model, History history) {
    return checker.judge(model, history, false).verdict();
  }
}
