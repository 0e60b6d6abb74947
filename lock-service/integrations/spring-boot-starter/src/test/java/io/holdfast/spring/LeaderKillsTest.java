package io.holdfast.spring;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.client.ClusterInfo;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.fixtures.PostgresServer;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Two instances of an application deposit on one account in PostgreSQL, each deposit a read and a
 * write within the caller's transaction, while the leader of three real peers is killed again and
 * again. {@code -Dholdfast.spring.seconds=300} sets the length.
 */
@Tag("slow")
class LeaderKillsTest {
  private static final Duration LENGTH =
      Duration.ofSeconds(Long.getLong("holdfast.spring.seconds", 5));
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private final List<AtomicInteger> deposits = List.of(new AtomicInteger(), new AtomicInteger());
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean stopping;

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  @Import({HoldfastAutoConfiguration.class, Accounts.class, Checkout.class})
  static class Application {
    @Bean
    DataSourceTransactionManager transactions(DataSource database) {
      return new DataSourceTransactionManager(database);
    }
  }

  static class Accounts {
    private final JdbcTemplate sql;

    Accounts(DataSource database) {
      sql = new JdbcTemplate(database);
    }

    @HoldfastLock(value = "accounts/{id}", waitFor = "60s")
    @Transactional
    public void deposit(int id) {
      int balance = sql.queryForObject("select balance from accounts where id = ?", int.class, id);
      sql.update("update accounts set balance = ? where id = ?", balance + 1, id);
    }
  }

  static class Checkout {
    private final Accounts accounts;
    private final JdbcTemplate sql;

    Checkout(Accounts accounts, DataSource database) {
      this.accounts = accounts;
      sql = new JdbcTemplate(database);
    }

    @Transactional
    public void pay(int id) {
      accounts.deposit(id);
      // The rest of the checkout, during which an early release would let the other instance read.
      sql.execute("select pg_sleep(0.02)");
    }
  }

  private static AnnotationConfigApplicationContext instance(String url, List<String> peers) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "test",
                Map.of(
                    "holdfast.endpoints",
                    String.join(",", peers),
                    "holdfast.request-timeout",
                    "2m")));
    context.register(Application.class);
    context.registerBean(DataSource.class, () -> new SingleConnectionDataSource(url, true));
    context.refresh();
    return context;
  }

  @Test
  void noUpdateIsLost() throws Exception {
    PostgresServer.assumeInstalled();
    try (PostgresServer postgres = new PostgresServer(Ports.reserve());
        LocalCluster cluster =
            new LocalCluster(
                ClusterPlan.onFreePorts("spring", folder, 3), List.of("-XX:TieredStopAtLevel=1"))) {
      JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
      sql.execute("create table accounts as select 1 as id, 0 as balance");
      cluster.startAll();
      cluster.awaitReady(TIMEOUT);
      List<String> peers = cluster.plan().clientAddresses();
      int kills = 0;
      try (var one = instance(postgres.url(), peers);
          var other = instance(postgres.url(), peers)) {
        var paying =
            CompletableFuture.allOf(pay(one, deposits.get(0)), pay(other, deposits.get(1)));
        long end = System.nanoTime() + LENGTH.toNanos();
        try {
          awaitDeposits();
          do {
            int id = peers.indexOf(leader(one.getBean(HoldfastClient.class))) + 1;
            cluster.peer(id).orElseThrow().kill();
            kills++;
            awaitDeposits();
            cluster.start(id).awaitReady(TIMEOUT);
            awaitDeposits();
          } while (System.nanoTime() - end < 0);
        } finally {
          stopping = true;
          paying.get();
        }
      }
      int made = deposits.get(0).get() + deposits.get(1).get();
      int balance = sql.queryForObject("select balance from accounts", int.class);
      System.out.printf(
          "%d leader kills, deposits %s, %d refused, balance %d%n",
          kills, deposits, refused.get(), balance);
      assertThat(balance).isEqualTo(made);
    }
  }

  /** An election may be in progress; deposits go on once it is over. */
  private String leader(HoldfastClient client) throws InterruptedException {
    while (true) {
      var address = client.reads().cluster().leader().flatMap(ClusterInfo.Peer::address);
      if (address.isPresent()) {
        return address.get();
      }
      awaitDeposits();
    }
  }

  private CompletableFuture<Void> pay(ApplicationContext instance, AtomicInteger made) {
    Checkout checkout = instance.getBean(Checkout.class);
    return CompletableFuture.runAsync(
        () -> {
          while (!stopping) {
            try {
              checkout.pay(1);
              made.incrementAndGet();
            } catch (HoldfastException rolledBack) {
              refused.incrementAndGet();
            }
          }
        },
        task -> new Thread(task, "checkout").start());
  }

  /** Waits until each instance has made ten more deposits. */
  private void awaitDeposits() {
    for (AtomicInteger made : deposits) {
      int wanted = made.get() + 10;
      await("ten more deposits").until(() -> made.get() >= wanted);
    }
  }
}
