package com.example.billing;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Accounts {
  private final AccountRepository repository;

  Accounts(AccountRepository repository) {
    this.repository = repository;
  }

  @Transactional(readOnly = true)
  public Account find(long id) {
    return repository.findById(id).orElseThrow();
  }

  @Transactional
  public long deposit(long id, long amount) {
    Account account = repository.findById(id).orElseThrow();
    account.balance += amount;
    return account.balance;
  }
}
