package io.quorate.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the configuration files of the demo's nodes. Each has one discovery seed. */
final class DemoConfiguration {

    private static final int DEFAULT_PORT = 3000;

    private DemoConfiguration() {}

    /**
     * The host and ports of one node.
     *
     * @param file the node's configuration file
     */
    record NodeSpec(SandboxHost host, int httpPort, int raftPort, Path file) {}

    /**
     * Writes one file for each node, with the settings of {@code conf/quorate-recommended.conf.json}.
     *
     * @param port the first node's HTTP port; 0 for the default port or, if that is in use, any free port
     * @param settings further configuration keys
     */
    static List<NodeSpec> write(Path folder, int nodeCount, InstanceKey seed, int port, Map<String, ?> settings)
            throws IOException {
        List<Integer> freePorts =
                Stream.generate(FreePort::allocate).limit(2L * nodeCount).toList();
        List<Integer> httpPorts = new ArrayList<>(freePorts.subList(0, nodeCount));
        List<Integer> raftPorts = freePorts.subList(nodeCount, 2 * nodeCount);
        httpPorts.set(0, port != 0 ? port : isFree(DEFAULT_PORT) ? DEFAULT_PORT : httpPorts.get(0));
        List<NodeSpec> specs = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            Path nodeFolder = Files.createDirectories(folder.resolve("node" + (i + 1)));
            Path file = nodeFolder.resolve("quorate.conf.json");
            Map<String, Object> values = values(nodeFolder, httpPorts.get(i), raftPorts.get(i), raftPorts, seed);
            values.put("Durability", "lossless");
            // MariaDB does not reveal the password that the old primary needs to become a replica.
            values.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
            values.putAll(settings);
            Files.writeString(
                    file, new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(values));
            specs.add(new NodeSpec(SandboxHost.LOOPBACK, httpPorts.get(i), raftPorts.get(i), file));
        }
        return specs;
    }

    /**
     * Writes the files for one node in each data center. The MySQL server with {@code server_id} N is assigned to data
     * center {@code dcN}. Replication stays asynchronous, so that only fencing stops the writes of an isolated primary.
     */
    static List<NodeSpec> writeForDataCenters(
            Path folder, List<SandboxHost> hosts, InstanceKey seed, Map<String, ?> settings) throws IOException {
        int raftPort = 10_008;
        List<NodeSpec> specs = new ArrayList<>();
        for (SandboxHost host : hosts) {
            String dataCenter = "dc" + (specs.size() + 1);
            Path nodeFolder = Files.createDirectories(folder.resolve(dataCenter));
            Map<String, Object> values = values(nodeFolder, DEFAULT_PORT, raftPort, List.of(), seed);
            values.remove("MySQLTopologyBindAddress");
            values.put("ListenAddress", host.address() + ":" + DEFAULT_PORT);
            values.put("RaftBind", host.address() + ":" + raftPort);
            // Only this machine can reach the addresses of the network namespaces.
            values.put("AuthenticationMethod", "none");
            values.put("RaftTLSEnabled", false);
            values.put(
                    "RaftNodes",
                    hosts.stream().map(peer -> peer.address() + ":" + raftPort).toList());
            values.put("DataCenter", dataCenter);
            values.put("DetectDataCenterQuery", "SELECT CONCAT('dc', @@server_id)");
            values.put("DetectClusterAliasQuery", "SELECT 'shop'");
            values.putAll(settings);
            Path file = nodeFolder.resolve("quorate.conf.json");
            new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(file.toFile(), values);
            specs.add(new NodeSpec(host, DEFAULT_PORT, raftPort, file));
        }
        return specs;
    }

    private static Map<String, Object> values(
            Path folder, int httpPort, int raftPort, List<Integer> allRaftPorts, InstanceKey seed) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("BackendDB", "sqlite");
        values.put("SQLite3DataFile", folder.resolve("quorate.db").toString());
        values.put("ListenAddress", "127.0.0.1:" + httpPort);
        values.put("MySQLTopologyUser", "quorate");
        values.put("MySQLTopologyPassword", "quorate");
        values.put("MySQLTopologyBindAddress", ClientAddress.forNodes());
        values.put("MySQLHostnameResolveMethod", "none");
        values.put("DiscoverySeeds", List.of(seed.toString()));
        values.put("RecoverMasterClusterFilters", List.of("*"));
        values.put("RecoverIntermediateMasterClusterFilters", List.of("*"));
        values.put("RaftEnabled", true);
        values.put("RaftDataDir", folder.resolve("raft").toString());
        values.put("RaftBind", "127.0.0.1:" + raftPort);
        values.put(
                "RaftNodes",
                allRaftPorts.stream().map(port -> "127.0.0.1:" + port).toList());
        return values;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException portInUse) {
            return false;
        }
    }
}
