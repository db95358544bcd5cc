package io.quorate.app.command;

import io.quorate.app.process.NodeIdentity;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.cli.LegacyCommandLine;
import io.quorate.client.ServerKey;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.LoadResult;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.http.HttpSettings;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * {@code quorate -c command}: runs one of orchestrator's commands against the local node that the configuration
 * describes. Like orchestrator, this command refuses to run if Raft is enabled. In that case, use
 * {@code quorate-client}, which finds the leader.
 */
public final class LocalCommand {

    private LocalCommand() {}

    /**
     * Runs the command and returns the exit code.
     *
     * @param err receives the reason for a refusal
     */
    public static int run(List<String> arguments, PrintStream err) {
        LegacyCommandLine commandLine;
        try {
            commandLine = LegacyCommandLine.parse(arguments);
        } catch (IllegalArgumentException e) {
            return refuse(String.valueOf(e.getMessage()), err);
        }
        ConfigurationLoader loader = new ConfigurationLoader(Features.configEnvironment());
        LoadResult result = commandLine.configFiles().isEmpty()
                ? loader.loadDefaultFiles()
                : loader.load(commandLine.configFiles().stream().map(Path::of).toList());
        Optional<Configuration> configuration = result.configuration();
        if (configuration.isEmpty()) {
            result.findings().forEach(err::println);
            return 1;
        }
        if (configuration.get().get(RaftKeys.RAFT_ENABLED) && !commandLine.ignoresRaft()) {
            return refuse(
                    "RaftEnabled: the configuration describes a Raft cluster member, and this command"
                            + " would query only that node. Use quorate-client, which finds the leader, or pass"
                            + " -ignore-raft-setup",
                    err);
        }
        HttpSettings http = HttpSettingsMapper.settings(configuration.get());
        ServerKey localServer =
                new ServerKey(NodeIdentity.hostname(), configuration.get().get(TopologyKeys.DEFAULT_INSTANCE_PORT));
        return commandLine.run(
                nodeAddress(configuration.get(), http), localServer, clientEnvironment(configuration.get(), http));
    }

    private static int refuse(String reason, PrintStream err) {
        err.println("quorate: " + reason);
        return 1;
    }

    /** The address at which the configured node is reached from its own machine. */
    private static String nodeAddress(Configuration configuration, HttpSettings http) {
        Optional<String> socket = configuration.optionalText(ProcessKeys.LISTEN_SOCKET);
        if (socket.isPresent()) {
            return "unix:" + Path.of(socket.get()).toAbsolutePath()
                    + (http.urlPrefix().isEmpty() ? "" : ":" + http.urlPrefix());
        }
        String host = http.listenHost();
        boolean isWildcard = host.isEmpty() || host.equals("0.0.0.0") || host.equals("::") || host.equals("[::]");
        String scheme = configuration.get(HttpSecurityKeys.USE_SSL) ? "https://" : "http://";
        return scheme + (isWildcard ? "127.0.0.1" : host) + ":" + http.listenPort() + http.urlPrefix();
    }

    /**
     * Returns the environment variables for the client: those of this process, with the credentials and the CA file
     * taken from the node's configuration if they are set there.
     */
    private static Map<String, String> clientEnvironment(Configuration configuration, HttpSettings http) {
        Map<String, String> clientEnvironment = new TreeMap<>(System.getenv());
        if (!http.authentication().user().isEmpty()) {
            clientEnvironment.put("QUORATE_AUTH_USER", http.authentication().user());
            clientEnvironment.put("QUORATE_AUTH_PASSWORD", http.authentication().password());
        }
        configuration
                .optionalText(HttpSecurityKeys.SSL_CA_FILE)
                .filter(file -> configuration.get(HttpSecurityKeys.USE_SSL))
                .ifPresent(file -> clientEnvironment.put("QUORATE_CA", file));
        return clientEnvironment;
    }
}
