package com.example.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.PrintWriter;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs test classes in the given order. They share this JVM's cache of Spring contexts. */
final class TestRunner {

  private TestRunner() {}

  public static void main(String[] classes) {
    for (String name : classes) {
      var listener = new SummaryGeneratingListener();
      LauncherFactory.create().execute(request().selectors(selectClass(name)).build(), listener);
      TestExecutionSummary summary = listener.getSummary();
      summary.printFailuresTo(new PrintWriter(System.out, true, UTF_8));
      boolean passed = summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0;
      System.out.println((passed ? "Passed " : "Failed ") + name);
    }
    System.exit(0); // closes the cached contexts
  }
}
