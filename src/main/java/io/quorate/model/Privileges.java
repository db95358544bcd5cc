package io.quorate.model;

import io.quorate.model.ServerGrant.Privilege;
import io.quorate.model.ServerGrant.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the output of {@code SHOW GRANTS} with the {@linkplain Grant table of grants}. Later versions split
 * {@code SUPER} into separate privileges, and either form is accepted where the server honors it. {@code SHOW GRANTS}
 * includes the privileges of the session's active roles.
 */
public final class Privileges {

    private static final String NAME = "(\\*|`(?:[^`]|``)+`|\"(?:[^\"]|\"\")+\"|[^\\s.]+)";
    private static final Pattern GRANT =
            Pattern.compile("^GRANT (.+?) ON " + NAME + "\\." + NAME + " TO ", Pattern.CASE_INSENSITIVE);

    /** Maps the names that {@code SHOW GRANTS} may print to those of the table. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "REPLICATION REPLICA ADMIN", "REPLICATION SLAVE ADMIN",
            "READ ONLY ADMIN", "READ_ONLY ADMIN",
            "SLAVE MONITOR", "REPLICA MONITOR",
            "ALL", "ALL PRIVILEGES");

    private final List<Privilege> granted = new ArrayList<>();

    /** @param grants the output of {@code SHOW GRANTS} */
    public Privileges(List<String> grants) {
        for (String grant : grants) {
            Matcher matcher = GRANT.matcher(grant);
            if (matcher.find()) {
                // The schema is a LIKE pattern, in which an underscore may be escaped.
                String schema = unquote(matcher.group(2)).replace("\\_", "_");
                Scope scope = new Scope(schema, unquote(matcher.group(3)));
                Stream.of(matcher.group(1).split(","))
                        .map(name -> name.strip().toUpperCase(Locale.ROOT))
                        .forEach(name -> granted.add(new Privilege(SYNONYMS.getOrDefault(name, name), scope)));
            }
        }
    }

    private static String unquote(String name) {
        String quote = name.substring(0, 1);
        return "`\"".contains(quote) && name.length() > 1
                ? name.substring(1, name.length() - 1).replace(quote + quote, quote)
                : name;
    }

    public boolean has(String name, Scope scope) {
        return granted.stream()
                .filter(privilege ->
                        privilege.name().equals(name) || privilege.name().equals("ALL PRIVILEGES"))
                .anyMatch(privilege -> privilege.scope().contains(scope)
                        || (privilege.scope().schema().equals("%") && !scope.equals(Scope.GLOBAL)));
    }

    /** The privileges of the grant that the account lacks. */
    public List<Privilege> missing(ServerGrant grant, Scope scope, ServerVersion version) {
        if (grant.isIncludedInSuper(version) && has("SUPER", Scope.GLOBAL)) {
            return List.of();
        }
        // MySQL 8.2 and 8.3 have both names.
        if (grant == ServerGrant.DEFINER && has(ServerGrant.OLD_DEFINER_PRIVILEGE, Scope.GLOBAL)) {
            return List.of();
        }
        return grant.privileges(version, scope).stream()
                .filter(privilege -> !has(privilege.name(), scope))
                .toList();
    }

    public boolean allows(ServerGrant grant, ServerVersion version) {
        return missing(grant, grant.scope(), version).isEmpty();
    }

    /**
     * Returns the privileges that the account lacks to promote or repoint a server, under the names that the server
     * version uses.
     *
     * @param grants the output of {@code SHOW GRANTS}
     */
    public static List<String> missingPrivileges(List<String> grants, ServerVersion version) {
        Privileges privileges = new Privileges(grants);
        return Stream.of(ServerGrant.RELOAD, ServerGrant.REPLICATION, ServerGrant.READ_ONLY, ServerGrant.KILL_APPLIER)
                .flatMap(grant -> privileges.missing(grant, grant.scope(), version).stream())
                .map(Privilege::name)
                .distinct()
                .toList();
    }

    /** The privilege to grant for such statements; empty if the output of {@code SHOW GRANTS} allows them. */
    public static Optional<String> missingFor(ServerGrant grant, List<String> grants, ServerVersion version) {
        return new Privileges(grants).allows(grant, version) ? Optional.empty() : grant.nameOn(version);
    }

    /**
     * Whether a promotion fails without the privilege. Without {@link ServerGrant#KILL_APPLIER}, it only takes up to a minute
     * longer.
     *
     * @param makesWritable whether the promotion resets replication and clears {@code read_only}
     */
    public static boolean isRequired(String privilege, boolean makesWritable) {
        return !ServerGrant.KILL_APPLIER.isNamed(privilege)
                && (makesWritable
                        || !(ServerGrant.RELOAD.isNamed(privilege) || ServerGrant.READ_ONLY.isNamed(privilege)));
    }

    /** For a grant that has the same name on every version, or is needed only on current MySQL. */
    public static boolean includes(List<String> grants, ServerGrant grant) {
        return new Privileges(grants).has(grant.mySqlNames(), grant.scope());
    }
}
