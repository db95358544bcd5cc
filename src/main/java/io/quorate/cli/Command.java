package io.quorate.cli;

import java.util.List;

/**
 * One line of {@code commands.txt}.
 *
 * @param names the main name, followed by its synonyms
 * @param legacyFormat the output format when the command is given with {@code -c}
 * @param format the text output format when the command is given as a subcommand
 */
record Command(
        List<String> names,
        String section,
        Kind kind,
        PathTemplate path,
        String legacyFormat,
        String format,
        String summary) {

    /**
     * The {@code kind} column of {@code commands.txt}. It says what a command changes, and so whether its request may
     * be retried.
     *
     * <ul>
     *   <li>{@code READ} changes nothing.
     *   <li>{@code METADATA} changes only Quorate's replicated metadata, and is safe to retry.
     *   <li>{@code OPERATION} performs an action, and is never retried.
     *   <li>{@code PREVIEWABLE} and {@code PLANNED} change servers, and support a dry run.
     *   <li>{@code JOB} starts a job, and supports a dry run.
     *   <li>{@code LOCAL} is implemented in the client.
     * </ul>
     */
    enum Kind {
        READ,
        METADATA,
        OPERATION,
        /**
         * Changes servers, and can show its plan in a dry run. A retry with the same request ID takes effect only once.
         */
        PREVIEWABLE,
        /** Like {@link #PREVIEWABLE}, and also accepts the plan ID of a dry run. */
        PLANNED,
        JOB,
        LOCAL
    }

    Command {
        names = List.copyOf(names);
    }

    String name() {
        return names.get(0);
    }

    boolean supportsDryRun() {
        return kind == Kind.PREVIEWABLE || supportsPlanId() || name().equals("apply");
    }

    boolean supportsPlanId() {
        return kind == Kind.PLANNED || kind == Kind.JOB;
    }
}
