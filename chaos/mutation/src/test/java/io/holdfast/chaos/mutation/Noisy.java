package io.holdfast.chaos.mutation;

/** Code to mutate, among code that is not worth it. */
final class Noisy {
  private static final System.Logger LOG = System.getLogger("noisy");
  private static final int LIMIT = Integer.getInteger("noisy", 1) + 1;

  int triple(int value) {
    LOG.log(
        System.Logger.Level.DEBUG,
        value > LIMIT ? "a value that exceeds the limit" : "a value that is within the limit",
        new IllegalStateException("the next value is " + (value + 1)));
    return value * 3;
  }

  boolean isOdd(String text, int size, long time) {
    return text == null || (size > 3 && !text.isEmpty() && time == 7);
  }

  @Override
  public String toString() {
    return "noisy " + (LIMIT - 1);
  }
}
