package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds problems that would keep a node from working although its configuration is valid. Only {@code check-config} and
 * {@code server} run these checks. Problems with paths are warnings rather than errors, because the node may later
 * run as a different user or on a different host.
 */
public final class UsabilityChecks {

    private final Configuration config;
    private final Path directory;
    private final Findings findings = new Findings(List.of());

    private UsabilityChecks(Configuration configuration, Path directory) {
        this.config = configuration;
        this.directory = directory;
    }

    /** @param directory the base of relative paths */
    public static List<Finding> of(Configuration configuration, Path directory) {
        UsabilityChecks checks = new UsabilityChecks(configuration, directory);
        checks.checkBackend();
        checks.checkTopologyAccount();
        checks.checkPaths();
        checks.checkForwarding();
        return checks.findings.sorted();
    }

    private boolean hasMysqlBackend() {
        return config.get(BackendKeys.BACKEND_DB).equals("mysql");
    }

    private void checkBackend() {
        if (!hasMysqlBackend()) {
            return;
        }
        for (Key<String> key : List.of(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE, BackendKeys.MYSQL_ORCHESTRATOR_USER)) {
            if (config.get(key).isEmpty()) {
                findings.error(
                        config.location(key).or(() -> config.location(BackendKeys.BACKEND_DB)),
                        key.name(),
                        key + " is not set, and BackendDB is \"mysql\"; set it, or set BackendDB to \"sqlite\" and name"
                                + " a SQLite3DataFile");
            }
        }
    }

    private void checkTopologyAccount() {
        if (config.get(TopologyKeys.MYSQL_TOPOLOGY_USER).isEmpty()) {
            warn(
                    TopologyKeys.MYSQL_TOPOLOGY_USER,
                    "is not set; name the account on the monitored servers (docs/prepare-servers.md)");
        } else if (config.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).reveal().isEmpty()
                && config.get(TopologyKeys.MYSQL_TOPOLOGY_SSL_CERT_FILE).isEmpty()) {
            warn(
                    TopologyKeys.MYSQL_TOPOLOGY_PASSWORD,
                    "is empty; set the password of the account on the monitored servers");
        }
        boolean hasReplicationUser = !config.get(TopologyKeys.REPLICATION_USER).isEmpty();
        boolean hasReplicationPassword =
                !config.get(TopologyKeys.REPLICATION_PASSWORD).reveal().isEmpty();
        if (hasReplicationUser && !hasReplicationPassword) {
            warn(TopologyKeys.REPLICATION_PASSWORD, "is empty; set the password of ReplicationUser");
        } else if (hasReplicationPassword && !hasReplicationUser) {
            warn(TopologyKeys.REPLICATION_USER, "is not set, so ReplicationPassword is not used");
        }
    }

    private void checkPaths() {
        if (!hasMysqlBackend() && !config.get(BackendKeys.SQLITE3_DATA_FILE).contains(":memory:")) {
            checkWritable(
                    BackendKeys.SQLITE3_DATA_FILE, file -> fileProblem(file).or(() -> parentProblem(file)));
        }
        if (config.get(RaftKeys.RAFT_ENABLED)) {
            checkWritable(RaftKeys.RAFT_DATA_DIR, UsabilityChecks::directoryProblem);
        }
        checkWritable(ProcessKeys.AUDIT_LOG_FILE, file -> Files.exists(file) ? fileProblem(file) : parentProblem(file));
        checkWritable(ProcessKeys.LISTEN_SOCKET, UsabilityChecks::parentProblem);
    }

    private void checkWritable(Key<String> key, Function<Path, Optional<String>> findProblem) {
        try {
            config.optionalText(key)
                    .map(text -> directory.resolve(text).toAbsolutePath())
                    .flatMap(findProblem)
                    .ifPresent(description ->
                            warn(key, "cannot be used: " + description + "; fix the path or choose another"));
        } catch (InvalidPathException e) {
            warn(key, "is not a valid file name");
        }
    }

    private static Optional<String> fileProblem(Path file) {
        if (Files.isDirectory(file)) {
            return Optional.of(file + " is a directory");
        }
        return Files.exists(file) ? accessProblem(file) : Optional.empty();
    }

    private static Optional<String> parentProblem(Path path) {
        return Optional.ofNullable(path.getParent()).flatMap(UsabilityChecks::directoryProblem);
    }

    /**
     * Checks that the directory is writable. The node creates a missing directory, so in that case the nearest existing
     * ancestor is checked.
     */
    private static Optional<String> directoryProblem(Path path) {
        if (!Files.exists(path)) {
            return parentProblem(path);
        }
        return Files.isDirectory(path) ? accessProblem(path) : Optional.of(path + " is not a directory");
    }

    private static Optional<String> accessProblem(Path path) {
        return Files.isWritable(path)
                ? Optional.empty()
                : Optional.of("the user " + System.getProperty("user.name") + " may not write to " + path);
    }

    private void checkForwarding() {
        boolean hasRemotePeers = config.get(RaftKeys.RAFT_ENABLED)
                && config.get(RaftKeys.RAFT_NODES).size() > 1
                && config.get(RaftKeys.RAFT_NODES).stream()
                        .flatMap(entry -> NodeAddress.parseWithOptionalNodeId(entry, 0).stream())
                        .anyMatch(node -> !node.isLoopback());
        if (!hasRemotePeers || !config.get(RaftKeys.HTTP_ADVERTISE).isEmpty()) {
            return;
        }
        String problem = "cannot be reached from other nodes, so they cannot forward requests when this node is leader;"
                + " listen on an address that they can reach (docs/security.md), or set HTTPAdvertise to a proxy's URL";
        if (!config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            warn(ProcessKeys.LISTEN_SOCKET, problem);
        } else if (config.isExplicitlySet(ProcessKeys.LISTEN_ADDRESS)
                && NodeAddress.parse(config.get(ProcessKeys.LISTEN_ADDRESS), 0)
                        .filter(NodeAddress::isLoopback)
                        .isPresent()) {
            warn(ProcessKeys.LISTEN_ADDRESS, problem);
        }
    }

    private void warn(Key<?> key, String problem) {
        findings.warning(config.location(key), key.name(), key + " " + problem);
    }
}
