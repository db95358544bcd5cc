package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Names the keys that need a decision only if a server offers no TLS, which the files do not show. A new installation
 * needs no such note, because {@code quorate prepare} gives its servers certificates.
 */
final class UpgradeNotes {

    private UpgradeNotes() {}

    /** @param directory the base of relative paths */
    static List<Finding> of(Configuration config, Path directory) {
        Findings findings = new Findings(List.of());
        boolean hasMySqlBackend = config.get(BackendKeys.BACKEND_DB).equals("mysql");
        if ((hasMySqlBackend || mayHaveLocalStore(config, directory))
                && !config.isExplicitlySet(TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS)
                && config.get(TopologyKeys.MYSQL_TOPOLOGY_USE_MIXED_TLS)) {
            findings.note(
                    Optional.empty(),
                    TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS.name(),
                    TopologyKeys.MYSQL_TOPOLOGY_USE_MUTUAL_TLS
                            + " is not set, so takeovers and rejoins are refused on a server without TLS, such as"
                            + " MariaDB before 11.4. If you have one, run quorate prepare, or set the key to false"
                            + " (docs/reference/mysql-tls.md)");
        }
        if (hasMySqlBackend && !config.isExplicitlySet(BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS)) {
            findings.note(
                    Optional.empty(),
                    BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS.name(),
                    BackendKeys.MYSQL_ORCHESTRATOR_USE_MUTUAL_TLS
                            + " is not set, so a caching_sha2_password login to a remote backend needs TLS. If the"
                            + " backend has none, enable it there, or set the key to false");
        }
        return findings.sorted();
    }

    /** A store that this user may not look at counts as present. */
    private static boolean mayHaveLocalStore(Configuration config, Path directory) {
        try {
            return Stream.of(BackendKeys.SQLITE3_DATA_FILE, RaftKeys.RAFT_DATA_DIR)
                    .flatMap(key -> config.optionalText(key).stream())
                    .anyMatch(path -> !Files.notExists(directory.resolve(path)));
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
