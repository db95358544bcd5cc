package io.quorate.adapters.hooks;

import io.quorate.adapters.hooks.HookOutcome.Termination;
import io.quorate.base.concurrent.ProcessStarter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs one command hook: writes its script to a private temporary file, runs the shell on it, waits and deletes the
 * file.
 */
final class HookProcess {

    /** How long to wait for output if the process has exited but one of its children still holds the pipe. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofMillis(200);

    private static final File NULL_DEVICE = new File("/dev/null");

    private final Hook hook;
    private final Hook.Program program;
    private final HookValues values;
    private final HookSettings settings;

    HookProcess(Hook hook, Hook.Program program, HookValues values, HookSettings settings) {
        this.hook = hook;
        this.program = program;
        this.values = values;
        this.settings = settings;
    }

    /** Blocks until the process exits, or for the timeout plus up to two seconds to kill the process. */
    HookOutcome run(Duration timeout) {
        long startNanos = System.nanoTime();
        try {
            // Created with permissions 0600.
            Path script = Files.createTempFile("quorate-hook-", ".sh");
            try {
                Files.writeString(script, program.command().script(values, settings.shell()));
                return program.receivesEvent()
                        ? runWithEvent(script, timeout, startNanos)
                        : run(script, NULL_DEVICE, timeout, startNanos);
            } finally {
                Files.deleteIfExists(script);
            }
        } catch (IOException e) {
            return outcome(new HookOutcome.NotStarted(String.valueOf(e.getMessage())), startNanos, "");
        }
    }

    /** Passes the event in a file instead of a pipe, so that a hook that ignores its input cannot block the write. */
    private HookOutcome runWithEvent(Path script, Duration timeout, long startNanos) throws IOException {
        Path event = Files.createTempFile("quorate-event-", ".json");
        try {
            Files.writeString(event, EventJson.of(hook, values) + "\n");
            return run(script, event.toFile(), timeout, startNanos);
        } finally {
            Files.deleteIfExists(event);
        }
    }

    private HookOutcome run(Path script, File input, Duration timeout, long startNanos) throws IOException {
        Process process = ProcessStarter.start(processBuilder(script, input), timeout);
        OutputTail output = OutputTail.startReading(process.getInputStream());
        try {
            Termination termination = await(process, timeout);
            return outcome(termination, startNanos, output.text(OUTPUT_TIMEOUT));
        } catch (InterruptedException e) {
            ProcessGroup.kill(process);
            Thread.currentThread().interrupt();
            return outcome(new HookOutcome.Interrupted(), startNanos, output.text());
        }
    }

    private static Termination await(Process process, Duration timeout) throws InterruptedException {
        if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return new HookOutcome.Exited(process.exitValue());
        }
        ProcessGroup.terminate(process);
        return new HookOutcome.TimedOut(timeout);
    }

    private ProcessBuilder processBuilder(Path script, File input) {
        List<String> command = new ArrayList<>(List.of(settings.shell().program(), script.toString()));
        command.addAll(values.arguments());
        ProcessBuilder processBuilder = new ProcessBuilder(ProcessGroup.inNewGroup(command));
        processBuilder.redirectInput(input).redirectErrorStream(true);
        Map<String, String> environment = processBuilder.environment();
        environment.keySet().removeIf(name -> isWithheld(name, settings.withheldVariables()));
        environment.putAll(values.environment());
        return processBuilder;
    }

    /**
     * Whether to remove an environment variable from the hook's environment because it may hold a secret. That is so if
     * the configuration reads a secret from the variable, or if it is a Quorate or orchestrator variable whose name
     * suggests a secret.
     */
    private static boolean isWithheld(String name, Set<String> withheldVariables) {
        String upperCaseName = name.toUpperCase(Locale.ROOT);
        boolean hasProductPrefix = upperCaseName.startsWith("QUORATE_") || upperCaseName.startsWith("ORCHESTRATOR_");
        boolean looksSecret = upperCaseName.contains("PASSWORD")
                || upperCaseName.contains("SECRET")
                || upperCaseName.contains("TOKEN");
        return withheldVariables.contains(name) || (hasProductPrefix && looksSecret);
    }

    private HookOutcome outcome(Termination termination, long startNanos, String outputTail) {
        return new HookOutcome(hook, termination, Duration.ofNanos(System.nanoTime() - startNanos), outputTail);
    }
}
