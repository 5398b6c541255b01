package io.leasehold.server.cli;

import java.util.concurrent.Callable;

/** A picocli command that another jar adds through {@link java.util.ServiceLoader}. */
public interface ExtraCommand extends Callable<Integer> {}
