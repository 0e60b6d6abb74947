package example;

import io.holdfast.spring.HoldfastLock;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The right order: lock, begin, read, write, commit, release. */
@Service
class Deposits {
  private final Accounts accounts;

  Deposits(Accounts accounts) {
    this.accounts = accounts;
  }

  @HoldfastLock("accounts/{id}")
  @Transactional
  public void deposit(long id, long amount) {
    accounts.findById(id).orElseThrow().add(amount);
  }
}
