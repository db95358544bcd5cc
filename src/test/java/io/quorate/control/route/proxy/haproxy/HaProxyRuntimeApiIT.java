package io.quorate.control.route.proxy.haproxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.Main;
import io.quorate.base.dns.NameLookups;
import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Controls the real HAProxy, with plain sockets in place of MySQL servers. */
class HaProxyRuntimeApiIT {

    private static final Proxy.Guard ALLOWED = () -> {};
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final NameLookups LOOKUPS = new NameLookups();

    @TempDir
    private Path folder;

    private final ServerSocket first = listen();
    private final ServerSocket second = listen();
    private final Map<String, String> addresses = new HashMap<>();
    private SandboxHaProxy haproxy;
    private Proxy proxy;

    HaProxyRuntimeApiIT() throws IOException {}

    /** Aborts the test if the program is missing. */
    Path program() {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        return SandboxHaProxy.findProgram().orElseThrow();
    }

    @BeforeEach
    void startHaProxy() {
        haproxy = SandboxHaProxy.start(program(), folder, "shop", List.of(key(first), key(second)));
        proxy = open(haproxy.adminAddress().toString(), "shop", Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        first.close();
        second.close();
        if (haproxy != null) {
            haproxy.close();
        }
    }

    @Test
    void aHeldConnectionReachesTheNewPrimaryAfterAnotherNodeReleasesIt() throws Exception {
        holdAndReleaseThroughAnotherNode();
    }

    private void holdAndReleaseThroughAnotherNode() throws Exception {
        holdAndRelease(haproxy.writerAddress(), open(haproxy.adminAddress().toString(), "shop", Map.of()));
    }

    private void holdAndRelease(InstanceKey writerAddress, Proxy nextLeader) throws Exception {
        proxy.route(route(first, second), ALLOWED);
        try (Socket early = connect(writerAddress);
                Socket earlyAtServer = first.accept()) {
            proxy.hold(ALLOWED);
            proxy.hold(ALLOWED);
            try (Socket held = connect(writerAddress)) {
                assertConnected(early, earlyAtServer);
                assertThat(proxy.openWriterConnections()).isEqualTo(1);
                proxy.closeWriterConnections(ALLOWED);
                await().until(() -> proxy.openWriterConnections() == 0);

                nextLeader.route(route(second, first), ALLOWED);
                assertThat(nextLeader.read()).isEqualTo(state(second, first, true));
                nextLeader.release(ALLOWED);

                try (Socket heldAtServer = second.accept()) {
                    assertConnected(held, heldAtServer);
                }
            }
        }
        assertThat(proxy.read()).isEqualTo(state(second, first, false));
    }

    @Test
    void aNewRouteClosesTheOldWritersConnectionsButNotTheOldReaders() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        try (Socket writer = connect(haproxy.writerAddress());
                Socket writerAtServer = first.accept();
                Socket reader = connect(haproxy.readerAddress());
                Socket readerAtServer = second.accept()) {
            assertConnected(writer, writerAtServer);

            proxy.route(route(second, first), ALLOWED);

            await().until(() -> proxy.openWriterConnections() == 0);
            assertConnected(reader, readerAtServer);
            assertThat(proxy.openReaderConnections(key(second))).isEqualTo(1);
            proxy.closeReaderConnections(key(second), ALLOWED);
            await().until(() -> proxy.openReaderConnections(key(second)) == 0);
        }
    }

    @Test
    void correctsManualChangesAndOtherwiseSendsNothing() throws Exception {
        Proxy.Guard refused = () -> {
            throw new ProxyException("no lease");
        };
        proxy.route(route(first, second), ALLOWED);
        proxy.route(route(first, second), refused);
        haproxy.command("set server shop_primary/" + key(second) + " state ready; set server shop_replicas/"
                + key(second) + " state drain");
        ProxyState drifted = new ProxyState(List.of(key(first), key(second)), List.of(), false);

        assertThatThrownBy(() -> proxy.route(route(first, second), refused)).hasMessage("no lease");
        assertThat(proxy.read()).isEqualTo(drifted);
        proxy.route(route(first, second), ALLOWED);
        assertThat(proxy.read()).isEqualTo(state(first, second, false));
    }

    @Test
    void aHoldExpires() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        String variable = "proc.quorate_hold_" + HexFormat.of().formatHex("shop_primary".getBytes(UTF_8));
        proxy.hold(ALLOWED);
        try (Socket held = connect(haproxy.writerAddress())) {
            haproxy.command(
                    "experimental-mode on; set var " + variable + " date(1); save quorate shop_primary shop_primary");

            try (Socket heldAtServer = first.accept()) {
                assertConnected(held, heldAtServer);
            }
        }
        assertThat(proxy.read().isHeld()).isFalse();
    }

    @Test
    void keepsItsRouteInAReloadAndARestartWithoutQuorate() throws Exception {
        proxy.route(route(second, first), ALLOWED);
        assertThat(proxy.risks()).isEmpty();

        haproxy.reload();
        assertLeadsTo(haproxy.writerAddress(), second);
        assertLeadsTo(haproxy.readerAddress(), first);

        haproxy.restart();
        assertLeadsTo(haproxy.readerAddress(), first);
        assertLeadsTo(haproxy.writerAddress(), second);
    }

    @Test
    void afterARestartWritesWaitForTheRouteThatTheProxyMissed() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        haproxy.restart();

        try (Socket early = connect(haproxy.writerAddress())) {
            proxy.route(route(second, first), ALLOWED);
            try (Socket atServer = second.accept()) {
                assertConnected(early, atServer);
            }
        }
    }

    @Test
    void theProcessThatAReloadReplacedFollowsATakeover() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        try (Socket pooled = connect(haproxy.writerAddress());
                Socket pooledAtServer = first.accept()) {
            proxy.hold(ALLOWED);
            try (Socket heldByOld = connect(haproxy.writerAddress())) {
                haproxy.reload();
                assertConnected(pooled, pooledAtServer);
                assertThat(proxy.read()).isEqualTo(state(first, second, true));

                proxy.route(route(second, first), ALLOWED);
                assertThat(pooled.getInputStream().read()).isNegative();
                proxy.release(ALLOWED);

                try (Socket atServer = second.accept()) {
                    assertConnected(heldByOld, atServer);
                }
            }
        }
    }

    /** HAProxy 2.6 loses the wake-up of a Lua action if it is suspended at the wrong moment. */
    @Test
    void releasesEveryConnectionAfterItWasSuspended() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        proxy.hold(ALLOWED);
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            clients.add(connect(haproxy.writerAddress()));
        }
        String pid = haproxy.command("show info")
                .lines()
                .filter(line -> line.startsWith("Pid: "))
                .findFirst()
                .orElseThrow()
                .substring(5);
        String suspend = "for i in $(seq 100); do kill -STOP $0; sleep 0.01; kill -CONT $0; done";
        assertThat(new ProcessBuilder("sh", "-c", suspend, pid).start().waitFor())
                .isZero();

        proxy.release(ALLOWED);

        for (int i = 0; i < clients.size(); i++) {
            first.accept().close();
        }
        for (Socket client : clients) {
            client.close();
        }
    }

    @Test
    void holdsWithTheActionAndWithoutAStateFile() throws Exception {
        restartWith(text -> text.replaceFirst(
                        "filter lua.quorate_hold",
                        "tcp-request inspect-delay 35s\n tcp-request content lua.quorate_hold")
                .replace("filter lua.quorate_hold", "")
                .replace("lua-load-per-thread", "lua-load")
                .replaceAll("setenv .*", ""));

        assertThat(proxy.risks()).hasSize(1);
        holdAndReleaseThroughAnotherNode();
    }

    @Test
    void holdsIfItCannotWriteItsStateFile() throws Exception {
        restartWith(text -> text.replace("quorate.state", "missing/quorate.state"));

        holdAndReleaseThroughAnotherNode();
        assertThat(proxy.risks()).hasSize(1);
    }

    @Test
    void countsConnectionsIfAFrontendAndItsBackendHaveOneName() throws Exception {
        restartWith(text -> text.replace("listen shop_primary", "frontend shop_primary")
                .replaceFirst("filter lua.quorate_hold", "$0\n default_backend shop_primary\nbackend shop_primary"));

        holdAndReleaseThroughAnotherNode();
    }

    private void restartWith(UnaryOperator<String> change) throws IOException {
        Path file = folder.resolve("haproxy.cfg");
        Files.writeString(file, change.apply(Files.readString(file)));
        haproxy.restart();
    }

    private static void assertLeadsTo(InstanceKey address, ServerSocket server) throws IOException {
        try (Socket client = connect(address);
                Socket atServer = server.accept()) {
            assertConnected(client, atServer);
        }
    }

    @Test
    void anAddedServerGetsWritesAlsoAfterAReloadAndARestartWithoutQuorate() throws Exception {
        try (ServerSocket third = listen()) {
            InstanceKey added = new InstanceKey("db3.invalid", third.getLocalPort());
            addresses.put(added.host(), "127.0.0.1");
            proxy.route(route(first, second), ALLOWED);
            assertThat(proxy.canWriteTo(added)).isFalse();

            register(key(first), key(second), added);
            proxy.route(new ProxyRoute(Optional.of(added), List.of(added)), ALLOWED);

            assertLeadsTo(haproxy.writerAddress(), third);
            haproxy.reload();
            assertLeadsTo(haproxy.writerAddress(), third);
            haproxy.restart();
            assertLeadsTo(haproxy.readerAddress(), third);
            assertLeadsTo(haproxy.writerAddress(), third);
            assertThat(open(haproxy.adminAddress().toString(), "shop", Map.of()).read())
                    .isEqualTo(new ProxyState(List.of(added), List.of(added), false));
        }
    }

    @Test
    void followsAChangedAddressAndKeepsItWhileTheNameDoesNotResolve() throws Exception {
        try (ServerSocket moved = new ServerSocket(first.getLocalPort(), 100, InetAddress.getByName("127.0.0.2"))) {
            moved.setSoTimeout((int) TIMEOUT.toMillis());
            InstanceKey named = new InstanceKey("db1.invalid", first.getLocalPort());
            restartWith(text -> text.replace(key(first).toString(), named.toString()));
            assertThat(proxy.canWriteTo(named)).isFalse();
            addresses.put(named.host(), "127.0.0.1");
            register(named, key(second));
            proxy.route(new ProxyRoute(Optional.of(named), List.of(key(second))), ALLOWED);
            assertLeadsTo(haproxy.writerAddress(), first);

            addresses.put(named.host(), "127.0.0.2");
            register(named, key(second));
            assertLeadsTo(haproxy.writerAddress(), moved);

            addresses.remove(named.host());
            register(named, key(second));
            haproxy.reload();
            assertLeadsTo(haproxy.writerAddress(), moved);
        }
    }

    @Test
    void reusesTheSpareServersOfServersThatHaveLeft() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        for (int port = 1; port <= 20; port++) {
            register(key(first), key(second), new InstanceKey("127.0.0.3", port));

            assertThat(proxy.canWriteTo(new InstanceKey("127.0.0.3", port))).isTrue();
            assertThat(proxy.reaches(new InstanceKey("127.0.0.3", port - 1))).isFalse();
        }
        assertThat(proxy.read()).isEqualTo(state(first, second, false));
    }

    @Test
    void assignsNoAddressIfItKnowsAServerUnderAnotherOne() throws Exception {
        InstanceKey named = new InstanceKey("db1.invalid", first.getLocalPort());
        InstanceKey added = new InstanceKey("127.0.0.3", 1);
        restartWith(text -> text.replace("server " + key(first), "server " + named));
        addresses.put(named.host(), "127.0.0.2");
        proxy.route(new ProxyRoute(Optional.of(named), List.of(key(second))), ALLOWED);

        register(named, key(second), added);

        assertLeadsTo(haproxy.writerAddress(), first);
        assertThat(proxy.canWriteTo(added)).isFalse();
    }

    @Test
    void changesNoAddressInAFileWithoutSpareServers() throws Exception {
        InstanceKey added = new InstanceKey("127.0.0.3", 1);
        restartWith(text -> text.replaceAll(".*server-template.*", ""));
        proxy.route(route(first, second), ALLOWED);

        proxy.read();
        proxy.register(new ClusterServers(List.of(key(first), added), _ -> true), () -> {
            throw new ProxyException("no change is expected");
        });

        assertThat(proxy.canWriteTo(added)).isFalse();
    }

    @Test
    void addsServersWithoutAReaderBackend() throws Exception {
        proxy = open(haproxy.adminAddress().toString(), "shop", Map.of("readerBackend", ""));
        InstanceKey added = new InstanceKey("127.0.0.3", 1);

        register(key(first), added);

        assertThat(proxy.canWriteTo(added)).isTrue();
    }

    /** Runs two checks, because a check uses the lookups that the previous one has started. */
    private void register(InstanceKey... members) throws ProxyException {
        List<InstanceKey> keys = List.of(members);
        for (int check = 0; check < 2; check++) {
            proxy.read();
            proxy.register(new ClusterServers(keys, server -> !keys.contains(server)), ALLOWED);
        }
    }

    private CompletableFuture<List<InetAddress>> resolve(String host) {
        String address = host.endsWith(".invalid") ? addresses.get(host) : host;
        return address == null
                ? CompletableFuture.failedFuture(new UnknownHostException(host))
                : LOOKUPS.addresses(address);
    }

    @Test
    void aClosedFrontendHasNoWriter() throws Exception {
        proxy.route(route(first, second), ALLOWED);
        haproxy.command("disable frontend shop_primary");

        assertThat(proxy.read().writers()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lua.quorate_hold", "lua"})
    void routesButRefusesToHoldWithoutTheScriptOrItsRule(String removedText) throws Exception {
        restartWith(text -> text.replaceAll(".*" + removedText + ".*", ""));
        proxy.route(route(first, second), ALLOWED);
        try (Socket client = connect(haproxy.writerAddress());
                Socket server = first.accept()) {
            assertConnected(client, server);
        }

        assertThatThrownBy(() -> proxy.canWriteTo(key(second))).hasMessageContaining(removedText);
        assertThatThrownBy(() -> proxy.hold(ALLOWED)).hasMessageContaining(removedText);
    }

    @Test
    void explainsWhatItCannotControl() throws Exception {
        String address = haproxy.adminAddress().toString();
        assertThat(proxy.canWriteTo(new InstanceKey("127.0.0.1", 1))).isFalse();
        assertThatThrownBy(open(address, "billing", Map.of())::read).hasMessageContaining("billing_primary");
        assertThatThrownBy(open(address, "shop", Map.of("readerBackend", "absent"))::read)
                .hasMessageContaining("absent");
        assertThatThrownBy(
                        open(address, "x; set server shop_primary/" + key(first) + " state ready; y", Map.of())::read)
                .isInstanceOf(ProxyException.class);
        assertThat(proxy.read().writers()).isEmpty();

        Proxy silent =
                new HaProxyKind().open(definition(key(first).toString(), Map.of()), "shop", Duration.ofMillis(100));
        assertThatThrownBy(silent::read).hasCauseInstanceOf(SocketTimeoutException.class);
        haproxy.kill();
        assertThatThrownBy(proxy::read).isInstanceOf(ProxyException.class);
    }

    @Test
    void anOutdatedScriptIsReported() throws Exception {
        Path script = folder.resolve("haproxy-hold.lua");
        Files.writeString(script, Files.readString(script).replace("topic == \"addresses\"", "false"));
        haproxy.restart();

        assertThatThrownBy(proxy::read).hasMessageContaining("haproxy-hold.lua is outdated");
    }

    @Test
    void onlyNodesControlAnHaProxyWithTheGeneratedFiles() throws Exception {
        Path setup = folder.resolve("setup");
        Path stranger = folder.resolve("stranger");
        quorate(setup, "init node1");
        quorate(stranger, "init node1");
        quorate(setup, "proxy-config shop " + key(first) + " " + key(second) + " --haproxy 127.0.0.1 --save");
        Path files = setup.resolve("proxies/127.0.0.1");
        Path admin = folder.resolve("admin");
        Path operator = folder.resolve("operator");
        int port = FreePort.allocate();
        String address = "127.0.0.1:" + port;
        InstanceKey writer = new InstanceKey("127.0.0.1", FreePort.allocate());
        String text = Files.readString(files.resolve("haproxy.cfg"))
                .replaceAll(" (user|group) haproxy", "")
                .replace("log /dev/log", "log stderr")
                .replace("stats socket", "stats socket " + operator + " level operator\n  stats socket")
                .replace("/run/haproxy/admin.sock", admin.toString())
                .replace("0.0.0.0:9999", address + ",127.0.0.2:" + port)
                .replace("/etc/haproxy", files.toString())
                .replace("/run/haproxy/quorate", folder + "/sample")
                .replace("maxconn 8200", "maxconn 200")
                .replace("maxconn 4000", "maxconn 100")
                .replace("0.0.0.0:3306", writer.toString())
                .replace("0.0.0.0:3307", "127.0.0.1:" + FreePort.allocate())
                .replace("server " + key(first), "server db1");
        Process process = new ProcessBuilder(
                        program().toString(),
                        "-db",
                        "-f",
                        Files.writeString(folder.resolve("sample.cfg"), text).toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("sample.log").toFile())
                .start();
        try {
            Map<String, String> node = tlsFiles(setup, "node1");
            proxy = open(address, "shop", node);
            await().ignoreExceptions().until(() -> proxy.read().writers().isEmpty());

            quorate(setup, "init --add node2");
            holdAndRelease(writer, open(address, "shop", tlsFiles(setup, "node2")));
            quorate(setup, "init --renew");
            proxy.route(route(first, second), ALLOWED);

            Map<String, String> foreignNode = new HashMap<>(tlsFiles(stranger, "node1"));
            foreignNode.put("caFile", setup + "/ca.crt");
            Map<String, String> foreignAuthority = new HashMap<>(node);
            foreignAuthority.put("caFile", stranger + "/ca.crt");
            String proxyIdentity = files + "/quorate-proxy.pem";
            for (Proxy refused : List.of(
                    open(address, "shop", Map.of()),
                    open(address, "shop", Map.of("caFile", setup + "/ca.crt")),
                    open(address, "shop", foreignNode),
                    open(address, "shop", foreignAuthority),
                    open(
                            address,
                            "shop",
                            Map.of("caFile", setup + "/ca.crt", "certFile", proxyIdentity, "keyFile", proxyIdentity)),
                    open("127.0.0.2:" + port, "shop", node))) {
                assertThatThrownBy(() -> refused.route(route(second, first), ALLOWED))
                        .hasMessageContaining("TLS");
            }
            assertThat(open(admin.toString(), "shop", Map.of()).read()).isEqualTo(state(first, second, false));
            assertThatThrownBy(open(operator.toString(), "shop", Map.of())::read)
                    .hasMessageContaining("level admin");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static void quorate(Path setup, String command) {
        assertThat(Main.commandLine().execute((command + " --setup " + setup).split(" ", -1)))
                .isZero();
    }

    private static Map<String, String> tlsFiles(Path setup, String node) {
        Path files = setup.resolve("nodes/" + node + "/quorate");
        return Map.of("caFile", files + "/ca.crt", "certFile", files + "/node.crt", "keyFile", files + "/node.key");
    }

    private static void assertConnected(Socket client, Socket server) throws IOException {
        server.getOutputStream().write(42);
        assertThat(client.getInputStream().read()).isEqualTo(42);
    }

    private Proxy open(String address, String alias, Map<String, String> options) {
        return new HaProxyKind(this::resolve).open(definition(address, options), alias, TIMEOUT);
    }

    private static ProxyDefinition definition(String address, Map<String, String> options) {
        return new ProxyDefinition("lb", "haproxy", List.of("*"), address, Optional.empty(), Secret.NONE, options);
    }

    private static ProxyRoute route(ServerSocket primary, ServerSocket replica) {
        return new ProxyRoute(Optional.of(key(primary)), List.of(key(replica)));
    }

    private static ProxyState state(ServerSocket writer, ServerSocket reader, boolean isHeld) {
        return new ProxyState(List.of(key(writer)), List.of(key(reader)), isHeld);
    }

    /** An ephemeral port may be in use on another loopback address, to which a test moves the server. */
    private static ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket(FreePort.allocate(), 100, InetAddress.getLoopbackAddress());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static Socket connect(InstanceKey address) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static InstanceKey key(ServerSocket server) {
        return new InstanceKey("127.0.0.1", server.getLocalPort());
    }
}
