package io.holdfast.chaos.mutation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.bytecode.analysis.MethodTree;

/** Instruments classes, so that a run without a mutant shows which mutants it would execute. */
final class Probes {
  private Probes() {}

  /**
   * The class files of the mutants, by name. They call {@link Worker#reached} with a mutant's index
   * in the list before each instruction that it changes.
   */
  static Map<String, byte[]> of(List<Mutant> mutants, Mutator mutator) {
    Map<String, ClassTree> trees = new HashMap<>();
    for (int index = 0; index < mutants.size(); index++) {
      Mutant mutant = mutants.get(index);
      ClassTree tree = trees.computeIfAbsent(mutant.className(), mutator::read);
      MethodTree method = tree.method(mutant.details().getId().getLocation()).orElseThrow();
      // PIT counts from 1, in a copy of the instructions that insertions do not shift.
      for (int position : mutant.details().getId().getIndexes()) {
        method
            .rawNode()
            .instructions
            .insertBefore(method.instructions().get(position - 1), probe(index));
      }
    }
    Map<String, byte[]> classFiles = new HashMap<>();
    trees.forEach(
        (name, tree) -> {
          ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
          tree.rawNode().accept(writer);
          classFiles.put(name, writer.toByteArray());
        });
    return classFiles;
  }

  private static InsnList probe(int index) {
    InsnList probe = new InsnList();
    probe.add(new LdcInsnNode(index));
    probe.add(
        new MethodInsnNode(
            Opcodes.INVOKESTATIC, Type.getInternalName(Worker.class), "reached", "(I)V"));
    return probe;
  }
}
