package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.HoldfastGuards;
import io.holdfast.testing.InMemoryHoldfast;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ReflectionUtils;

/** The classes on the pages about other frameworks compile as printed, and the jobs run. */
@Tag("slow")
class IntegrationPagesTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Duration KEPT = Duration.ofMinutes(10);

  @TempDir private Path directory;

  /** Pages with whole classes; what they mark as a quote is for {@link QuotesTest}. */
  static List<Page> pages() {
    return Page.all().stream()
        .filter(page -> page.name().matches("docs/(integrations/.*|embedding.md)"))
        .filter(page -> !snippets(page).isEmpty())
        .toList();
  }

  private static List<String> snippets(Page page) {
    return JAVA.matcher(page.text())
        .results()
        .map((MatchResult snippet) -> snippet.group(1))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everySnippetIsAFileThatCompiles(Page page) throws IOException {
    for (String snippet : snippets(page)) {
      compile(snippet);
    }
  }

  private void compile(String code) throws IOException {
    Path source = directory.resolve("Snippet.java");
    Files.writeString(source, code);
    ByteArrayOutputStream problems = new ByteArrayOutputStream();
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                problems,
                "-parameters",
                "-proc:none",
                "-d",
                directory.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());
    assertThat(failed).as(() -> problems.toString(StandardCharsets.UTF_8) + code).isZero();
  }

  @Test
  void twoInstancesRunTheJobsOfTheSpringPageOnce() throws Exception {
    compile(snippets(Page.named("docs/integrations/spring.md")).get(0));
    try (URLClassLoader classes =
            new URLClassLoader(
                new URL[] {directory.toUri().toURL()},
                IntegrationPagesTest.class.getClassLoader());
        InMemoryHoldfast holdfast = new InMemoryHoldfast();
        AnnotationConfigApplicationContext one = instance(classes, holdfast);
        AnnotationConfigApplicationContext other = instance(classes, holdfast)) {
      assertThat(printed(one, "report")).isEqualTo("report under token 1");
      assertThat(printed(other, "report")).as("an instance whose clock is late").isEmpty();
      assertThat(printed(one, "ship", 7L, null)).isEqualTo("order 7 under token 1");
      assertThat(printed(other, "ship", 7L, null)).isEqualTo("order 7 under token 2");
      holdfast.advance(KEPT.plusSeconds(1));
      assertThat(printed(other, "report")).as("next night").isEqualTo("report under token 2");
    }
  }

  private static AnnotationConfigApplicationContext instance(
      ClassLoader classes, InMemoryHoldfast holdfast) throws ClassNotFoundException {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setClassLoader(classes);
    context.register(HoldfastGuards.class, classes.loadClass("Jobs"));
    context.registerBean(HoldfastClient.class, () -> holdfast.newClient());
    context.refresh();
    return context;
  }

  /** Calls a method of the page's jobs; returns what it prints, without the polling beside it. */
  private static String printed(
      AnnotationConfigApplicationContext instance, String name, Object... arguments)
      throws Exception {
    Object jobs = instance.getBean("jobs");
    Method method = ReflectionUtils.findMethod(jobs.getClass(), name, (Class<?>[]) null);
    assertThat(method).as(name).isNotNull();
    method.setAccessible(true);
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      method.invoke(jobs, arguments);
    } finally {
      System.setOut(console);
    }
    return printed.toString(StandardCharsets.UTF_8).replace("poll\n", "").strip();
  }
}
