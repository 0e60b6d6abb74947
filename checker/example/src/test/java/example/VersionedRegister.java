package example;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;

/** Each write returns a version one above the last; a read returns the current version. */
public class VersionedRegister implements Model<Long> {
  @Override
  public String name() {
    return "versioned-register";
  }



  @Override
  public Long initial() {
    return 0L;
  }

  @Override
  public Step<Long> step(Long version, Operation operation) {
    if (operation.outcome() == Outcome.FAIL) {
      return Step.to(version);
    }
    Long next = operation.function().equals("write") ? version + 1 : version;
    return operation.isPending() || next.equals(operation.output())
        ? Step.to(next)
        : Step.refused(() -> "the version must be " + next);
  }
}
