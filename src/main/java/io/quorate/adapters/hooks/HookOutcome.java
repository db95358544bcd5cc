package io.quorate.adapters.hooks;

import io.quorate.config.hooks.OnFailure;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;

/**
 * The outcome of one hook.
 *
 * @param elapsed the duration of one attempt; zero for a hook that was left running asynchronously
 * @param outputTail the end of the standard output and standard error, or the start of the HTTP response body; at most
 *     {@link OutputTail#MAX_BYTES} bytes
 */
public record HookOutcome(Hook hook, Termination termination, Duration elapsed, String outputTail) {

    private static final int MAX_OUTPUT_CHARS_IN_TIMELINE = 1_000;

    /** Whether the hook succeeded or was started asynchronously. */
    public boolean isSuccess() {
        return termination.isSuccess();
    }

    /** One sentence with the hook's position, result and duration, and its last output line if it failed. */
    public String describe() {
        String sentence = String.format(
                Locale.ROOT,
                "hook %d %s after %.3f s",
                hook.position(),
                termination.describe(),
                elapsed.toMillis() / 1000.0);
        String lastLine = outputTail.strip().lines().reduce("", (previousLine, line) -> line);
        return isSuccess() || lastLine.isEmpty() ? sentence : sentence + ", last output: " + lastLine;
    }

    /** Like {@link #describe()}, followed by the end of the output on the same line. */
    String describeWithOutput() {
        String ignoredSuffix = !isSuccess() && hook.onFailure() == OnFailure.IGNORE ? " (ignored)" : "";
        String output = outputTail.strip();
        boolean isOutputAlreadyShown =
                output.isEmpty() || (!isSuccess() && output.lines().count() == 1);
        return describe() + ignoredSuffix + (isOutputAlreadyShown ? "" : "; output: " + onOneLine(output));
    }

    private static String onOneLine(String output) {
        String line = output.replaceAll("\\R", " | ").replaceAll("\\p{Cntrl}", " ");
        return line.length() > MAX_OUTPUT_CHARS_IN_TIMELINE
                ? "…" + line.substring(line.length() - MAX_OUTPUT_CHARS_IN_TIMELINE)
                : line;
    }

    HookOutcome redactedBy(Redaction redaction) {
        Termination redactedTermination = termination instanceof NoResponse noResponse
                ? new NoResponse(redaction.redact(noResponse.reason()))
                : termination;
        return new HookOutcome(hook, redactedTermination, elapsed, redaction.redact(outputTail));
    }

    boolean shouldRetry() {
        return !isSuccess() && termination.isTransient();
    }

    /** How a hook's process or request ended. */
    public sealed interface Termination {

        boolean isSuccess();

        /** A verb phrase: "exited with status 1". */
        String describe();

        /** Whether a retry might succeed. */
        default boolean isTransient() {
            return true;
        }

        /** Applies the first function to an {@link Exited}, and the second to any other termination. */
        default <T> T fold(Function<Exited, T> ifExited, Function<Termination, T> otherwise) {
            return this instanceof Exited e ? ifExited.apply(e) : otherwise.apply(this);
        }
    }

    /**
     * The process exited, or another program killed it.
     *
     * @param status the exit status; 128 + n if signal n killed the process
     */
    public record Exited(int status) implements Termination {
        @Override
        public boolean isSuccess() {
            return status == 0;
        }

        @Override
        public String describe() {
            return "exited with status " + status;
        }
    }

    /** The webhook's server sent a response. */
    public record HttpStatus(int status) implements Termination {
        @Override
        public boolean isSuccess() {
            return status >= 200 && status < 300;
        }

        @Override
        public String describe() {
            return "was answered with status " + status;
        }

        /** Server errors, Request Timeout, Too Early and Too Many Requests are transient. */
        @Override
        public boolean isTransient() {
            return status >= 500 || status == 408 || status == 425 || status == 429;
        }
    }

    /** The webhook request failed or timed out without a response. */
    public record NoResponse(String reason) implements Termination {
        @Override
        public boolean isSuccess() {
            return false;
        }

        @Override
        public String describe() {
            return "was not answered (" + reason + ")";
        }
    }

    /** The process exceeded its timeout and was killed together with its child processes. */
    public record TimedOut(Duration timeout) implements Termination {
        @Override
        public boolean isSuccess() {
            return false;
        }

        @Override
        public String describe() {
            String seconds = BigDecimal.valueOf(timeout.toMillis(), 3)
                    .stripTrailingZeros()
                    .toPlainString();
            return "was killed for exceeding its timeout of " + seconds + " s";
        }
    }

    /** The hook could not be started. */
    public record NotStarted(String reason) implements Termination {
        @Override
        public boolean isSuccess() {
            return false;
        }

        @Override
        public String describe() {
            return "could not be started (" + reason + ")";
        }
    }

    /** The hook was killed because node shutdown interrupted the waiting thread. */
    public record Interrupted() implements Termination {
        @Override
        public boolean isSuccess() {
            return false;
        }

        @Override
        public String describe() {
            return "was killed by node shutdown";
        }

        @Override
        public boolean isTransient() {
            return false;
        }
    }

    /**
     * The hook runs asynchronously. A later {@link HookEvent.Finished} reports its outcome, which does not affect the
     * result of the hook list.
     */
    public record Detached() implements Termination {
        @Override
        public boolean isSuccess() {
            return true;
        }

        @Override
        public String describe() {
            return "was left running";
        }
    }
}
