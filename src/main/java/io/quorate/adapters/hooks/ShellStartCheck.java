package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Starts the hooks' shell exactly as a hook would, with a script that does nothing. */
final class ShellStartCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final InstanceKey DUMMY_SERVER = new InstanceKey("localhost", 3306);

    /**
     * The script is a comment in shells and common scripting languages. It is not empty, so the check also fails if the
     * disk is full.
     */
    private static final Hook NO_OP_HOOK = HookSettings.of(
                    Map.of(HookPoint.POST_TAKE_PRIMARY, List.of("# Quorate checks that it can start hooks")),
                    "sh",
                    TIMEOUT,
                    Set.of())
            .hooks(HookPoint.POST_TAKE_PRIMARY)
            .get(0);

    /** The exit statuses of {@code setsid} for a program that cannot be executed or found. */
    private static final Set<Integer> CANNOT_EXECUTE_STATUSES = Set.of(126, 127);

    private ShellStartCheck() {}

    static boolean isNeeded(HookSettings settings) {
        return Stream.of(HookPoint.values())
                .flatMap(point -> settings.hooks(point).stream())
                .anyMatch(hook -> hook.action() instanceof Hook.Program);
    }

    /** Blocks, and returns why hooks cannot start; empty if they can. */
    static Optional<String> findStartFailure(HookSettings settings) {
        HookOutcome outcome = new HookProcess(
                        NO_OP_HOOK,
                        (Hook.Program) NO_OP_HOOK.action(),
                        new RoleSwap("", DUMMY_SERVER, DUMMY_SERVER),
                        settings)
                .run(TIMEOUT)
                .redactedBy(settings.redaction());
        // A program that is not a known POSIX shell may reject this script and still run the hooks written for it. For
        // such a program, any exit status except "cannot execute" is therefore accepted.
        boolean hasStarted = outcome.isSuccess()
                || outcome.termination()
                        .fold(
                                exit -> !settings.shell().isPosix() && !CANNOT_EXECUTE_STATUSES.contains(exit.status()),
                                otherTermination -> false);
        if (hasStarted) {
            return Optional.empty();
        }
        String output = outcome.outputTail().strip();
        return Optional.of("the hooks' shell '" + settings.shell().program() + "' "
                + outcome.termination().describe() + (output.isEmpty() ? "" : " (" + output + ")")
                + "; check ProcessesShellCommand, the temporary directory and the process limits, and restart the node"
                + " if its Java installation has been upgraded or replaced since it started");
    }
}
