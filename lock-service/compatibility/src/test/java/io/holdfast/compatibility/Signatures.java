package io.holdfast.compatibility;

import static org.objectweb.asm.Opcodes.ACC_PROTECTED;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * The public API of a jar as text, and back as a jar of classes without code, which japicmp reads.
 * A line has a kind, access flags in hexadecimal, a name, a superclass or descriptor, a generic
 * signature or "-", and then interfaces or exceptions.
 */
final class Signatures {
  /** The internal packages; see docs/upgrading.md. */
  private static final Pattern INTERNAL =
      Pattern.compile(
          ".*/internal/.*|io/holdfast/checker/(?!(history|input|model|report|verdict)/[^/]+$).+/.*"
              + "|io/holdfast/server/(?!embedded/).*|io/holdfast/(raft|locks|service|pages)/.*");

  /** The harness lists its public types here. */
  private static final String EXPORTED = "META-INF/holdfast/exported.txt";

  private static final Pattern HARNESS_TYPE = Pattern.compile("io/holdfast/chaos/[\\w/$]+");

  private static final int VISIBLE = ACC_PUBLIC | ACC_PROTECTED;
  private static final int CLASS_FILE_FLAGS = 0xffff;
  private static final String NONE = "-";

  private Signatures() {}

  /**
   * The class folders of the jars that a checkout publishes, by the name of their module. That of
   * holdfast-embedded is empty; {@link EmbeddedJarIT} compares its jar with holdfast-server.
   */
  static Map<String, Path> published(Path checkout) throws IOException {
    Map<String, Path> jars = new TreeMap<>();
    for (String part : List.of("checker", "lock-service", "chaos")) {
      try (Stream<Path> poms =
          Files.find(checkout.resolve(part), 3, (file, unused) -> file.endsWith("pom.xml"))) {
        for (Path pom : poms.toList()) {
          String text = Files.readString(pom);
          if (text.contains("<module.name>") && !text.contains("<maven.deploy.skip>true")) {
            jars.put(
                pom.getParent().getFileName().toString(), pom.resolveSibling("target/classes"));
          }
        }
      }
    }
    return jars;
  }

  static List<String> list(Path classes) throws IOException {
    Map<String, Lister> types = new TreeMap<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        Lister type = new Lister();
        new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_CODE);
        types.put(type.name, type);
      }
    }
    Set<String> harness = new TreeSet<>();
    Path list = classes.resolve(EXPORTED);
    if (Files.exists(list)) {
      Files.readAllLines(list)
          .forEach(root -> reach("io/holdfast/chaos/" + root.replace('.', '/'), types, harness));
    }
    return types.values().stream()
        .filter(type -> harness.contains(type.name) || !HARNESS_TYPE.matcher(type.name).matches())
        .filter(type -> isVisible(type.name, types) && !INTERNAL.matcher(type.name).matches())
        .flatMap(Lister::lines)
        .toList();
  }

  /** Adds a type, its nested types, and all that their signatures name. */
  private static void reach(String name, Map<String, Lister> types, Set<String> reached) {
    if (types.containsKey(name) && isVisible(name, types) && reached.add(name)) {
      Stream.concat(
              types.keySet().stream().filter(it -> it.startsWith(name + "$")),
              types
                  .get(name)
                  .lines()
                  .flatMap(line -> HARNESS_TYPE.matcher(line).results().map(MatchResult::group)))
          .forEach(next -> reach(next, types, reached));
    }
  }

  private static boolean isVisible(String name, Map<String, Lister> types) {
    int nested = name.lastIndexOf('$');
    return (types.get(name).access & VISIBLE) != 0
        && (nested < 0 || isVisible(name.substring(0, nested), types));
  }

  static Path stubs(List<String> lines, Path jar) throws IOException {
    Map<String, ClassWriter> types = new TreeMap<>();
    ClassWriter type = new ClassWriter(0);
    for (String line : lines) {
      String[] words = line.strip().split(" ", -1);
      int access = Integer.parseInt(words[1], 16);
      String name = words[2];
      String generic = words[4].equals(NONE) ? null : words[4];
      String[] more = Arrays.copyOfRange(words, 5, words.length);
      switch (words[0]) {
        case "type" -> {
          type = new ClassWriter(0);
          types.put(name, type);
          int outerAccess = (access & ~(ACC_STATIC | ACC_PROTECTED)) | ACC_PUBLIC;
          type.visit(Opcodes.V17, outerAccess, name, generic, words[3], more);
          int nested = name.lastIndexOf('$');
          if (nested >= 0) {
            type.visitInnerClass(
                name, name.substring(0, nested), name.substring(nested + 1), access);
          }
        }
        case "field" -> type.visitField(access, name, words[3], generic, null);
        case "method" -> type.visitMethod(access, name, words[3], generic, more);
        default -> throw new IOException("no signature: " + line);
      }
    }
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (Map.Entry<String, ClassWriter> entry : types.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey() + ".class"));
        zip.write(entry.getValue().toByteArray());
      }
    }
    return jar;
  }

  private static final class Lister extends ClassVisitor {
    private final List<String> members = new ArrayList<>();
    private String name = "";
    private String parents = "";
    private int access;

    Lister() {
      super(Opcodes.ASM9);
    }

    @Override
    public void visit(
        int version, int flags, String type, String generic, String parent, String[] interfaces) {
      name = type;
      access = flags;
      parents = rest(parent, generic, interfaces);
    }

    @Override
    public void visitInnerClass(String inner, String outer, String simpleName, int flags) {
      if (inner.equals(name)) {
        access = flags;
      }
    }

    @Override
    public @Nullable FieldVisitor visitField(
        int flags, String field, String descriptor, String generic, Object value) {
      member("field", flags, field, rest(descriptor, generic, null));
      return null;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int flags, String method, String descriptor, String generic, String[] exceptions) {
      member("method", flags, method, rest(descriptor, generic, exceptions));
      return null;
    }

    private void member(String kind, int flags, String member, String rest) {
      if ((flags & VISIBLE) != 0 && (flags & ACC_SYNTHETIC) == 0) {
        members.add("  " + line(kind, flags, member, rest));
      }
    }

    Stream<String> lines() {
      return Stream.concat(Stream.of(line("type", access, name, parents)), members.stream());
    }

    private static String line(String kind, int flags, String name, String rest) {
      return String.join(" ", kind, Integer.toHexString(flags & CLASS_FILE_FLAGS), name, rest);
    }

    private static String rest(String first, @Nullable String generic, String @Nullable [] more) {
      String others = more == null ? "" : String.join(" ", more);
      return String.join(" ", first, generic == null ? NONE : generic, others).strip();
    }
  }
}
