package io.quorate.app.command;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.setup.MySqlAccount;
import io.quorate.setup.RotationFiles;
import io.quorate.setup.RunningNodes;
import io.quorate.setup.SetupFolder;
import io.quorate.setup.prepare.PasswordRotation;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate rotate-password}: begins or continues a {@link PasswordRotation}. */
@Command(
        name = "rotate-password",
        mixinStandardHelpOptions = true,
        description =
                "Gives the replication or the monitoring account a new password on all clusters, without an outage.",
        footer = {
            "",
            "Repeat the command until it exits with 0; it says what to do in between.",
            "The administrator's password comes from " + AdminOptions.PASSWORD_VARIABLE + " or a prompt.",
            "Exit codes: 0 complete, 1 failed, 2 wrong usage, 3 something remains to do."
        })
public final class RotatePasswordCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Parameters(paramLabel = "ACCOUNT", description = "replication or monitoring.")
    private String accountLabel = "";

    @Option(
            names = "--setup",
            paramLabel = "DIR",
            description = "The folder that quorate init wrote. Default: ./" + SetupFolder.DEFAULT_NAME + ".")
    private Path setup = Path.of(SetupFolder.DEFAULT_NAME);

    @Mixin
    private AdminOptions admin = new AdminOptions();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for a cluster's replicas to apply a change. Default: 60.")
    private int waitSeconds = 60;

    @Option(
            names = "--force",
            description = "Let commits wait while a replica reconnects, if too few other replicas acknowledge them.")
    private boolean allowsPause;

    @Option(
            names = "--ignore-unknown-replicas",
            description =
                    "Drop the old password although clients that the nodes do not know read binary logs with the account.")
    private boolean ignoresUnknownReplicas;

    @Option(names = "--cancel", description = "Return to the old password of a rotation that is not complete.")
    private boolean cancels;

    @Option(names = "--yes", description = "Begin without asking.")
    private boolean isConfirmed;

    private final Map<String, String> environment;
    private final Optional<Console> terminal;

    public RotatePasswordCommand() {
        this(System.getenv(), Terminals.console());
    }

    public RotatePasswordCommand(Map<String, String> environment, Optional<Console> terminal) {
        this.environment = environment;
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        MySqlAccount account = Stream.of(MySqlAccount.values())
                .filter(candidate -> candidate.label().equals(accountLabel))
                .findFirst()
                .orElseThrow(() -> usage("'" + accountLabel + "' is not an account; choose replication or monitoring"));
        if (waitSeconds < 0) {
            throw usage("--wait must not be negative");
        }
        SetupFolder folder = new SetupFolder(setup, Features.configEnvironment());
        RotationFiles files = new RotationFiles(folder, account);
        Configuration config = files.requireRotatable();
        PasswordRotation.Options options = new PasswordRotation.Options(
                new Accounts.Account(config.get(account.userKey()), config.get(account.passwordKey())),
                admin.ssh(),
                Duration.ofSeconds(waitSeconds),
                allowsPause,
                ignoresUnknownReplicas);
        PasswordRotation rotation = new PasswordRotation(
                files,
                new RunningNodes(folder, environment),
                options,
                spec.commandLine().getOut());
        MySqlSettings settings = MySqlSettingsMapper.settings(config);
        Accounts.Account administrator = admin.account(environment, terminal);
        return (cancels
                        ? rotation.cancel(settings, administrator)
                        : rotation.run(settings, administrator, this::confirm))
                .exitCode;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private boolean confirm() {
        boolean isAccepted = isConfirmed
                || terminal.map(console -> console.readLine("%nBegin the rotation? [y/N] "))
                        .filter(answer -> answer.strip().matches("(?i)y|yes"))
                        .isPresent();
        if (!isAccepted) {
            spec.commandLine()
                    .getOut()
                    .println("\nNothing was changed."
                            + (terminal.isPresent() ? "" : " There is no terminal to ask on; add --yes to begin."));
            spec.commandLine().getOut().flush();
        }
        return isAccepted;
    }
}
