package io.kvasir.cli;

import io.kvasir.cli.option.NoClusterException;
import io.kvasir.cli.terminal.OutputFailedException;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.AccessDeniedException;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirException;
import io.kvasir.launcher.ServerNotReadyException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.settings.SettingsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;

/// The mapping from exceptions to error messages and exit statuses. An expected failure prints one
/// line; only a bug also prints its stack trace.
final class Failures {
    private static final int NOT_DONE = 1;
    private static final int WRONG_INPUT = 2;
    private static final int CONDITION_FAILED = 3;
    private static final int OUTCOME_UNKNOWN = 4;
    private static final String NO_CREDENTIALS =
            "; set KVASIR_ACCESS_KEY_ID and KVASIR_SECRET_ACCESS_KEY, or use a context with TLS"
                    + " and an access key";

    private Failures() {}

    static int report(Screen screen, Throwable thrown) {
        return switch (thrown) {
            case ConditionFailedException failed -> print(screen, failed, CONDITION_FAILED);
            case InvalidRequestException invalid -> print(screen, invalid, WRONG_INPUT);
            case AccessDeniedException denied when denied.isAnonymous() ->
                    printText(screen, denied.getMessage() + NO_CREDENTIALS, NOT_DONE);
            case KvasirException unknown when unknown.isOutcomeUnknown() ->
                    print(screen, unknown, OUTCOME_UNKNOWN);
            case KvasirException failed -> print(screen, failed, NOT_DONE);
            case InvalidArgumentException invalid -> print(screen, invalid, WRONG_INPUT);
            case SettingsException invalid -> print(screen, invalid, WRONG_INPUT);
            case NoClusterException missing -> print(screen, missing, NOT_DONE);
            case ServerNotReadyException failed -> print(screen, failed, NOT_DONE);
            case OutputFailedException cut -> print(screen, cut, NOT_DONE);
            case NoSuchFileException missing ->
                    printText(screen, "file not found: " + missing.getFile(), NOT_DONE);
            case IOException _, UncheckedIOException _ ->
                    printText(screen, ProcessEnd.reason(thrown), NOT_DONE);
            default -> {
                thrown.printStackTrace(screen.err());
                yield printText(screen, ProcessEnd.reason(thrown), NOT_DONE);
            }
        };
    }

    private static int print(Screen screen, Exception thrown, int status) {
        return printText(screen, String.valueOf(thrown.getMessage()), status);
    }

    private static int printText(Screen screen, String message, int status) {
        screen.err().println("error: " + message);
        return status;
    }
}
