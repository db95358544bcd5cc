package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.model.Member;
import io.quorate.model.ServerGrant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The privileges that the topology account lacks on a server, from its grants and from refused probe statements. */
public final class MissingGrants {

    /** The key of the refused {@code SHOW REPLICAS} in {@link ServerImpairments#queryErrors()}. */
    private static final String REPLICA_LIST_QUERY = "the list of replicas";

    /** The text of error 1227. Where it lists alternatives, the last one is the narrowest privilege. */
    private static final Pattern ACCESS_DENIED =
            Pattern.compile("you need \\(at least one of\\) the (?:[A-Z_ ]+, )*([A-Z_ ]+) privilege");

    private MissingGrants() {}

    public static List<String> of(Member server) {
        List<String> forFailover = server.instance()
                .map(instance -> instance.impairments().missingPrivileges())
                .orElse(List.of());
        Optional<String> forProbe =
                server.observation().failure().flatMap(failure -> privilegeNamedIn(failure.message()));
        Set<String> privileges = new LinkedHashSet<>();
        forProbe.ifPresent(privileges::add);
        replicaListPrivilege(server).ifPresent(privileges::add);
        privileges.addAll(forFailover);
        return List.copyOf(privileges);
    }

    /** Whether the server refuses to list its replicas, so that it may have replicas that Quorate does not know. */
    public static boolean hidesReplicas(Member server) {
        return replicaListPrivilege(server).isPresent();
    }

    private static Optional<String> replicaListPrivilege(Member server) {
        return server.instance()
                .map(instance -> instance.impairments().queryErrors().get(REPLICA_LIST_QUERY))
                .flatMap(MissingGrants::privilegeNamedIn);
    }

    private static Optional<String> privilegeNamedIn(String serverError) {
        Matcher matcher = ACCESS_DENIED.matcher(serverError);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /**
     * SQL that grants the privileges to the user at each of its hosts, which Quorate may not be able to read.
     *
     * @param addsProcess whether to grant {@code PROCESS} too, which finds replicas that set no {@code report_host}. A
     *     server reports no error when that privilege is missing.
     */
    public static String statement(List<String> privileges, boolean addsProcess, String user) {
        String quotedUser = "'" + user.replace("\\", "\\\\").replace("'", "''") + "'";
        return "SELECT CONCAT('GRANT " + (addsProcess ? ServerGrant.PROCESS.mySqlNames() + ", " : "")
                + String.join(", ", privileges)
                + " ON *.* TO ', GROUP_CONCAT(QUOTE(user), '@', QUOTE(host))) INTO @g FROM mysql.user WHERE user = "
                + quotedUser + "; PREPARE g FROM @g; EXECUTE g;";
    }
}
