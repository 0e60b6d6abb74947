package example;

import io.holdfast.checker.Recorder;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CounterTest {
  static final Model<Integer> COUNTER = Model.of(0, (count, op) -> {
    int next = op.function().equals("add") ? count + (int) op.input() : count;
    return Step.expect(op, next, next); // the expected result, and the next state
  });

  @Test
  void theCounterIsLinearizable() {
    AtomicInteger counter = new AtomicInteger();
    Recorder recorder = new Recorder();
    recorder.repeat(4, 10_000, (thread, round) -> {
      recorder.call("add", 5, () -> counter.addAndGet(5));
      recorder.call("get", counter::get);
    });
    recorder.assertLinearizable(COUNTER);
  }
}
