package io.quorate.http;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.RaftLog;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.consensus.raft.actor.Peer;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A Raft cluster in this process. Each node has an actor system, a journal and an HTTP port. */
final class RaftNodes implements AutoCloseable {

    record Member(String address, String uri, ActorSystem<Void> system, HttpServer server) {}

    private final List<Member> members = new ArrayList<>();

    /** Creates a node's {@link OperationCommands}. */
    @FunctionalInterface
    interface OperationsFactory {
        OperationCommands create(ActorSystem<Void> system, RaftLog log, String address);
    }

    private final OperationsFactory operationsFactory;
    private final Authentication authentication;

    RaftNodes(Path folder, int count) {
        this(folder, count, (system, log, address) -> OperationCommands.NONE);
    }

    RaftNodes(Path folder, int count, OperationsFactory operationsFactory) {
        this(folder, count, operationsFactory, Authentication.NONE);
    }

    RaftNodes(Path folder, int count, OperationsFactory operationsFactory, Authentication authentication) {
        this.authentication = authentication;
        this.operationsFactory = operationsFactory;
        List<String> addresses = IntStream.range(0, count)
                .mapToObj(i -> "127.0.0.1:" + FreePort.allocate())
                .toList();
        addresses.forEach(address -> members.add(start(folder, address, addresses)));
    }

    List<Member> members() {
        return members;
    }

    private static RaftNodeSettings settings(String address, List<String> addresses, String uri) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return new RaftNodeSettings(
                new NodeId(address),
                "127.0.0.1",
                port,
                "127.0.0.1",
                port,
                Optional.empty(),
                Optional.of(uri),
                addresses.stream().map(Peer::of).toList(),
                false,
                RaftSettings.of(Duration.ofSeconds(3)),
                Duration.ofSeconds(10),
                "quorate",
                "quorate.journal",
                "quorate.snapshot-store",
                Optional.empty(),
                20L * 1024 * 1024,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Map.of());
    }

    private Member start(Path folder, String address, List<String> addresses) {
        int httpPort = FreePort.allocate();
        String uri = "http://127.0.0.1:" + httpPort;
        RaftNodeSettings settings = settings(address, addresses, uri);
        RaftLog log = new RaftLog(settings, StoreQuota.configured(0));
        String file = folder.resolve(address.replace(':', '_') + ".db").toString();
        Config config = ConfigFactory.parseMap(Map.of(
                        "quorate.journal.store.sqlite.file",
                        file,
                        "quorate.snapshot-store.store.sqlite.file",
                        file,
                        "akka.loglevel",
                        "WARNING",
                        "akka.coordinated-shutdown.run-by-actor-system-terminate",
                        "off"))
                .withFallback(AkkaSettings.of(settings))
                .withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(log.behavior(), RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                config);
        return new Member(address, uri, system, TestNode.await(listen(system, httpPort, address, log)));
    }

    private java.util.concurrent.CompletionStage<HttpServer> listen(
            ActorSystem<Void> system, int httpPort, String address, RaftLog log) {
        InstantSource clock = InstantSource.system();
        LiveReadModel readModel = new LiveReadModel(
                log,
                ClusterNaming.NONE,
                () -> new NodeFacts(address, "ab".repeat(32), "0.1", "quorate.db", Instant.EPOCH, Optional.empty()),
                new ProbeSamples(Duration.ofMinutes(2)),
                clock);
        Ports basePorts = new Ports(
                readModel,
                log,
                new TestNode.FakeDiscovery(key -> {}),
                new TestNode.FakeRecovery(),
                operationsFactory.create(system, log, address),
                new TestNode.FakeHostResolver(),
                clock,
                Optional.of(new LocalMember(log, address, address, 10_008, Optional.empty())),
                Audit.NONE);
        Ports ports = basePorts.withFindings(new LiveFindings(basePorts, () -> FindingSettings.DEFAULTS));
        return HttpServer.start(
                system,
                HttpSettingsFixtures.withAuthentication(HttpSettingsFixtures.onLoopback(httpPort), authentication),
                ports,
                Telemetry.NONE);
    }

    /** Terminates the node's actor system and removes the node from {@link #members()}. */
    void terminate(Member member) {
        members.remove(member);
        member.system().terminate();
        TestNode.await(member.system().getWhenTerminated());
    }

    @Override
    public void close() {
        members.forEach(member -> TestNode.await(member.server().stop(Duration.ofMillis(100))));
        members.forEach(member -> member.system().terminate());
        members.forEach(member -> TestNode.await(member.system().getWhenTerminated()));
    }
}
