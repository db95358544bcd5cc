package io.quorate.cli;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs typical commands against a built-in stub server, so that the JVM can record their classes in a class data
 * sharing (CDS) archive, which makes the client start faster.
 */
public final class WarmUp {

    private static final String SERVERS_JSON = """
        [{"Key":{"Hostname":"db1","Port":3306},"MasterKey":{"Hostname":"","Port":0},"ServerUUID":"u","Version":"8.0",\
        "ReadOnly":false,"ReplicationLagSeconds":{"Int64":0,"Valid":false},"Problems":["errant_gtid"],"ReplicationDepth":0}]\
        """;

    private static final String CLUSTER_TREE_JSON = """
        {"name":"db1:3306","alias":"shop","severity":"ok","findings":[],"members":[\
        {"key":"db1:3306","isReachable":true,"isReadOnly":false},\
        {"key":"db2:3306","source":"db1:3306","isReachable":true,"lagSeconds":0,"problems":[],"isReplicating":true}]}\
        """;

    private static final String FINDINGS_JSON = """
        {"now":"2026-03-01T10:00:25.5Z","severity":"info","service":[],"clusters":[{"alias":"shop","findings":[\
        {"severity":"info","cluster":"shop","message":"m","since":"2026-03-01T10:00:00Z",\
        "action":{"description":"d","command":"c"}},\
        {"severity":"warning","isSilenced":true,"message":"m"}]}]}\
        """;

    private static final String OK_RESPONSE_JSON =
            "{\"Code\":\"OK\",\"Message\":\"\",\"Details\":{\"Hostname\":\"db1\",\"Port\":3306}}";

    private WarmUp() {}

    /** Exits with 0 if all commands succeeded. */
    public static void main(String[] arguments) throws IOException {
        // These two objects are created only to load their classes. The commands below use substitutes, so that the
        // user's environment cannot affect the archive.
        var _ = new SystemTerminal();
        var _ = Environment.ofProcess();
        try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread serverThread = new Thread(() -> serve(server), "warm-up");
            serverThread.setDaemon(true);
            serverThread.start();
            String address = "http://127.0.0.1:" + server.getLocalPort();
            int failures = runClient(/* isInteractive= */ false, "-c", "all-instances", "-U", address)
                    + runClient(/* isInteractive= */ true, "all-instances", "-U", address)
                    + runClient(/* isInteractive= */ true, "topology", "shop", "-U", address + " " + address)
                    + runClient(/* isInteractive= */ false, "-c", "end-downtime", "-i", "db1", "-U", address)
                    + runClient(/* isInteractive= */ true, "health", "--output", "json", "-U", address)
                    + runClient(/* isInteractive= */ true, "status", "-U", address + " " + address)
                    + runClient(/* isInteractive= */ true, "help");
            Runtime.getRuntime().halt(failures == 0 ? 0 : 1);
        }
    }

    private static int runClient(boolean isInteractive, String... arguments) {
        Environment environment = new Environment(Map.of(), "quorate-client", "me");
        return ClientMain.run(List.of(arguments), environment, new SilentTerminal(isInteractive));
    }

    private static void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
                String requestLine = String.valueOf(in.readLine());
                String line = requestLine;
                while (line != null && !line.isEmpty()) {
                    line = in.readLine();
                }
                String body = responseBody(requestLine);
                String headers =
                        "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + body.length();
                socket.getOutputStream().write((headers + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            } catch (IOException serverClosed) {
                return;
            }
        }
    }

    private static String responseBody(String requestLine) {
        if (requestLine.contains("all-instances")) {
            return SERVERS_JSON;
        }
        if (requestLine.contains("v2/findings")) {
            return FINDINGS_JSON;
        }
        return requestLine.contains("v2/cluster") ? CLUSTER_TREE_JSON : OK_RESPONSE_JSON;
    }

    private record SilentTerminal(boolean isInteractive, PrintStream out) implements Terminal {

        SilentTerminal(boolean isInteractive) {
            this(isInteractive, new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8));
        }

        @Override
        public PrintStream err() {
            return out;
        }

        @Override
        public boolean isUnicode() {
            return true;
        }

        @Override
        public boolean pause(Duration length) {
            return false;
        }
    }
}
