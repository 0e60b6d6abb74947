package io.holdfast.checker.model;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An immutable map that shares most of its memory with the map it was derived from. */
final class Table {
  static final Table EMPTY = new Table(Elements.NONE, 0);

  /** Hashed by its key alone, so that the key finds it. */
  record Entry(@Nullable Object key, @Nullable Object value) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entry that
          && Objects.equals(key, that.key)
          && Objects.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(key);
    }

    private int fullHash() {
      return Integer.reverse(hashCode() * 0x9E3779B9 + 1) * (2 * Objects.hashCode(value) + 1);
    }
  }

  private final Elements entries;
  private final int hash;

  private Table(Elements entries, int hash) {
    this.entries = entries;
    this.hash = hash;
  }

  @Nullable Entry find(@Nullable Object key) {
    for (Object candidate : entries.hashedLike(new Entry(key, null))) {
      if (candidate instanceof Entry entry && Objects.equals(entry.key(), key)) {
        return entry;
      }
    }
    return null;
  }

  Table with(@Nullable Object key, @Nullable Object value) {
    Table rest = without(key);
    Entry entry = new Entry(key, value);
    return new Table(rest.entries.with(entry), rest.hash + entry.fullHash());
  }

  Table without(@Nullable Object key) {
    Entry entry = find(key);
    return entry == null ? this : new Table(entries.without(entry), hash - entry.fullHash());
  }

  int size() {
    return entries.size();
  }

  List<Entry> entries() {
    return entries.all().stream().map(Entry.class::cast).toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Table that && hash == that.hash && entries.equals(that.entries);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
