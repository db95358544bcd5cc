package io.quorate.demo.sandbox;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Connections to a sandbox server's own port, as root. */
final class RootConnection {

    private static final String OPTIONS =
            "?user=root&sslMode=DISABLED&allowPublicKeyRetrieval=true&connectTimeout=5000&socketTimeout=60000"
                    + "&useLocalSessionState=true&cacheServerConfiguration=false&tcpNoDelay=true";

    private RootConnection() {}

    static Connection open(String host, int port) throws SQLException {
        return DriverManager.getConnection("jdbc:mysql://" + host + ":" + port + "/" + OPTIONS);
    }

    /** Whether root can log in. Tries a plain TCP connection first, which is cheap while the server is starting. */
    static boolean isReady(String host, int port) {
        return isListening(host, port) && acceptsLogin(host, port);
    }

    private static boolean isListening(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), 1000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean acceptsLogin(String host, int port) {
        try (Connection connection = open(host, port)) {
            return connection.isValid(5);
        } catch (SQLException e) {
            return false;
        }
    }
}
