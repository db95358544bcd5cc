package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.sql.Row;
import java.util.List;
import java.util.Optional;

/**
 * The address at which a server accepts administrators when {@code max_connections} is reached: MySQL's administrative
 * interface (8.0.14 and later, if {@code admin_address} is set), or the extra port of MariaDB and Percona Server.
 *
 * @param host empty for the server's own host
 */
public record AdminInterface(String host, int port) {

    /** @param variables rows of {@code SHOW VARIABLES} */
    public static Optional<AdminInterface> fromVariables(List<Row> variables) {
        String adminHost = value(variables, "admin_address").replaceFirst("/.*", "");
        int adminPort = port(variables, "admin_port");
        if (!adminHost.isEmpty() && adminPort > 0) {
            return Optional.of(new AdminInterface(adminHost, adminPort));
        }
        int extraPort = port(variables, "extra_port");
        return extraPort > 0 ? Optional.of(new AdminInterface("", extraPort)) : Optional.empty();
    }

    private static int port(List<Row> variables, String name) {
        return (int) Row.parse(value(variables, name)).orElse(0);
    }

    private static String value(List<Row> variables, String name) {
        return variables.stream()
                .filter(row -> row.textOrEmpty("variable_name").equalsIgnoreCase(name))
                .map(row -> row.textOrEmpty("value").trim())
                .findFirst()
                .orElse("");
    }
}
