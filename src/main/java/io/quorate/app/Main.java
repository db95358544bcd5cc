package io.quorate.app;

import io.quorate.app.command.AccessTokenCommand;
import io.quorate.app.command.BackupCommand;
import io.quorate.app.command.CheckConfigCommand;
import io.quorate.app.command.HashPasswordCommand;
import io.quorate.app.command.HooksCommand;
import io.quorate.app.command.ImportCommand;
import io.quorate.app.command.InitCommand;
import io.quorate.app.command.KvCommand;
import io.quorate.app.command.LegacyArguments;
import io.quorate.app.command.LocalCommand;
import io.quorate.app.command.PrepareCommand;
import io.quorate.app.command.ProxyConfigCommand;
import io.quorate.app.command.RaftCommand;
import io.quorate.app.command.RestoreCommand;
import io.quorate.app.command.RotatePasswordCommand;
import io.quorate.app.command.ServerCommand;
import io.quorate.app.command.WarmUpCommand;
import io.quorate.app.process.AkkaManifestLoader;
import io.quorate.app.process.ConsoleOutput;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.Version;
import io.quorate.base.dns.DnsCache;
import io.quorate.cli.LegacyCommandLine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of {@code bin/quorate}. */
@Command(
        name = "quorate",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        description = "Monitors MySQL replication topologies and fails them over.",
        subcommands = {
            InitCommand.class,
            PrepareCommand.class,
            ProxyConfigCommand.class,
            RotatePasswordCommand.class,
            ServerCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            KvCommand.class,
            RaftCommand.class,
            AccessTokenCommand.class,
            CheckConfigCommand.class,
            HashPasswordCommand.class,
            ImportCommand.class,
            HooksCommand.class,
            WarmUpCommand.class,
            CommandLine.HelpCommand.class
        },
        footer = {"", "To run a demo: quorate demo --failover", "To set up your own nodes: quorate init"})
public final class Main implements Runnable {

    private static final Set<String> NODE_COMMANDS = Set.of("server", "http", "kv", "hraftd");

    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before run()
    private CommandLine.Model.CommandSpec spec;

    private Main() {}

    /** Exits with 0 on success, 1 after a reported failure, and 2 for an invalid command line. */
    public static void main(String[] arguments) {
        DnsCache.lowerTtls();
        AkkaManifestLoader.install();
        List<String> args = List.of(arguments);
        useForkToStartProcesses();
        // Quorate closes its own connections. The driver's tracking would keep a 16 KiB buffer alive for each of them.
        System.getProperties().putIfAbsent("com.mysql.cj.disableAbandonedConnectionCleanup", "true");
        if (startsNode(args)) {
            ConsoleOutput.makeNonBlocking();
        }
        int status = LegacyCommandLine.matches(args) ? LocalCommand.run(args, System.err) : execute(args);
        ConsoleOutput.drain();
        System.exit(status);
    }

    /**
     * Makes the JVM start child processes, such as hooks, with {@code fork}. By default the JVM uses the JDK's
     * {@code jspawnhelper} program, which fails if the JDK package is upgraded while the JVM is running. Call this
     * method before any process is started, because the JVM reads the property only when it starts its first process.
     */
    private static void useForkToStartProcesses() {
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
    }

    private static boolean startsNode(List<String> args) {
        try {
            return !LegacyCommandLine.matches(args)
                    && LegacyArguments.translate(args).stream().limit(1).anyMatch(NODE_COMMANDS::contains);
        } catch (IllegalArgumentException reportedByExecute) {
            return false;
        }
    }

    public static int execute(List<String> args) {
        CommandLine commandLine = args.indexOf("server") == 0 ? serverCommandLine() : commandLine();
        boolean isLegacyCommandHelp = args.size() == 2
                && args.get(0).equals("help")
                && !commandLine.getSubcommands().containsKey(args.get(1));
        List<String> help = isLegacyCommandHelp ? LegacyCommandLine.help(args.get(1)) : List.of();
        if (!help.isEmpty()) {
            help.forEach(System.out::println);
            return CommandLine.ExitCode.OK;
        }
        try {
            return commandLine.execute(LegacyArguments.translate(args).toArray(String[]::new));
        } catch (IllegalArgumentException e) {
            System.err.println("quorate: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
    }

    public static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new Main());
        demoCommand().ifPresent(commandLine::addSubcommand);
        return configure(commandLine);
    }

    /** Leaves out the other commands, because describing them would delay the start of a node. */
    private static CommandLine serverCommandLine() {
        return configure(new CommandLine(CommandLine.Model.CommandSpec.create().name("quorate"))
                .addSubcommand(ServerCommand.class));
    }

    private static CommandLine configure(CommandLine commandLine) {
        return commandLine.setCaseInsensitiveEnumValuesAllowed(true).setExecutionExceptionHandler(Main::reportFailure);
    }

    /** Looks up the {@code demo} command by reflection, because it is in a separate jar that a server does not load. */
    private static Optional<Class<?>> demoCommand() {
        try {
            return Optional.of(Class.forName("io.quorate.demo.DemoCommand"));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    private static int reportFailure(Exception failure, CommandLine command, CommandLine.ParseResult result) {
        if (!isShuttingDown()) {
            command.getErr().println("quorate: " + ErrorText.of(failure));
        }
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    /**
     * Whether the JVM is shutting down, for example after Ctrl-C. Failures are then caused by the shutdown and are not
     * reported.
     */
    private static boolean isShuttingDown() {
        Thread dummyHook = new Thread(() -> {});
        try {
            Runtime.getRuntime().addShutdownHook(dummyHook);
            Runtime.getRuntime().removeShutdownHook(dummyHook);
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
