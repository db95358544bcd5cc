package example;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Argument: a JDBC URL. Prints the port of the server that it leads to. */
public final class PrimaryPort {
    public static void main(String[] arguments) throws SQLException {
        try (Connection connection = DriverManager.getConnection(arguments[0]);
                ResultSet rows = connection.createStatement().executeQuery("SELECT @@port")) {
            rows.next();
            System.out.println(rows.getInt(1));
        }
    }
}
