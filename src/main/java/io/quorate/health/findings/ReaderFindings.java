package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.BinlogReaders;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the CDC readers and archivers of each server. */
final class ReaderFindings {

    private ReaderFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts) {
        return Stream.concat(
                        facts.topology().members().stream().filter(server -> !facts.isLeftBehind(server.key())),
                        facts.leftBehind().stream().map(LeftBehindServers.Server::member))
                .filter(Member::isLastCheckValid)
                .flatMap(server -> server
                        .instance()
                        .map(instance -> instance.binaryLog().readers())
                        .filter(readers -> readers.count() > 0)
                        .map(readers -> finding(facts, server, readers))
                        .stream())
                .toList();
    }

    private static DraftFinding finding(ClusterFacts facts, Member server, BinlogReaders readers) {
        String names =
                readers.among(facts.topology()).stream().map(Object::toString).collect(Collectors.joining(", "));
        return facts.finding(
                FindingCode.BINLOG_READERS,
                server,
                "The binary log of " + server.key() + " is read by " + names,
                Actions.showServer(
                        facts.isLeftBehind(server.key())
                                ? "Point CDC readers at the current primary. A rewind or rebuild of this server disconnects its readers."
                                : "Quorate does not move these clients. Make sure that they follow a failover."));
    }
}
