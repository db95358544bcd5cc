package io.quorate.control.route.proxy.proxysql;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

/** Stands in for the admin interface of ProxySQL, on a free loopback port. See {@link StandInAdmin} for its SQL. */
public final class ProxySqlStandIn implements AutoCloseable {

    public static final String USER = "radmin";
    public static final String PASSWORD = "p'w\\ &=é-7c1f";

    private final StandInAdmin admin = new StandInAdmin();
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> clients = new CopyOnWriteArrayList<>();

    public ProxySqlStandIn(Optional<SSLContext> tls) throws IOException, SQLException {
        startThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    clients.add(client);
                    startThread(new StandInSession(client, admin, tls));
                }
            } catch (IOException e) {
                // The listener was closed.
            }
        });
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "proxysql-stand-in");
        thread.setDaemon(true);
        thread.start();
    }

    public InstanceKey address() {
        return new InstanceKey("127.0.0.1", listener.getLocalPort());
    }

    /** Runs a command as an operator would. */
    public List<List<String>> execute(String sql) throws SQLException {
        return admin.execute(sql).rows();
    }

    StandInAdmin admin() {
        return admin;
    }

    void dropConnections() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    @Override
    public void close() throws IOException, SQLException {
        listener.close();
        dropConnections();
        admin.close();
    }
}
