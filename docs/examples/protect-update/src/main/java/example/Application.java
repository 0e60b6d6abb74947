package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Each POST adds 1 to an account, in one of three ways. No route begins a transaction. */
@SpringBootApplication
@RestController
@RequestMapping("/accounts/{id}")
public class Application {
  private final Accounts accounts;
  private final Deposits deposits;
  private final Mistakes mistakes;

  Application(Accounts accounts, Deposits deposits, Mistakes mistakes) {
    this.accounts = accounts;
    this.deposits = deposits;
    this.mistakes = mistakes;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Application.class, arguments);
  }

  @PutMapping
  void open(@PathVariable long id) {
    accounts.save(new Account(id));
  }

  @GetMapping
  long balance(@PathVariable long id) {
    return find(id).getBalance();
  }

  @PostMapping("/locked")
  void locked(@PathVariable long id) {
    Account account = find(id); // as for an ownership check
    deposits.deposit(account.getId(), 1);
  }

  @PostMapping("/unlocked")
  void unlocked(@PathVariable long id) {
    mistakes.withoutLock(id, 1);
  }

  @PostMapping("/read-early")
  void readEarly(@PathVariable long id) throws InterruptedException {
    mistakes.readBeforeLock(id, 1);
  }

  private Account find(long id) {
    return accounts
        .findById(id)
        .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
  }
}
