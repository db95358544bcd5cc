package io.quorate.demo.sandbox;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Describes a topology, then starts its servers in parallel and sets up replication. */
public final class TopologyBuilder {

    /** Starting a server is CPU-bound, so more parallelism would not help. */
    private static final int START_PARALLELISM =
            Math.max(2, Runtime.getRuntime().availableProcessors());

    private final Sandbox sandbox;
    private final List<ReplicaSpec> replicas = new ArrayList<>();
    private ServerSpec commonSpec;
    private UnaryOperator<ServerSpec> primary = spec -> spec;

    TopologyBuilder(Sandbox sandbox, ServerSpec commonSpec) {
        this.sandbox = sandbox;
        this.commonSpec = commonSpec;
    }

    /** Adds options for all servers. */
    public TopologyBuilder with(String... options) {
        commonSpec = commonSpec.with(options);
        return this;
    }

    /** Puts each server behind its own {@link StallableLink}. */
    public TopologyBuilder behindStallableLinks() {
        commonSpec = commonSpec.behindLink();
        return this;
    }

    /** Lets all servers accept {@code RESTART}; see {@link ServiceManager}. */
    public TopologyBuilder supervised() {
        commonSpec = commonSpec.supervised();
        return this;
    }

    /** Modifies the primary's spec. */
    public TopologyBuilder primary(UnaryOperator<ServerSpec> change) {
        primary = change;
        return this;
    }

    /** Adds plain replicas of the primary, named replica1, replica2 and so on. */
    public TopologyBuilder replicas(int count) {
        for (int i = 1; i <= count; i++) {
            replica(ReplicaSpec.named("replica" + (replicas.size() + 1)));
        }
        return this;
    }

    public TopologyBuilder replica(ReplicaSpec replica) {
        replicas.add(replica);
        return this;
    }

    /** Starts all servers, and returns when every replica is replicating and has caught up. */
    public SandboxTopology start() {
        return start(sandbox::start);
    }

    /** Like {@link #start()}, but takes a running, empty server from {@code idleServers} if it has one for the spec. */
    SandboxTopology startReusing(Function<ServerSpec, Optional<SandboxServer>> idleServers) {
        return start(spec -> idleServers.apply(spec).orElseGet(() -> sandbox.start(spec)));
    }

    private SandboxTopology start(Function<ServerSpec, SandboxServer> starter) {
        SandboxTopology topology = new SandboxTopology(startAll(specs(), starter));
        try {
            topology.setUpReplication(replicas);
            return topology;
        } catch (SandboxException e) {
            topology.close();
            throw e;
        }
    }

    private Map<String, ServerSpec> specs() {
        Map<String, ServerSpec> specs = new LinkedHashMap<>();
        specs.put(SandboxTopology.PRIMARY, primary.apply(commonSpec));
        for (ReplicaSpec replica : replicas) {
            if (!specs.containsKey(replica.source()) || specs.containsKey(replica.name())) {
                throw new SandboxException("Replica " + replica.name() + " has a duplicate name, or its source "
                        + replica.source() + " is not declared before it");
            }
            specs.put(replica.name(), readOnly(replica.serverCustomizer().apply(commonSpec)));
        }
        return specs;
    }

    /** Puts the read-only options before the replica's own, so that a test can override them. */
    private static ServerSpec readOnly(ServerSpec spec) {
        List<String> options = new ArrayList<>(List.of("read-only=ON", "loose-super-read-only=ON"));
        options.addAll(spec.options());
        return new ServerSpec(spec.distribution(), options, spec.isBehindLink(), spec.isSupervised(), spec.isStock());
    }

    private static Map<String, SandboxServer> startAll(
            Map<String, ServerSpec> specs, Function<ServerSpec, SandboxServer> starter) {
        ExecutorService executor = Executors.newFixedThreadPool(START_PARALLELISM);
        try {
            List<CompletableFuture<SandboxServer>> futures = specs.values().stream()
                    .map(spec -> CompletableFuture.supplyAsync(() -> starter.apply(spec), executor))
                    .toList();
            return assignNames(
                    specs, futures.stream().map(CompletableFuture::join).toList());
        } catch (CompletionException e) {
            throw e.getCause() instanceof SandboxException cause
                    ? cause
                    : new SandboxException("Cannot start the servers of the topology", e);
        } finally {
            executor.shutdown();
        }
    }

    /** Servers with equal specs get their names in the order of their keys, which break ties in Quorate's choices. */
    private static Map<String, SandboxServer> assignNames(Map<String, ServerSpec> specs, List<SandboxServer> servers) {
        List<SandboxServer> unnamed = new ArrayList<>(servers);
        unnamed.sort(Comparator.comparing(SandboxServer::key));
        Map<String, SandboxServer> serversByName = new LinkedHashMap<>();
        specs.forEach((name, spec) -> {
            int index = unnamed.stream().map(SandboxServer::spec).toList().indexOf(spec);
            serversByName.put(name, unnamed.remove(index));
        });
        return serversByName;
    }
}
