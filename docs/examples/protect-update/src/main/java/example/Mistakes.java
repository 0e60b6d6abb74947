package example;

import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Two deposits that lose updates. Do not copy them. */
@Service
class Mistakes {
  private final Accounts accounts;
  private final HoldfastClient client;

  Mistakes(Accounts accounts, HoldfastClient client) {
    this.accounts = accounts;
    this.client = client;
  }

  @Transactional
  public void withoutLock(long id, long amount) {
    accounts.findById(id).orElseThrow().add(amount);
  }

  @Transactional
  public void readBeforeLock(long id, long amount) throws InterruptedException {
    Account account = accounts.findById(id).orElseThrow();
    client.lock("accounts/" + id).run(Duration.ofSeconds(10), lease -> account.add(amount));
  }
}
