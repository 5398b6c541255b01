package io.leasehold.tidiness;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.lang.ArchRule;

/** The rule for the main code of the libraries and the server. Tests and tools may log directly. */
public final class LoggingRule {

  private static final String DIRECT =
      String.join(
          "|",
          "(org.slf4j.LoggerFactory|java.lang.System).getLogger",
          "java.util.logging.Logger.(log.*|severe|warning|info|config|fine.*)",
          "org.apache.commons.logging.LogFactory.getLog");

  public static final ArchRule LINES_ARE_QUEUED =
      noClasses()
          .that()
          .haveNameNotMatching(".*[.](QueuedLogger|ShutdownSafeLogger|QueuedAppender)([$].*)?")
          .should()
          .accessTargetWhere(
              describe(
                  "the target is a logger that writes on the calling thread",
                  access ->
                      (access.getTargetOwner().getName() + "." + access.getName()).matches(DIRECT)))
          .because("an appender may block; use QueuedLogger, or ShutdownSafeLogger in lease-api");

  private LoggingRule() {}
}
