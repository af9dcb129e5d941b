package io.kvasir.node.replica;

import org.slf4j.LoggerFactory;

/// A handler of failures after which it is unsafe to continue: broken storage or a bug. It ends the
/// process in production and records the failure in tests.
@FunctionalInterface
public interface FaultHandler {
    void fail(String message, Throwable cause);

    /// Reports a bug that was stopped before it had any effect, so that the process can continue.
    default void report(String message, Throwable cause) {
        LoggerFactory.getLogger(FaultHandler.class).error("{}", message, cause);
    }
}
