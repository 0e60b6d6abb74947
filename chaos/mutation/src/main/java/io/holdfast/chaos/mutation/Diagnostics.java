package io.holdfast.chaos.mutation;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.Frame;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.engine.Location;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * The instructions of a class that only produce a log line, a metric or the message of a JDK
 * exception: those calls and their arguments, on however many lines.
 */
final class Diagnostics {
  private static final Pattern RECEIVERS =
      Pattern.compile(
          "org/slf4j/Logger|java/lang/System\\$Logger|java/.*(Exception|Error)"
              + "|io/holdfast/.*/(ClientLog|PeerMetrics)");

  private final ClassTree tree;
  private final Map<Location, BitSet> ofMethod = new HashMap<>();

  Diagnostics(ClassTree tree) {
    this.tree = tree;
  }

  boolean contain(MutationDetails mutation) {
    return ofMethod
        .computeIfAbsent(mutation.getId().getLocation(), this::find)
        .get(mutation.getInstructionIndex());
  }

  private BitSet find(Location location) {
    MethodNode method = tree.method(location).orElseThrow().rawNode();
    Frame<?>[] frames;
    try {
      frames = new Analyzer<>(new BasicInterpreter()).analyze(tree.rawNode().name, method);
    } catch (AnalyzerException e) {
      throw new IllegalStateException("cannot analyse " + location, e);
    }
    BitSet found = new BitSet();
    for (int at = 0; at < frames.length; at++) {
      if (method.instructions.get(at) instanceof MethodInsnNode call
          && call.desc.endsWith(")V")
          && RECEIVERS.matcher(call.owner).matches()) {
        int receivers = call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1;
        int below = frames[at].getStackSize() - Type.getArgumentCount(call.desc) - receivers;
        int first = at;
        while (frames[first] == null || frames[first].getStackSize() > below) {
          first--;
        }
        found.set(first, at + 1);
      }
    }
    return found;
  }
}
