package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookPoint;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * A progress event of a running hook list. Events of an asynchronous hook come from another thread, and may arrive
 * after the list has finished.
 */
public sealed interface HookEvent {

    HookPoint point();

    /** One sentence for the audit log. */
    String describe();

    /**
     * Returns the line for the recovery's timeline; empty if it would only repeat the events of the individual hooks.
     */
    default Optional<String> timelineStep() {
        return Optional.of(describe());
    }

    /** A list of {@code hookCount} hooks has started. If it is empty, only {@link ListFinished} follows. */
    record ListStarted(HookPoint point, int hookCount) implements HookEvent {
        @Override
        public Optional<String> timelineStep() {
            return Optional.empty();
        }

        @Override
        public String describe() {
            return point.key()
                    + switch (hookCount) {
                        case 0 -> ": no hooks";
                        case 1 -> ": 1 hook to run";
                        default -> ": " + hookCount + " hooks to run";
                    };
        }
    }

    /**
     * A hook has started.
     *
     * @param command the command with its placeholders replaced, for display
     */
    record Started(HookPoint point, Hook hook, int hookCount, String command) implements HookEvent {
        @Override
        public String describe() {
            String startPhrase = hook.isAsynchronous() ? " starts asynchronously: " : " starts: ";
            return String.format(Locale.ROOT, "%s: hook %d of %d", point.key(), hook.position(), hookCount)
                    + startPhrase
                    + command;
        }
    }

    record Finished(HookPoint point, HookOutcome outcome) implements HookEvent {
        @Override
        public String describe() {
            return point.key() + ": " + outcome.describeWithOutput();
        }
    }

    /**
     * An attempt has failed and the hook will be retried.
     *
     * @param attempt the one-based number of the failed attempt
     * @param pause the delay before the next attempt
     */
    record AttemptFailed(HookPoint point, HookOutcome outcome, int attempt, Duration pause) implements HookEvent {
        @Override
        public String describe() {
            return String.format(
                    Locale.ROOT,
                    "%s: %s; attempt %d of %d failed, retrying in %.1f s",
                    point.key(),
                    outcome.describe(),
                    attempt,
                    outcome.hook().options().attempts(),
                    pause.toMillis() / 1000.0);
        }
    }

    record ListFinished(HookResult result) implements HookEvent {
        @Override
        public HookPoint point() {
            return result.point();
        }

        @Override
        public Optional<String> timelineStep() {
            return result.fold(passed -> Optional.empty(), failed -> Optional.of(describe()));
        }

        @Override
        public String describe() {
            return result.fold(
                    passed -> point().key() + ": done",
                    failed -> point().key() + ": failed at hook "
                            + failed.firstFailure().hook().position());
        }
    }
}
