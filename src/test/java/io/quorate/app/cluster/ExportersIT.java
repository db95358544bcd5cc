package io.quorate.app.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.client.ClientTls;
import io.quorate.http.CertificateFiles;
import io.quorate.jmx.JmxClient;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.rmi.ssl.SslRMIClientSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node process with Graphite, syslog and JMX over TLS enabled in its configuration file. */
@Tag(Rotation.TAG)
class ExportersIT {

    private static final int TIMEOUT_MILLIS = 90_000;

    @TempDir
    private Path folder;

    @Test
    void exportsToGraphiteAndSyslogAndServesJmxOverTls() throws Exception {
        CertificateFiles.create(folder).issueCertificate("node", "dba");
        try (ServerSocket graphite = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                DatagramSocket syslog = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            graphite.setSoTimeout(TIMEOUT_MILLIS);
            syslog.setSoTimeout(TIMEOUT_MILLIS);
            Process node = startNode(graphite.getLocalPort(), syslog.getLocalPort());
            try {
                disableRecoveriesOverTls(
                        Integer.parseInt(awaitSyslogMessage(syslog, "<14>.* quorate.*JMX listens on \\S+:(\\d+)")));
                assertThat(awaitSyslogMessage(syslog, "auditType:(\\S+) .*jmx:dba"))
                        .isEqualTo("disable-global-recoveries");
                try (Socket graphiteConnection = graphite.accept()) {
                    assertThat(new String(graphiteConnection.getInputStream().readAllBytes(), UTF_8).lines())
                            .allMatch(line -> line.matches("sys\\.[\\w-]+\\.[\\w.]+ \\d+ \\d{10}"))
                            .anyMatch(line -> line.contains(".health.is_healthy.value 1 "));
                }
            } finally {
                node.destroyForcibly().waitFor();
            }
        }
    }

    private Process startNode(int graphitePort, int syslogPort) throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.json"),
                new ObjectMapper()
                        .createObjectNode()
                        .put("ListenAddress", "127.0.0.1:0")
                        .put("BackendDB", "sqlite")
                        .put("SQLite3DataFile", folder + "/node.db")
                        .put("MySQLTopologyUser", "quorate")
                        .put("GraphiteAddr", "127.0.0.1:" + graphitePort)
                        .put("GraphitePath", "sys.{hostname}")
                        .put("GraphitePollSeconds", 1)
                        .put("EnableSyslog", true)
                        .put("AuditToSyslog", true)
                        .put("UseSSL", true)
                        .put("SSLCertFile", folder + "/node.pem")
                        .put("SSLPrivateKeyFile", folder + "/node-key.pem")
                        .put("JmxListenAddress", "127.0.0.1:0")
                        .put("JmxUser", "dba")
                        .put("JmxPassword", "secret")
                        .toString());
        // Directs the real logger to the test's socket instead of the machine's syslog.
        Path logger = Files.writeString(
                folder.resolve("logger"),
                "#!/bin/sh\nPATH=${PATH#*:}\nexec logger -d -n 127.0.0.1 -P " + syslogPort + " \"$@\"\n");
        assertThat(logger.toFile().setExecutable(true)).isTrue();
        List<String> command = new ArrayList<>(NodeOptions.fromClasspath().launchCommand());
        command.addAll(List.of("server", "--config", file.toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        return builder.start();
    }

    /** Waits for a syslog message that matches the pattern, and returns the first capturing group. */
    private static String awaitSyslogMessage(DatagramSocket syslog, String pattern) throws IOException {
        while (true) {
            DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
            syslog.receive(packet);
            Matcher matcher =
                    Pattern.compile(pattern).matcher(new String(packet.getData(), 0, packet.getLength(), UTF_8));
            if (matcher.find()) {
                return matcher.group(1);
            }
        }
    }

    private void disableRecoveriesOverTls(int port) throws Exception {
        SSLContext originalContext = SSLContext.getDefault();
        // RMI's TLS sockets always use the default context.
        SSLContext.setDefault(
                ClientTls.context(Optional.of(folder.resolve("ca.pem")), "", Optional.empty(), Optional.empty()));
        SslRMIClientSocketFactory tlsSocketFactory = new SslRMIClientSocketFactory();
        try (JmxClient client = new JmxClient(tlsSocketFactory, port, "dba", "secret")) {
            assertThatThrownBy(() -> new JmxClient(port, "dba", "secret")).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> new JmxClient(tlsSocketFactory, port, "dba", "wrong"))
                    .isInstanceOf(SecurityException.class);
            await().atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                    .until(() -> client.server().isRegistered(JmxClient.objectName("Node")));
            client.call("Node", "disableRecoveries");
            await().atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                    .until(() -> client.get("Node", "RecoveriesEnabled").equals(false));
        } finally {
            SSLContext.setDefault(originalContext);
        }
    }
}
