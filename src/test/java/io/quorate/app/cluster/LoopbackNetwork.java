package io.quorate.app.cluster;

import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Gives each node its own address in 127.0.0.0/8, which Linux routes without configuration. */
public final class LoopbackNetwork implements Network {

    private static final int MAX_NETWORKS = 8;
    private static final int ADDRESSES_PER_NETWORK = 16;
    private static final AtomicInteger NETWORK_COUNTER = new AtomicInteger();

    private final int firstHostNumber;
    private final List<NodeHost> nodeHosts;
    private final int httpPort = FreePort.allocate();
    private final int raftPort = FreePort.allocate();

    public LoopbackNetwork(int size) {
        this.firstHostNumber = NETWORK_COUNTER.getAndIncrement() % MAX_NETWORKS * ADDRESSES_PER_NETWORK + 1;
        this.nodeHosts = IntStream.range(firstHostNumber, firstHostNumber + size)
                .mapToObj(LoopbackNetwork::address)
                .map(address -> new NodeHost(address, address, List.of()))
                .toList();
    }

    private static String address(int number) {
        long pid = ProcessHandle.current().pid();
        return "127." + (64 + pid / 250 % 128) + "." + (1 + pid % 250) + "." + number;
    }

    /** A second, unused address for the node. */
    String secondAddress(int node) {
        return address(firstHostNumber + ADDRESSES_PER_NETWORK / 2 + node);
    }

    /** Whether the port is free on all addresses. */
    static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException portInUse) {
            return false;
        }
    }

    @Override
    public List<NodeHost> nodeHosts() {
        return nodeHosts;
    }

    @Override
    public int httpPort() {
        return httpPort;
    }

    @Override
    public int raftPort() {
        return raftPort;
    }

    @Override
    public void close() {
        // Nothing to release.
    }
}
