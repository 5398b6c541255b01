package com.example.billing;

import io.leasehold.LeaseProvider;
import io.leasehold.lock.LeaseScope;
import io.leasehold.spring.FencedTransactions;
import java.time.Duration;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
class DepositController {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final LeaseProvider leases;
  private final FencedTransactions fenced;
  private final Accounts accounts;

  DepositController(LeaseProvider leases, FencedTransactions fenced, Accounts accounts) {
    this.leases = leases;
    this.fenced = fenced;
    this.accounts = accounts;
  }

  @PostMapping("/accounts/{id}/deposit")
  long deposit(@PathVariable long id) throws Exception {
    String name = "account/" + accounts.find(id).id; // loads the entity before the fence
    try (LeaseScope held = LeaseScope.acquire(leases, name, MINUTE, MINUTE)) {
      return fenced.inTransaction(name, held.fencingToken(), () -> accounts.deposit(id, 1));
    }
  }

  @ExceptionHandler
  @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
  String describe(IllegalStateException failure) {
    return failure.toString();
  }
}
