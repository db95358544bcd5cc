package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Simulates data centers as network namespaces, joined by a router that can silently drop one data center's traffic.
 * This process has a direct link into each data center, like a local client. The namespaces are anonymous and vanish
 * with their processes.
 */
public final class DataCenterNetwork implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The address prefix, taken from the range that RFC 2544 reserves for tests. */
    private final String subnet;

    private final int id = FreePort.allocate();
    private final List<Process> processes = new ArrayList<>();
    private final List<SandboxHost> hosts = new ArrayList<>();
    private final Process router = createNamespace();

    /** Needs {@code CAP_NET_ADMIN} in this process's network namespace. */
    public DataCenterNetwork(int dataCenterCount) {
        subnet = "198." + (18 + id / 256 % 2) + "." + id % 256 + ".";
        try {
            runOnRouter(
                    "echo 1 > /proc/sys/net/ipv4/ip_forward; for d in all default; do echo 0 > /proc/sys/net/ipv4/conf/$d/rp_filter; done");
            for (int dataCenter = 0; dataCenter < dataCenterCount; dataCenter++) {
                addDataCenter(dataCenter);
            }
        } catch (SandboxException e) {
            close();
            throw e;
        }
    }

    /** Why the given {@code unshare} command cannot create a network namespace with virtual links; empty if it can. */
    public static Optional<String> unavailabilityReason(List<String> unshare) {
        return Optional.of(runShell(unshare, "nsenter --version; ip link add name v0 type veth peer name v1"))
                .filter(result -> !result.isSuccess())
                .map(Shell.Result::lastLine);
    }

    private void addDataCenter(int dataCenter) {
        Process namespaceProcess = createNamespace();
        String client = subnet + (8 * dataCenter + 1);
        String host = subnet + (8 * dataCenter + 2);
        String gateway = subnet + (8 * dataCenter + 5);
        String uplink = subnet + (8 * dataCenter + 6);
        run(List.of(), linkScript("qdc" + id + "x" + dataCenter, client, "lan", namespaceProcess));
        runOnRouter(linkScript("dc" + dataCenter, gateway, "wan", namespaceProcess));
        run(
                nsenterCommand(namespaceProcess),
                "ip link set lo up; " + deviceUpScript("lan", host) + "; " + deviceUpScript("wan", uplink)
                        + "; ip route add " + subnet + "0/24 via " + gateway + " src " + host);
        runOnRouter("ip route add " + host + " via " + uplink);
        hosts.add(new SandboxHost(host, nsenterCommand(namespaceProcess)));
    }

    private static String linkScript(String device, String address, String peer, Process namespaceProcess) {
        return "ip link add name " + device + " type veth peer name " + peer + " netns " + namespaceProcess.pid() + "; "
                + deviceUpScript(device, address);
    }

    private static String deviceUpScript(String device, String address) {
        return "ip addr add " + address + "/30 dev " + device + "; ip link set " + device + " up";
    }

    public List<SandboxHost> hosts() {
        return List.copyOf(hosts);
    }

    /** Drops all packets between this data center, counted from 0, and the others. */
    public void isolate(int dataCenter) {
        runOnRouter("ip rule add pref 10 iif dc" + dataCenter + " blackhole; ip rule add pref 11 to "
                + hosts.get(dataCenter).address() + " blackhole");
    }

    /** Undoes {@link #isolate}. */
    public void heal() {
        runOnRouter("ip rule del pref 10; ip rule del pref 11");
    }

    /** Runs a shell script on the router, whose devices are {@code dc0}, {@code dc1} and so on. */
    public void runOnRouter(String script) {
        run(nsenterCommand(router), script);
    }

    /** Starts a program on the router that runs until the network is closed. */
    public void startOnRouter(List<String> command) {
        start(Stream.concat(nsenterCommand(router).stream(), command.stream()).toList());
    }

    private Process createNamespace() {
        Process namespaceProcess = start(List.of("unshare", "--net", "sh", "-c", "echo; exec cat"));
        try {
            if (namespaceProcess.getInputStream().read() < 0) {
                throw new SandboxException("unshare --net failed; run as root or in a user namespace");
            }
            return namespaceProcess;
        } catch (IOException e) {
            throw new SandboxException("Cannot create a network namespace: " + e.getMessage(), e);
        }
    }

    private Process start(List<String> command) {
        try {
            Process process =
                    Launcher.start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT));
            processes.add(process);
            return process;
        } catch (IOException e) {
            throw new SandboxException("Cannot run " + command + ": " + e.getMessage(), e);
        }
    }

    private static List<String> nsenterCommand(Process namespaceProcess) {
        return List.of("nsenter", "--net=/proc/" + namespaceProcess.pid() + "/ns/net");
    }

    private static void run(List<String> prefix, String script) {
        Shell.Result result = runShell(prefix, script);
        if (!result.isSuccess()) {
            throw new SandboxException("`" + script + "` failed: " + result.lastLine());
        }
    }

    private static Shell.Result runShell(List<String> prefix, String script) {
        return Shell.run(
                TIMEOUT,
                Path.of("/"),
                Stream.concat(prefix.stream(), Stream.of("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + script))
                        .toList());
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
