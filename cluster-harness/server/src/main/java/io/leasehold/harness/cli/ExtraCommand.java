package io.leasehold.harness.cli;

import io.leasehold.Internal;
import java.util.concurrent.Callable;

/**
 * A picocli command that another jar adds through {@link java.util.ServiceLoader}.
 *
 * @hidden
 */
@Internal
public interface ExtraCommand extends Callable<Integer> {}
