package io.quorate.app.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.text.ShellWord;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of docs/deployment.md, each with its own network namespace and {@link PrivateRoot}, and a workstation.
 * On the workstation, {@code ssh} and {@code scp} enter the other host's root; only MariaDB's hosts run an sshd, for the copy hook.
 * There is no systemd: {@code systemctl} leaves a request that this class then carries out.
 */
final class ProductionHosts implements AutoCloseable {

    static final List<String> NODES = List.of("node1", "node2", "node3");
    static final List<String> SERVERS = List.of("db1", "db2", "db3");
    static final String PROXY = "lb1";

    /** The proxy's host also runs Alertmanager, and has this name for a node that is added later. */
    static final String SPARE_NODE = "node4";

    private static final String DOMAIN = ".example.com";
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(4);

    /** Short-lived programs need no start-up cache, which takes more time to build than it saves here. */
    private static final String NO_CACHE = "QUORATE_CACHE=/proc/none";

    private record Host(String address, List<String> networkPrefix, PrivateRoot root) {}

    private final Path folder;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final Map<String, SandboxServer> servers = new LinkedHashMap<>();
    private final Map<String, Process> services = new LinkedHashMap<>();

    private final Map<String, SmallDisk> disks = new LinkedHashMap<>();
    private int diskMegabytes;

    ProductionHosts(Path folder) {
        this.folder = folder;
    }

    /** Gives each server a {@link #disk} of its own. Call before {@link #start}. */
    void useDisks(int megabytes) {
        diskMegabytes = megabytes;
    }

    SmallDisk disk(String server) {
        return Objects.requireNonNull(disks.get(server), server);
    }

    /** Starts stock servers and Alertmanager, and installs the package on the nodes and the workstation. */
    void start(ServerDistribution distribution) throws IOException {
        List<String> names =
                Stream.of(NODES, SERVERS, List.of(PROXY)).flatMap(List::stream).toList();
        if (diskMegabytes > 0) {
            // A private root sees only earlier mounts.
            SERVERS.forEach(name -> disks.put(name, closeLater(SmallDisk.mountFreezable(diskMegabytes))));
        }
        NamespaceNetwork network = closeLater(NamespaceNetwork.open(names.size()));
        for (String name : names) {
            NodeHost host = network.nodeHosts().get(hosts.size());
            hosts.put(name, new Host(host.clientAddress(), host.commandPrefix(), closeLater(new PrivateRoot())));
        }
        hosts.put("alerts", host(PROXY));
        hosts.put(SPARE_NODE, host(PROXY));
        hosts.put("workstation", new Host(network.hostAddress(), List.of(), closeLater(new PrivateRoot())));

        StringBuilder hostsFile = new StringBuilder("127.0.0.1 localhost " + Commands.run("hostname"));
        hosts.forEach((name, host) -> hostsFile.append(host.address() + " " + name + DOMAIN + "\n"));
        Path sharedHostsFile = Files.writeString(folder.resolve("hosts"), hostsFile);
        for (Host host : hosts.values()) {
            Files.writeString(host.root().file("/etc/hosts"), hostsFile);
            writeScript(host, "systemctl", "echo \"$*\" >>/tmp/systemctl");
        }
        writeRemoteCommands();

        for (String name : SERVERS) {
            host(name).root().run("root", "mkdir -p /etc/mysql/conf.d");
            List<String> prefix = new ArrayList<>(host(name).networkPrefix());
            prefix.addAll(List.of("unshare", "--mount", "--uts", "sh", "-c"));
            prefix.add("mount --bind \"$0\" /etc/hosts && hostname " + name + " && exec \"$@\"");
            prefix.add(sharedHostsFile.toString());
            ServerSpec spec = ServerSpec.stock(distribution).with("port=3306", "bind-address=0.0.0.0");
            SandboxHost host = new SandboxHost(host(name).address(), prefix);
            servers.put(name, closeLater(TestServers.sandbox(distribution).start(spec, host)));
            if (diskMegabytes > 0) {
                disk(name).moveDataOf(server(name));
            }
            if (distribution.isMariaDb()) {
                startSshServer(name);
            }
        }
        for (String name :
                Stream.concat(NODES.stream(), Stream.of("workstation")).toList()) {
            installPackage(name);
        }
        host(PROXY).root().run("root", "install -d -o haproxy -g haproxy /run/haproxy");
        Files.writeString(file(PROXY, "/tmp/alerts.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n");
        startService(
                PROXY,
                "alertmanager",
                "root",
                "exec prometheus-alertmanager --config.file=/tmp/alerts.yml --storage.path=/tmp/alerts"
                        + " --cluster.listen-address=");
    }

    /** Also lets the host's own programs reach, stop and start its MariaDB server. */
    private void startSshServer(String name) throws IOException {
        PrivateRoot root = host(name).root();
        root.shareDirectory(Objects.requireNonNull(server(name).dataFolder().getParent()), "root");
        if (diskMegabytes > 0) {
            root.shareDirectory(disk(name).folder(), "root");
        }
        Files.writeString(file(name, "/etc/mysql/conf.d/client.cnf"), "[client]\nhost=127.0.0.1\n");
        writeScript(
                host(name),
                "systemctl",
                "echo \"$*\" >>/tmp/systemctl; while [[ $2 == mariadb && -e /tmp/systemctl ]]; do sleep 0.05; done");
        root.run(
                "root",
                "rm -rf /etc/ssh/ssh_host_* ~/.ssh; mkdir /run/sshd;"
                        + " ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key");
        startService(name, "sshd", "root", "exec /usr/sbin/sshd -D -e");
    }

    void installPackage(String name) throws IOException {
        Files.copy(Distribution.debianPackage(), file(name, "/tmp/quorate.deb"));
        host(name)
                .root()
                .run("root", "dpkg --no-triggers --install /tmp/quorate.deb; rm -f /tmp/quorate.deb /tmp/systemctl");
    }

    SandboxServer server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    String address(String name) {
        return host(name).address();
    }

    Path file(String name, String path) {
        return host(name).root().file(path);
    }

    /**
     * Runs a script on the workstation's terminal. The user answers a password prompt with MySQL's empty password, and
     * agrees to every question.
     */
    Commands.Outcome type(String script) throws IOException, InterruptedException {
        Files.writeString(file("workstation", "/tmp/typed"), script);
        Path log = folder.resolve("terminal.log");
        Process terminal = new ProcessBuilder(
                        command("workstation", "root", "cd /tmp && exec script -qefc 'bash -e /tmp/typed' /dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            long deadline = System.nanoTime() + COMMAND_TIMEOUT.toNanos();
            int answeredLength = 0;
            while (!terminal.waitFor(100, TimeUnit.MILLISECONDS)) {
                String screen = read(log);
                assertThat(deadline - System.nanoTime())
                        .as("%s%n%s%n%s", script, screen, logs())
                        .isPositive();
                boolean asksForPassword = screen.matches("(?s).*password[^\\n]*: ");
                if (screen.length() > answeredLength && (asksForPassword || screen.endsWith("[y/N] "))) {
                    answeredLength = screen.length();
                    terminal.getOutputStream().write((asksForPassword ? "\n" : "y\n").getBytes(UTF_8));
                    terminal.getOutputStream().flush();
                }
            }
        } finally {
            kill(terminal);
        }
        runServiceRequests();
        return new Commands.Outcome(terminal.exitValue(), read(log).replace("\r", ""));
    }

    /** Runs a script as root on a host, and in that host's network. */
    Commands.Outcome runOn(String name, String script) {
        return Commands.runUnchecked(command(name, "root", script));
    }

    /** Runs a command that rebuilds the server, and meanwhile stands in for the server's supervisor. */
    Commands.Outcome runRebuild(String server, String script) throws IOException, InterruptedException {
        CompletableFuture<Commands.Outcome> outcome = CompletableFuture.supplyAsync(() -> runOn("workstation", script));
        while (!outcome.isDone()) {
            Thread.sleep(200);
            if (server(server).distribution().isMariaDb()) {
                runServiceRequests();
            } else if (!server(server).isRunning()) {
                server(server).start();
            }
        }
        return outcome.join();
    }

    /** The end of each service's log. */
    String logs() {
        return services.keySet().stream()
                .map(service -> {
                    String log = read(folder.resolve(service + ".log"));
                    return "--- " + service + "\n" + log.substring(Math.max(0, log.length() - 5000));
                })
                .collect(Collectors.joining("\n"));
    }

    private void writeRemoteCommands() throws IOException {
        StringBuilder ssh = new StringBuilder("target=$1; shift; case $target in\n");
        StringBuilder scp = new StringBuilder("target=${!#}; case ${target%%:*} in\n");
        hosts.forEach((name, host) -> {
            String enter =
                    host.root().command("root").stream().map(ShellWord::of).collect(Collectors.joining(" "));
            ssh.append("root@" + name + DOMAIN + ") exec " + enter + " bash -c \"$*\" ;;\n");
            scp.append("root@" + name + DOMAIN + ") exec cp \"${@:1:$#-1}\" "
                    + host.root().file("") + "\"${target#*:}\" ;;\n");
        });
        writeScript(host("workstation"), "ssh", ssh + "esac; exit 255");
        writeScript(host("workstation"), "scp", scp + "esac; exit 255");
    }

    private static void writeScript(Host host, String name, String text) throws IOException {
        Path script = host.root().file("/usr/bin/" + name);
        Files.deleteIfExists(script);
        Files.writeString(script, "#!/bin/bash\n" + text + "\n");
        assertThat(script.toFile().setExecutable(true, false)).isTrue();
    }

    private void runServiceRequests() throws IOException {
        for (String name : hosts.keySet()) {
            Path requests = file(name, "/tmp/systemctl");
            List<String> lines = Files.exists(requests) ? Files.readAllLines(requests) : List.of();
            for (String request : lines) {
                switch (request) {
                    case "restart mysql" -> restartServer(name);
                    case "stop mariadb" -> server(name).stop();
                    case "start mariadb" -> server(name).start();
                    case "restart haproxy" -> startProxy();
                    case "enable --now quorate", "restart quorate" -> startNode(name);
                    default -> throw new AssertionError("unexpected on " + name + ": systemctl " + request);
                }
            }
            if (!lines.isEmpty()) {
                Files.delete(requests);
            }
        }
    }

    private void restartServer(String name) throws IOException {
        SandboxServer server = server(name);
        Files.copy(
                file(name, "/etc/mysql/conf.d/quorate.cnf"),
                server.optionFolder().resolve("quorate.cnf"),
                StandardCopyOption.REPLACE_EXISTING);
        server.stop();
        server.start();
    }

    /** Starts the server, node or proxy of that host, unless it is running. A paused server resumes. */
    void boot(String name) throws IOException {
        if (SERVERS.contains(name)) {
            if (server(name).isRunning()) {
                server(name).resume();
            } else {
                server(name).start();
            }
        } else if (!service(name).isAlive()) {
            if (name.equals(PROXY)) {
                startProxy();
            } else {
                startNode(name);
            }
        }
    }

    /** Sends SIGKILL to the server, node or proxy of that host. */
    void crash(String name) {
        if (SERVERS.contains(name)) {
            server(name).kill();
        } else {
            kill(service(name));
        }
    }

    void shutDown(String name) {
        if (SERVERS.contains(name)) {
            server(name).stop();
        } else {
            terminate(service(name));
        }
    }

    private Process service(String name) {
        return Objects.requireNonNull(services.get(name + (name.equals(PROXY) ? "-haproxy" : "-quorate")), name);
    }

    private static void terminate(Process process) {
        process.destroy();
        process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }

    private void startProxy() throws IOException {
        startService(PROXY, "haproxy", "root", "exec haproxy -W -db -f /etc/haproxy/haproxy.cfg");
    }

    private void startNode(String name) throws IOException {
        Properties unit = new Properties();
        try (BufferedReader reader = Files.newBufferedReader(file(name, "/lib/systemd/system/quorate.service"))) {
            unit.load(reader);
        }
        startService(
                name,
                "quorate",
                unit.getProperty("User"),
                "cd " + unit.getProperty("WorkingDirectory") + " && exec " + unit.getProperty("ExecStart"));
    }

    private void startService(String name, String service, String user, String script) throws IOException {
        String id = name + "-" + service;
        Process earlier = services.get(id);
        if (earlier != null) {
            terminate(earlier);
        }
        services.put(
                id,
                new ProcessBuilder(command(name, user, script))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(id + ".log").toFile()))
                        .start());
    }

    private List<String> command(String name, String user, String script) {
        List<String> command = new ArrayList<>(host(name).networkPrefix());
        command.addAll(host(name).root().command(user, NO_CACHE, Distribution.JAVA_OPTIONS, "bash", "-c", script));
        return command;
    }

    private Host host(String name) {
        return Objects.requireNonNull(hosts.get(name), name);
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void kill(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @Override
    public void close() throws Exception {
        services.values().forEach(ProductionHosts::kill);
        // A primary whose commits wait for semi-sync would not shut down.
        servers.values().forEach(SandboxServer::kill);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
