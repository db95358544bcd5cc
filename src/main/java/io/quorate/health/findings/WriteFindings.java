package io.quorate.health.findings;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.WriteTarget;
import io.quorate.model.CommitStall;
import io.quorate.model.Instance;
import io.quorate.model.LockWait;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The warnings about a primary's writes: problems short of an outage, and a write probe that cannot run. */
final class WriteFindings {

    private static final String PREPARE = "Run quorate prepare --with write-probe on the cluster's servers";

    private WriteFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts) {
        return facts.topology().primary().stream()
                .filter(primary -> primary.isLastCheckValid() && !facts.isLeftBehind(primary.key()))
                .flatMap(primary -> primary.instance().filter(server -> !server.isReadOnly()).stream()
                        .flatMap(server -> Stream.concat(
                                impairedWrites(facts, primary, server).stream(),
                                unavailableProbe(facts, primary, server).stream())))
                .toList();
    }

    private static Optional<DraftFinding> impairedWrites(ClusterFacts facts, Member primary, Instance server) {
        if (facts.diagnosisOf(primary.key())
                .filter(diagnosis -> diagnosis.code() == DiagnosisCode.PRIMARY_CANNOT_WRITE)
                .isPresent()) {
            return Optional.empty();
        }
        boolean isTested = facts.settings().hasWriteProbe().test(facts.cluster().settings())
                && WriteTarget.of(facts.topology(), facts.now()).isPresent()
                && obstacle(facts, primary).isEmpty();
        return server.impairments()
                .lockWait()
                .filter(LockWait::isLong)
                .map(wait -> facts.finding(
                        FindingCode.WRITES_IMPAIRED,
                        primary,
                        "Writers on " + primary.key() + " have waited at least " + LockWait.LONG_WAIT.toSeconds()
                                + " s for a lock; " + wait.describeHolders(),
                        Actions.showServer("End the transaction or the session that holds the lock.")))
                .or(
                        () -> server.impairments()
                                .commitStall()
                                .filter(stall -> stall == CommitStall.INSERTS_FAIL && !isTested)
                                .map(
                                        stall -> facts.finding(
                                                FindingCode.WRITES_IMPAIRED,
                                                primary,
                                                "On " + primary.key()
                                                        + ", inserts keep failing or are rolled back, and nothing is committed",
                                                Actions.showServer(
                                                        "Read the error that the clients get, and check the free disk space."
                                                                + " The write probe (WriteProbeSeconds) tells a full disk from the clients' own errors."))));
    }

    private static Optional<DraftFinding> unavailableProbe(ClusterFacts facts, Member primary, Instance server) {
        if (facts.settings().hasWriteProbe().test(facts.cluster().settings())) {
            return obstacle(facts, primary)
                    .map(error -> facts.finding(
                            FindingCode.WRITE_PROBE_UNAVAILABLE,
                            primary,
                            "The write probe cannot test " + primary.key() + ": " + error,
                            Actions.instruction(
                                    Kind.NONE, PREPARE + ", to create its table and grant its privileges.")));
        }
        boolean needsProbe = facts.cluster().size() > 1
                && server.group().isEmpty()
                && facts.forecasts().replacesPrimaryThatCannotWrite();
        return needsProbe
                ? Optional.of(
                        facts.finding(
                                FindingCode.WRITE_PROBE_UNAVAILABLE,
                                primary,
                                "ReplacePrimaryThatCannotWrite cannot replace " + primary.key()
                                        + ", because the write probe is off",
                                Actions.instruction(
                                        Kind.NONE,
                                        PREPARE
                                                + ", remove WriteProbeSeconds from every node's configuration, and reload the nodes.")))
                : Optional.empty();
    }

    private static Optional<String> obstacle(ClusterFacts facts, Member primary) {
        return facts.cluster().diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(primary.key()))
                .flatMap(diagnosis -> diagnosis.facts().writes().writeProbeObstacle().stream())
                .findFirst();
    }
}
