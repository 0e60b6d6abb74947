package io.holdfast.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SelectionTest {
  private static final Path CHECKOUT = Path.of("../..");
  private static final Mutator MUTATOR = new Mutator();
  private static final SourceFile LEADER = raft("core/LeaderRole");
  private static final SourceFile FOLLOWER = raft("core/FollowerRole");
  private static final SourceFile CANDIDATE = raft("core/CandidateRole");
  private static final List<SourceFile> FILES = List.of(LEADER, FOLLOWER, CANDIDATE);
  private static final List<Mutant> ALL = new Selection(null, List.of()).from(FILES, MUTATOR);

  @TempDir Path repository;

  private static SourceFile raft(String name) {
    return new SourceFile("lock-service/raft/src/main/java/io/holdfast/raft/" + name + ".java");
  }

  private static List<Mutant> of(SourceFile file) {
    return ALL.stream().filter(it -> it.file().equals(file)).toList();
  }

  private static List<Mutant> named(String name) {
    return new Selection(null, List.of(name)).from(FILES, MUTATOR);
  }

  private static List<String> lines(SourceFile file) throws Exception {
    return new ArrayList<>(Files.readAllLines(CHECKOUT.resolve(file.path())));
  }

  private void write(SourceFile file, List<String> lines) throws Exception {
    Files.createDirectories(repository.resolve(file.path()).getParent());
    Files.write(repository.resolve(file.path()), lines);
  }

  private void git(String words) throws Exception {
    String command = "git -c user.name=test -c user.email=test -c commit.gpgSign=false " + words;
    Process git = new ProcessBuilder(command.split(" ", -1)).directory(repository.toFile()).start();
    assertThat(git.waitFor()).as(command).isZero();
  }

  @Test
  void aDiffSelectsEditedAndAddedLinesAndNewFilesButNotMovedOnes() throws Exception {
    List<Integer> mutable = of(LEADER).stream().map(Mutant::line).distinct().sorted().toList();
    int edited = mutable.get(5);
    int added = mutable.get(20);
    int indented = mutable.get(30);
    int afterDeleted = mutable.get(40);
    List<String> before = lines(LEADER);
    before.add(afterDeleted - 1, "deleted");
    before.set(indented - 1, before.get(indented - 1).strip());
    before.subList(added - 1, added + 2).replaceAll(line -> "replaced");
    before.remove(added);
    before.set(edited - 1, "edited");
    write(LEADER, before);
    write(raft("Moved"), lines(FOLLOWER));
    git("init -q");
    git("add .");
    git("commit -qm before");
    write(LEADER, lines(LEADER));
    git("mv " + raft("Moved").path() + " " + FOLLOWER.path());
    write(CANDIDATE, lines(CANDIDATE));

    Selection selection = new Selection(Changes.since("HEAD", repository), List.of());

    Stream<Mutant> changed =
        of(LEADER).stream()
            .filter(it -> it.line() == edited || (it.line() >= added && it.line() <= added + 2));
    assertThat(selection.from(FILES, MUTATOR))
        .isEqualTo(Stream.concat(changed, of(CANDIDATE).stream()).toList());
    assertThatThrownBy(() -> Changes.since("missing", repository)).hasMessageContaining("missing");
  }

  @Test
  void aSeedDeterminesTheSample() {
    List<Mutant> sample = Selection.sample(ALL, 20, 7);
    List<Mutant> again = new Selection(null, List.of()).from(FILES, new Mutator());

    assertThat(sample).hasSize(20).doesNotHaveDuplicates();
    assertThat(Selection.sample(again, 20, 7)).isEqualTo(sample);
    assertThat(Selection.sample(ALL, 20, 8)).isNotEqualTo(sample);
    assertThat(Selection.sample(ALL, 40, 7)).containsAll(sample);
  }

  @Test
  void aSampleKeepsItsMembersWhenOtherCodeIsRemoved() {
    assertThat(Selection.sample(of(FOLLOWER), 20, 7))
        .containsAnyElementsOf(Selection.sample(ALL, 20, 7))
        .containsAll(Selection.sample(ALL, 20, 7).stream().filter(of(FOLLOWER)::contains).toList());
  }

  @Test
  void aNameSelectsAMutantALineOrAClass() {
    Mutant one = of(CANDIDATE).get(3);

    assertThat(ALL).extracting(Mutant::name).doesNotHaveDuplicates();
    assertThat(ALL).extracting(Mutant::identity).doesNotHaveDuplicates();
    assertThat(named(one.name())).containsExactly(one);
    assertThat(named("CandidateRole:" + one.line()))
        .isEqualTo(of(CANDIDATE).stream().filter(it -> it.line() == one.line()).toList());
    assertThat(named("core.CandidateRole")).isEqualTo(of(CANDIDATE));
    assertThatThrownBy(() -> named("Role")).hasMessageContaining("no mutant matches 'Role'");
  }

  @Test
  void everyExclusionNamesExistingCode() throws Exception {
    List<SourceFile> all = SourceFile.all(CHECKOUT);

    assertThat(SourceFile.NOT_SIMULATED)
        .allMatch(name -> all.stream().anyMatch(file -> file.isIn(name)));
    assertThat(SourceFile.simulated(CHECKOUT))
        .containsAll(FILES)
        .doesNotContain(raft("driver/NodeRunner"));
  }
}
