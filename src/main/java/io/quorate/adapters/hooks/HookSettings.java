package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.OnFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/** The parsed hook configuration. */
public final class HookSettings {

    /**
     * The secrets that must not reach hooks or recovery timelines.
     *
     * @param variables the environment variables that configured secrets were read from; they are removed from the
     *     hooks' environment
     * @param texts the secret values
     */
    public record ConfiguredSecrets(Set<String> variables, Collection<String> texts) {

        public ConfiguredSecrets {
            variables = Set.copyOf(variables);
            texts = List.copyOf(texts);
        }
    }

    private final Map<HookPoint, List<Hook>> hooks;
    private final Shell shell;
    private final Duration timeout;
    private final Set<String> withheldVariables;
    private final Redaction redaction;

    private HookSettings(
            Map<HookPoint, List<Hook>> hooks,
            Shell shell,
            Duration timeout,
            Set<String> withheldVariables,
            Redaction redaction) {
        this.hooks = hooks;
        this.shell = shell;
        this.timeout = timeout;
        this.withheldVariables = withheldVariables;
        this.redaction = redaction;
    }

    /** Like {@link #ofDefinitions}, for commands given as plain strings. */
    public static HookSettings of(
            Map<HookPoint, List<String>> commands, String shell, Duration timeout, Set<String> withheldVariables) {
        Map<HookPoint, List<HookDefinition>> definitions = new EnumMap<>(HookPoint.class);
        commands.forEach((point, list) -> definitions.put(
                point, list.stream().map(HookDefinition::ofPlainString).toList()));
        return ofDefinitions(definitions, shell, timeout, new ConfiguredSecrets(withheldVariables, List.of()), file -> {
            throw new IllegalArgumentException("cannot read CA certificates: " + file);
        });
    }

    /**
     * Builds the settings from the configuration.
     *
     * @param definitions the hooks of each point, in order; points without hooks may be omitted
     * @param shell {@code ProcessesShellCommand}, which is run with the script file as its argument
     * @param timeout {@code HookTimeoutSeconds}, the default timeout for one attempt of a synchronous hook
     * @param trustLoader loads a PEM file of CA certificates; called during this method for each HTTPS webhook that
     *     has a CA file
     * @throws IllegalArgumentException if a setting is invalid
     */
    public static HookSettings ofDefinitions(
            Map<HookPoint, List<HookDefinition>> definitions,
            String shell,
            Duration timeout,
            ConfiguredSecrets configuredSecrets,
            Function<Path, SSLContext> trustLoader) {
        if (shell.isBlank()) {
            throw new IllegalArgumentException("ProcessesShellCommand is empty: set it to a shell, such as bash");
        }
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("HookTimeoutSeconds is %s, but must be above 0".formatted(timeout));
        }
        HookParser parser = new HookParser(trustLoader);
        Map<HookPoint, List<Hook>> hooks = new EnumMap<>(HookPoint.class);
        definitions.forEach((point, list) -> hooks.put(point, parser.parseHooks(point, list)));
        List<String> secrets = new ArrayList<>(configuredSecrets.texts());
        secrets.addAll(parser.secrets());
        return new HookSettings(
                hooks,
                new Shell(shell.strip()),
                timeout,
                configuredSecrets.variables(),
                Redaction.of(secrets, System.getenv(), configuredSecrets.variables()));
    }

    public List<Hook> hooks(HookPoint point) {
        return hooks.getOrDefault(point, List.of());
    }

    public Duration timeout() {
        return timeout;
    }

    /** Warnings about likely configuration mistakes, one line each, to be logged at startup. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        boolean needsShell =
                hooks.values().stream().flatMap(List::stream).anyMatch(hook -> hook.action() instanceof Hook.Program);
        if (!shell.isFound() && needsShell) {
            warnings.add("ProcessesShellCommand: '" + shell.program() + "' is not on the PATH: every hook will fail");
        }
        if (!shell.isPosix() && needsShell) {
            warnings.add("ProcessesShellCommand: '" + shell.program() + "' is not a known POSIX shell, so"
                    + " characters in placeholder values other than letters, digits, spaces and"
                    + " _.:,/@%+=- become '_'");
        }
        hooks.values().stream()
                .flatMap(List::stream)
                .flatMap(hook -> hook.warnings().stream())
                .forEach(warning -> warnings.add(warning.toString()));
        return List.copyOf(warnings);
    }

    /** Returns a warning if the shell is missing and a hook that needs it would therefore veto a failover. */
    public Optional<String> missingShellWarning() {
        boolean hasVetoingCommand = hooks.values().stream()
                .flatMap(List::stream)
                .filter(hook -> hook.point().canVeto()
                        && hook.point() != HookPoint.PRE_GRACEFUL_TAKEOVER
                        && hook.point() != HookPoint.COPY
                        && hook.point() != HookPoint.RESTART)
                .anyMatch(hook -> hook.action() instanceof Hook.Program
                        && hook.onFailure() == OnFailure.VETO
                        && !hook.isAsynchronous());
        return hasVetoingCommand && !shell.isFound()
                ? Optional.of("'" + shell.program()
                        + "' is not on the PATH: the pre-failover hooks would fail and veto the failover")
                : Optional.empty();
    }

    Shell shell() {
        return shell;
    }

    Set<String> withheldVariables() {
        return withheldVariables;
    }

    Redaction redaction() {
        return redaction;
    }
}
