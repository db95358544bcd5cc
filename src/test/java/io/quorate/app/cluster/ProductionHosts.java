package io.quorate.app.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.SystemdServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * The hosts of docs/deployment.md, and a workstation from which root can log in to each with SSH. Each host is a
 * {@link SystemdHost} in a network namespace of its own.
 */
final class ProductionHosts implements AutoCloseable {

    static final List<String> NODES = List.of("node1", "node2", "node3");
    static final List<String> SERVERS = List.of("db1", "db2", "db3");
    static final String PROXY = "lb1";

    /** These names resolve from the start, and {@link #addServer} gives them a host. */
    static final List<String> SPARE_SERVERS = List.of("db4", "db5", "db6", "db7");

    /** The proxy's host also runs Alertmanager, and has this name for a node that is added later. */
    static final String SPARE_NODE = "node4";

    private static final String WORKSTATION = "workstation";
    private static final String DOMAIN = ".example.com";
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(4);

    /** What exists once the hosts have started. */
    private record Site(ServerDistribution distribution, ServerPackages packages, PrivateRoot workstation) {}

    private final Path folder;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, NodeHost> networks = new LinkedHashMap<>();
    private final Map<String, SystemdHost> hosts = new LinkedHashMap<>();
    private final Map<String, SandboxServer> servers = new LinkedHashMap<>();
    private @Nullable Site site;

    private final Map<String, SmallDisk> disks = new LinkedHashMap<>();
    private int diskMegabytes;

    /** @param folder receives each host's journal at the end */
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
        startWorkstation(distribution);
        for (String name : SERVERS) {
            addServer(name);
        }
        for (String name : NODES) {
            startHost(name, List.of()).installPackage();
        }
        startHost(PROXY, List.of()).run("""
                printf 'route: {receiver: none}\\nreceivers: [{name: none}]\\n' >/tmp/alerts.yml
                systemd-run prometheus-alertmanager --config.file=/tmp/alerts.yml --storage.path=/tmp/alerts --cluster.listen-address=
                """);
    }

    /** Creates the network and the workstation, but no other host. */
    void startWorkstation(ServerDistribution distribution) throws IOException {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        List.of("systemd-nspawn", "sshd", "ssh").forEach(Distribution::assumeInstalled);
        List<String> names = Stream.of(NODES, SERVERS, List.of(PROXY), SPARE_SERVERS)
                .flatMap(List::stream)
                .toList();
        NamespaceNetwork network = closeLater(NamespaceNetwork.open(names.size()));
        names.forEach(name -> networks.put(name, network.nodeHosts().get(names.indexOf(name))));

        site = new Site(distribution, ServerPackages.of(distribution, folder), closeLater(new PrivateRoot()));
        StringBuilder hostsFile = new StringBuilder("127.0.0.1 localhost " + Commands.run("hostname"));
        names.forEach(name -> hostsFile.append(address(name) + " " + name + DOMAIN + " " + name + "\n"));
        hostsFile.append(address(PROXY) + " alerts" + DOMAIN + " " + SPARE_NODE + DOMAIN + "\n");
        hostsFile.append(network.hostAddress() + " " + WORKSTATION + DOMAIN + "\n");
        Files.writeString(file(WORKSTATION, "/etc/hosts"), hostsFile);
        Files.copy(Distribution.debianPackage(), file(WORKSTATION, "/tmp/quorate.deb"));
        site.workstation()
                .run(
                        "root",
                        "dpkg --no-triggers --install /tmp/quorate.deb; rm -rf /root/.ssh; mkdir /root/.ssh;"
                                + " ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519");
    }

    /** Starts a server as it is after the installation of its package. */
    SandboxServer addServer(String name) throws IOException {
        List<String> options = new ArrayList<>(site().packages().hostOptions());
        if (diskMegabytes > 0) {
            disks.put(name, closeLater(SmallDisk.mountFreezable(diskMegabytes)));
            options.add("--bind=" + Files.createDirectory(disk(name).folder().resolve("data")) + ":/var/lib/mysql");
        }
        SystemdHost host = startHost(name, options);
        host.run(site().packages().installScript());
        servers.put(name, new SystemdServer(site().distribution(), address(name), host.systemd(), host::run));
        return server(name);
    }

    private SystemdHost startHost(String name, List<String> options) throws IOException {
        SystemdHost host = closeLater(new SystemdHost(name, network(name).commandPrefix(), options));
        hosts.put(name, host);
        Files.writeString(host.file("/etc/hosts"), read(file(WORKSTATION, "/etc/hosts")));
        // With PAM, each login would also start a service manager for the user.
        String hostKey = host.run("""
                mkdir -p /root/.ssh; echo '%s' >/root/.ssh/authorized_keys
                printf 'UsePAM no\\nPasswordAuthentication no\\n' >/etc/ssh/sshd_config.d/test.conf
                ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
                systemctl start ssh
                cat /etc/ssh/ssh_host_ed25519_key.pub
                """.formatted(
                        read(file(WORKSTATION, "/root/.ssh/id_ed25519.pub")).strip()));
        Files.writeString(
                file(WORKSTATION, "/root/.ssh/known_hosts"),
                name + DOMAIN + (name.equals(PROXY) ? "," + SPARE_NODE + DOMAIN : "") + " " + hostKey + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return host;
    }

    void installPackage(String name) throws IOException {
        host(name).installPackage();
    }

    SandboxServer server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    String address(String name) {
        return network(name).clientAddress();
    }

    Path file(String name, String path) {
        return name.equals(WORKSTATION)
                ? site().workstation().file(path)
                : host(name).file(path);
    }

    /**
     * Runs a script on the workstation's terminal. The user answers a password prompt with MySQL's empty password, and
     * agrees to every question.
     */
    Commands.Outcome type(String script) throws IOException, InterruptedException {
        Files.writeString(file(WORKSTATION, "/tmp/typed"), script);
        Path log = folder.resolve("terminal.log");
        Process terminal = new ProcessBuilder(
                        command(WORKSTATION, "cd /tmp && exec script -qefc 'bash -e /tmp/typed' /dev/null"))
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
        return new Commands.Outcome(terminal.exitValue(), read(log).replace("\r", ""));
    }

    /** Runs a script as root on a host, and in that host's network. */
    Commands.Outcome runOn(String name, String script) {
        return Commands.runUnchecked(command(name, script));
    }

    /** The end of each host's journal. */
    String logs() {
        return hosts.entrySet().stream()
                .map(host -> {
                    String log = host.getValue().journal();
                    int length = servers.containsKey(host.getKey()) ? 1000 : 5000;
                    return "--- " + host.getKey() + "\n" + log.substring(Math.max(0, log.length() - length));
                })
                .collect(Collectors.joining("\n"));
    }

    /** Starts the server, node or proxy of that host, unless it is running. A paused server resumes. */
    void boot(String name) {
        if (!servers.containsKey(name)) {
            host(name).run("systemctl start " + service(name));
        } else if (server(name).isRunning()) {
            server(name).resume();
        } else {
            server(name).start();
        }
    }

    /** Sends SIGKILL to the server, node or proxy of that host. */
    void crash(String name) {
        host(name).crash(service(name));
    }

    void shutDown(String name) {
        host(name).run("systemctl stop " + service(name));
    }

    private String service(String name) {
        if (servers.containsKey(name)) {
            return site().distribution().isMariaDb() ? "mariadb" : "mysql";
        }
        return name.equals(PROXY) ? "haproxy" : "quorate";
    }

    private List<String> command(String name, String script) {
        return name.equals(WORKSTATION)
                ? site().workstation()
                        .command("root", Distribution.NO_CACHE, Distribution.JAVA_OPTIONS, "bash", "-c", script)
                : host(name).command(script);
    }

    private Site site() {
        return Objects.requireNonNull(site, "the hosts have not started");
    }

    private SystemdHost host(String name) {
        return Objects.requireNonNull(hosts.get(name.equals(SPARE_NODE) ? PROXY : name), name);
    }

    private NodeHost network(String name) {
        return Objects.requireNonNull(networks.get(name.equals(SPARE_NODE) ? PROXY : name), name);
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
        try {
            for (Map.Entry<String, SystemdHost> host : hosts.entrySet()) {
                Files.writeString(
                        folder.resolve(host.getKey() + ".log"), host.getValue().journal());
            }
        } finally {
            for (AutoCloseable resource : resources) {
                resource.close();
            }
        }
    }
}
