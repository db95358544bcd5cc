package io.quorate.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the privileges that the topology account needs to promote or repoint a server. Later versions split
 * {@code SUPER} into separate privileges, and either form is accepted where the server honors it. {@code SHOW GRANTS}
 * includes the privileges of the session's active roles.
 */
public final class Privileges {

    private static final Pattern GLOBAL_GRANT =
            Pattern.compile("^GRANT (.+?) ON \\*\\.\\* TO ", Pattern.CASE_INSENSITIVE);

    /** Needed for {@code RESET REPLICA}. */
    private static final List<String> RESET_PRIVILEGES = List.of("RELOAD");

    private static final List<String> REPLICATION_PRIVILEGES =
            List.of("REPLICATION_SLAVE_ADMIN", "REPLICATION SLAVE ADMIN", "REPLICATION REPLICA ADMIN");
    private static final List<String> READ_ONLY_PRIVILEGES =
            List.of("SYSTEM_VARIABLES_ADMIN", "READ_ONLY ADMIN", "READ ONLY ADMIN");

    /**
     * MySQL requires this privilege to kill an applier thread that is waiting for the rest of a transaction. Without
     * the kill, stopping that thread takes a minute.
     */
    private static final String SYSTEM_USER = "SYSTEM_USER";

    private Privileges() {}

    /**
     * Returns the missing privileges, under the names that the server version uses.
     *
     * @param grants the output of {@code SHOW GRANTS}
     */
    public static List<String> missingPrivileges(List<String> grants, ServerVersion version) {
        Set<String> grantedPrivileges = globalPrivileges(grants);
        List<String> missingPrivileges = new ArrayList<>();
        if (!grantedPrivileges.contains("ALL PRIVILEGES") && !grantedPrivileges.contains("ALL")) {
            addIfMissing(missingPrivileges, grantedPrivileges, RESET_PRIVILEGES, "RELOAD");
            boolean hasSplitSuperPrivilege =
                    version.isMariaDb() ? version.isAtLeast(10, 5, 0) : version.isAtLeast(8, 0, 0);
            // MariaDB took READ_ONLY ADMIN out of SUPER in 10.11, and the other split privileges in 11.0.
            boolean hasSuper = grantedPrivileges.contains("SUPER");
            if (!hasSuper || (version.isMariaDb() && version.isAtLeast(11, 0, 1))) {
                addIfMissing(
                        missingPrivileges,
                        grantedPrivileges,
                        REPLICATION_PRIVILEGES,
                        hasSplitSuperPrivilege ? replicationPrivilegeName(version) : "SUPER");
            }
            if (!hasSuper || (version.isMariaDb() && version.isAtLeast(10, 11, 0))) {
                addIfMissing(
                        missingPrivileges,
                        grantedPrivileges,
                        READ_ONLY_PRIVILEGES,
                        hasSplitSuperPrivilege ? readOnlyPrivilegeName(version) : "SUPER");
            }
            if (!version.isMariaDb() && version.isAtLeast(8, 0, 16)) {
                addIfMissing(missingPrivileges, grantedPrivileges, List.of(SYSTEM_USER), SYSTEM_USER);
            }
        }
        return missingPrivileges.stream().distinct().toList();
    }

    /** @param grants the output of {@code SHOW GRANTS} */
    public static boolean allowsShutdown(List<String> grants) {
        return globalPrivileges(grants).stream().anyMatch(List.of("SHUTDOWN", "ALL PRIVILEGES", "ALL")::contains);
    }

    private static Set<String> globalPrivileges(List<String> grants) {
        Set<String> grantedPrivileges = new HashSet<>();
        for (String grant : grants) {
            Matcher globalGrant = GLOBAL_GRANT.matcher(grant);
            if (globalGrant.find()) {
                Arrays.stream(globalGrant.group(1).split(","))
                        .map(name -> name.strip().toUpperCase(Locale.ROOT))
                        .forEach(grantedPrivileges::add);
            }
        }
        return grantedPrivileges;
    }

    /**
     * Whether a promotion fails without the privilege.
     *
     * @param makesWritable whether the promotion resets replication and clears {@code read_only}
     */
    public static boolean isRequired(String privilege, boolean makesWritable) {
        return !privilege.equals(SYSTEM_USER)
                && (makesWritable
                        || !(RESET_PRIVILEGES.contains(privilege) || READ_ONLY_PRIVILEGES.contains(privilege)));
    }

    private static void addIfMissing(
            List<String> missingPrivileges, Set<String> grantedPrivileges, List<String> alternatives, String name) {
        if (alternatives.stream().noneMatch(grantedPrivileges::contains)) {
            missingPrivileges.add(name);
        }
    }

    private static String replicationPrivilegeName(ServerVersion version) {
        return version.isMariaDb() ? "REPLICATION SLAVE ADMIN" : "REPLICATION_SLAVE_ADMIN";
    }

    private static String readOnlyPrivilegeName(ServerVersion version) {
        return version.isMariaDb() ? "READ_ONLY ADMIN" : "SYSTEM_VARIABLES_ADMIN";
    }
}
