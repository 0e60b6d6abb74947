package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * All holds of a lock that several processes may share, at one point.
 *
 * <p>A grant of unknown outcome has an unknown token. Tokens grow with each grant, so that every
 * token told bounds the unseen ones before and after it; a release, a read or a repeated answer may
 * tell one of them later.
 *
 * @param holds the holds, in the order of their grants
 * @param last the greatest token granted, or the least it can be
 */
public record SharedHolds(List<Hold> holds, long last) implements LockState {
  static final SharedHolds NONE_YET = new SharedHolds(List.of(), 0);

  /**
   * One hold.
   *
   * @param process who holds
   * @param shared whether others may hold beside it
   * @param least the least its token can be
   * @param most the greatest its token can be; the same when the token is known
   * @param later grants that came after it, each with a token of its own; 0 when its own is known
   */
  public record Hold(long process, boolean shared, long least, long most, long later) {
    boolean isKnown() {
      return least == most;
    }

    private boolean mayHave(long token) {
      return token == NONE || (least <= token && token <= most);
    }

    private Hold within(long atLeast, long atMost) {
      long from = Math.max(least, atLeast);
      long to = Math.min(most, atMost);
      return new Hold(process, shared, from, to, from == to ? 0 : later);
    }

    private Hold followed() {
      return isKnown() ? this : new Hold(process, shared, least, most, later + 1);
    }
  }

  @Override
  public List<Holder> holders() {
    List<Holder> holders = new ArrayList<>(holds.size());
    holds.forEach(hold -> holders.add(new Holder(hold.process(), 1)));
    return holders;
  }

  @Override
  public long lastToken() {
    return last;
  }

  @Override
  public int placeOf(long token, long process, int from) {
    for (int place = from; place < holds.size(); place++) {
      Hold hold = holds.get(place);
      if (hold.least() <= token
          && token <= hold.most()
          && (process == NONE || process == hold.process())) {
        return place;
      }
    }
    return -1;
  }

  @Override
  public SharedHolds withoutTokens() {
    List<Hold> plain = new ArrayList<>(holds.size());
    holds.forEach(hold -> plain.add(new Hold(hold.process(), hold.shared(), 0, 0, 0)));
    plain.sort(Comparator.comparingLong(Hold::process));
    return new SharedHolds(plain, 0);
  }

  boolean isExclusive() {
    return !holds.isEmpty() && !holds.get(0).shared();
  }

  /** Places of the holds that may have the token, if one is given; of any process for none. */
  List<Integer> matching(long token, long process) {
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < holds.size(); i++) {
      Hold hold = holds.get(i);
      if (hold.mayHave(token) && (process == NONE || process == hold.process())) {
        places.add(i);
      }
    }
    return places;
  }

  /** The lock after one more grant, with this token or an unknown one. */
  SharedHolds granted(long process, boolean shared, long token) {
    List<Hold> all = new ArrayList<>();
    for (Hold hold : holds) {
      Hold followed = hold.followed();
      all.add(
          token == NONE || followed.isKnown()
              ? followed
              : followed.within(followed.least(), token - followed.later()));
    }
    long least = token == NONE ? last + 1 : token;
    all.add(new Hold(process, shared, least, token == NONE ? Long.MAX_VALUE : token, 0));
    return new SharedHolds(List.copyOf(all), least);
  }

  /** The same, now that the hold at this place is known to have this token, if one is given. */
  SharedHolds told(int place, long token) {
    return token == NONE ? this : bounded(place, token, token);
  }

  /** The same, now that the hold at this place has another token: a smaller or a greater one. */
  List<SharedHolds> toldOther(int place, long token) {
    Hold hold = holds.get(place);
    List<SharedHolds> possible = new ArrayList<>();
    if (hold.least() < token) {
      possible.add(bounded(place, hold.least(), Math.min(hold.most(), token - 1)));
    }
    if (hold.most() > token) {
      possible.add(bounded(place, Math.max(hold.least(), token + 1), hold.most()));
    }
    return possible;
  }

  /** Bounds the token of one hold, and with it those of the grants before and after. */
  private SharedHolds bounded(int place, long least, long most) {
    Hold bounded = holds.get(place);
    if (bounded.isKnown()) {
      return this;
    }
    List<Hold> all = new ArrayList<>();
    for (int i = 0; i < holds.size(); i++) {
      Hold hold = holds.get(i);
      long between = hold.later() - bounded.later();
      if (hold.isKnown()) {
        all.add(hold);
      } else if (i == place) {
        all.add(hold.within(least, most));
      } else {
        all.add(
            i < place
                ? hold.within(hold.least(), most - between)
                : hold.within(least - between, hold.most()));
      }
    }
    return new SharedHolds(List.copyOf(all), Math.max(last, least + bounded.later()));
  }

  /** The lock without the hold at this place. */
  SharedHolds without(int place) {
    List<Hold> rest = new ArrayList<>(holds);
    rest.remove(place);
    return new SharedHolds(List.copyOf(rest), last);
  }
}
