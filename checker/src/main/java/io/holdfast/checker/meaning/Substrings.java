package io.holdfast.checker.meaning;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds which of many short texts occur in strings, with one walk of a trie from each position. */
final class Substrings {
  private final Node root = new Node();

  private static final class Node {
    private final Map<Character, Node> next = new HashMap<>(2);
    private @Nullable String text;
  }

  void add(String text) {
    Node node = root;
    for (int i = 0; i < text.length(); i++) {
      node = node.next.computeIfAbsent(text.charAt(i), first -> new Node());
    }
    node.text = text;
  }

  /** The added texts that one of the strings contains. */
  Set<String> foundIn(Collection<String> strings) {
    Set<String> found = new HashSet<>();
    if (root.next.isEmpty()) {
      return found;
    }
    for (String string : strings) {
      for (int from = 0; from < string.length(); from++) {
        Node node = root;
        for (int i = from; node != null && i < string.length(); i++) {
          node = node.next.get(string.charAt(i));
          if (node != null && node.text != null) {
            found.add(node.text);
          }
        }
      }
    }
    return found;
  }
}
