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
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.ReflectionUtils;

/** The classes on the pages about other frameworks compile as printed, and the jobs run. */
@Tag("slow")
class IntegrationPagesTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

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
        InMemoryHoldfast holdfast = new InMemoryHoldfast(Instant.parse("2025-06-03T00:00:00Z"));
        AnnotationConfigApplicationContext one = instance(classes, holdfast);
        AnnotationConfigApplicationContext other = instance(classes, holdfast)) {
      assertThat(night(one, "2025-06-01")).isEqualTo("report for 2025-06-01T03:00:00Z");
      assertThat(night(other, "2025-06-01")).as("a late tick").isEmpty();
      assertThat(printed(one, "ship", 7L, null)).isEqualTo("order 7 under token 1");
      assertThat(printed(other, "ship", 7L, null)).isEqualTo("order 7 under token 2");
      assertThat(night(other, "2025-06-02")).isEqualTo("report for 2025-06-02T03:00:00Z");
      assertThat(printed(one, "report")).as("by hand").isEqualTo("report for null");
    }
  }

  /** Runs the page's cron task when a test says so. */
  static final class Nights extends ThreadPoolTaskScheduler {
    private static final long serialVersionUID = 1L;

    private final transient List<TriggerTask> tasks = new ArrayList<>();

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
      tasks.add(new TriggerTask(task, trigger));
      return null;
    }
  }

  private static String night(AnnotationConfigApplicationContext instance, String date)
      throws Exception {
    TriggerTask task = instance.getBean(Nights.class).tasks.get(0);
    Clock midnight = Clock.fixed(Instant.parse(date + "T00:00:00Z"), ZoneOffset.UTC);
    task.getTrigger().nextExecution(new SimpleTriggerContext(midnight));
    return printed(Executors.callable(task.getRunnable()));
  }

  private static AnnotationConfigApplicationContext instance(
      ClassLoader classes, InMemoryHoldfast holdfast) throws ClassNotFoundException {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setClassLoader(classes);
    context.register(HoldfastGuards.class, Nights.class, classes.loadClass("Jobs"));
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
    return printed(() -> method.invoke(jobs, arguments));
  }

  private static String printed(Callable<?> call) throws Exception {
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      call.call();
    } finally {
      System.setOut(console);
    }
    return printed.toString(StandardCharsets.UTF_8).replace("poll\n", "").strip();
  }
}
