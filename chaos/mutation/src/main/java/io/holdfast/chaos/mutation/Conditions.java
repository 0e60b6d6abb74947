package io.holdfast.chaos.mutation;

import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * Describes removed conditions. PIT's "replaced with false" means that the jump is always taken,
 * which after {@code !} or before {@code ||} is the opposite of what the source suggests.
 */
final class Conditions {
  /** When a jump is taken, from IFEQ on and again from IF_ICMPEQ on. Pairs negate each other. */
  private static final List<String> TESTS = List.of("==", "!=", "<", ">=", ">", "<=");

  private Conditions() {}

  /** The same mutation, described like "condition 2 always finds null" if it removes one. */
  static MutationDetails describe(MutationDetails mutation, ClassTree tree) {
    if (!mutation.getDescription().startsWith("removed conditional")) {
      return mutation;
    }
    List<AbstractInsnNode> code =
        tree.method(mutation.getId().getLocation()).orElseThrow().instructions();
    int line = 0;
    int position = 0;
    for (AbstractInsnNode instruction : code.subList(0, mutation.getInstructionIndex() + 1)) {
      if (instruction instanceof LineNumberNode next) {
        line = next.line;
      } else if (instruction instanceof JumpInsnNode
          && instruction.getOpcode() != Opcodes.GOTO
          && line == mutation.getLineNumber()) {
        position++;
      }
    }
    AbstractInsnNode jump = code.get(mutation.getInstructionIndex());
    int opcode = jump.getOpcode();
    int before = jump.getPrevious().getOpcode();
    boolean comparesWideValues = before >= Opcodes.LCMP && before <= Opcodes.DCMPG;
    boolean jumps = mutation.getDescription().endsWith("false");
    String found;
    if (opcode == Opcodes.IFNULL || opcode == Opcodes.IFNONNULL) {
      found = jumps == (opcode == Opcodes.IFNULL) ? "null" : "not null";
    } else if (opcode <= Opcodes.IFNE && !comparesWideValues) {
      found = jumps == (opcode == Opcodes.IFEQ) ? "false (0)" : "true (not 0)";
    } else {
      found = TESTS.get(((opcode - Opcodes.IFEQ) % TESTS.size()) ^ (jumps ? 0 : 1));
    }
    return mutation.withDescription("condition " + position + " always finds " + found);
  }
}
