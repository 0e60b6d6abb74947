package example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "accounts")
class Account {
  @Id private long id;
  private long balance;

  Account() {}

  Account(long id) {
    this.id = id;
  }

  long getId() {
    return id;
  }

  long getBalance() {
    return balance;
  }

  void add(long amount) {
    balance += amount;
  }
}
