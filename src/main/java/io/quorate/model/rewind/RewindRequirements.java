package io.quorate.model.rewind;

import io.quorate.model.BinaryLog;
import io.quorate.model.Instance;
import io.quorate.model.Privileges;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a server needs for any rewind, whatever its errant transactions are. */
public final class RewindRequirements {

    /** @param problem completes a sentence whose subject is the server */
    public record Lack(String problem, String remedy) {}

    private RewindRequirements() {}

    public static boolean isSupported(ServerVersion version) {
        return version.isMariaDb() ? version.isAtLeast(10, 2, 0) : version.isAtLeast(8, 0, 0);
    }

    /** @param grants the output of {@code SHOW GRANTS} */
    public static List<ServerGrant.Privilege> missingPrivileges(List<String> grants, ServerVersion version) {
        return missingPrivileges(ServerGrant.Feature.REWIND, grants, version);
    }

    public static List<ServerGrant.Privilege> missingPrivileges(
            ServerGrant.Feature feature, List<String> grants, ServerVersion version) {
        Privileges privileges = new Privileges(grants);
        return ServerGrant.of(Set.of(feature)).stream()
                .flatMap(grant -> privileges.missing(grant, grant.scope(), version).stream())
                .toList();
    }

    /** The first requirement that the server's probe shows to be unmet. */
    public static Optional<Lack> findLack(Instance server) {
        BinaryLog log = server.binaryLog();
        if (!isSupported(server.version())) {
            return lack("runs " + server.version(), "Upgrade to MySQL 8.0 or MariaDB 10.2, or later");
        }
        if (!log.format().equals("ROW")) {
            return lack(
                    "has binlog_format = " + log.format(), "Set ROW on the replicas first, and then on the primary");
        }
        if (!log.rowImage().isEmpty() && !log.rowImage().startsWith("FULL")) {
            return lack("has binlog_row_image = " + log.rowImage(), "Set it to FULL");
        }
        if (!log.logsReplicaUpdates()) {
            return lack("does not log replicated transactions", "Turn log_replica_updates on");
        }
        return server.impairments().lacksRewindPrivileges()
                ? lack("does not grant the privileges of a rewind", "Run quorate prepare --with rewind")
                : Optional.empty();
    }

    private static Optional<Lack> lack(String problem, String remedy) {
        return Optional.of(new Lack(problem, remedy));
    }
}
