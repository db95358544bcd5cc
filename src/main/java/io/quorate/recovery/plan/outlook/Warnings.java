package io.quorate.recovery.plan.outlook;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import io.quorate.operations.plan.EventHandover;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.Drawback;
import io.quorate.recovery.plan.InFlightRisk;
import io.quorate.recovery.plan.IncompleteData;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.outlook.Warning.Kind;
import io.quorate.text.ShellWord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What to see to by daylight. */
final class Warnings {

    /** Whoever lags more keeps everybody waiting who wants to write. */
    private static final Duration LATE = Duration.ofSeconds(10);

    private final Topology topology;
    private final List<Warning> found = new ArrayList<>();

    private Warnings(Topology topology) {
        this.topology = topology;
    }

    static List<Warning> of(
            Topology topology, Optional<Outlook> head, List<Outlook> sources, Outlooks.Rules rules, NodesReport nodes) {
        Warnings warnings = new Warnings(topology);
        topology.primary().ifPresent(primary -> warnings.addOfIsolation(primary, rules.isolation(), nodes));
        head.ifPresent(outlook -> warnings.addOfEvents(outlook, rules.policy().promotion()));
        head.filter(outlook -> outlook.succession().successor().isPresent())
                .ifPresent(outlook -> warnings.addOfWitnesses(
                        outlook, rules.analysis().confirmation().witnesses()));
        head.ifPresent(outlook ->
                outlook.succession().successor().ifPresent(successor -> warnings.addOfHead(outlook, successor)));
        Acknowledgements.of(topology)
                .exceptions()
                .forEach(sentence -> warnings.add(Kind.IMPATIENT_SEMI_SYNC, sentence));
        sources.forEach(warnings::addOfSource);
        topology.members().stream().filter(Member::isLastCheckValid).forEach(warnings::addOfServer);
        return warnings.found;
    }

    private void add(Kind kind, String sentence) {
        found.add(new Warning(kind, sentence));
    }

    static String names(List<InstanceKey> servers) {
        return servers.stream().map(InstanceKey::toString).collect(Collectors.joining(" or "));
    }

    private void addOfIsolation(Member primary, IsolationFencing fencing, NodesReport nodes) {
        fencing.gap(primary, nodes)
                .ifPresent(gap -> add(
                        Kind.NO_ISOLATION_FENCE,
                        "FenceIsolatedPrimary is on, but " + primary.key()
                                + " would stay writable in an isolated data center: " + gap));
    }

    private void addOfServer(Member member) {
        InstanceKey key = member.key();
        member.instance().ifPresent(instance -> {
            List<String> lacking = instance.hindrances().missingPrivileges();
            if (!lacking.isEmpty()) {
                add(Kind.MISSING_PRIVILEGE, "the topology account lacks " + String.join(", ", lacking) + " on " + key);
            }
            if (member.depth() > 0 && !member.isCoPrimary() && instance.group().isEmpty() && !instance.isReadOnly()) {
                add(
                        Kind.WRITABLE_REPLICA,
                        "replica " + key + " accepts writes; run: quorate-client set-read-only " + ShellWord.of(key));
            }
            if (member.depth() == 0 && !instance.binaryLog().filter().isEmpty()) {
                add(
                        Kind.INCOMPLETE_DATA,
                        "no replica has the rows that " + key + " leaves out of its binary log: "
                                + instance.binaryLog().filter());
            }
        });
        topology.primary()
                .filter(primary -> !primary.key().equals(key))
                .flatMap(primary -> IncompleteData.of(member, primary, topology))
                .ifPresent(cause -> add(Kind.INCOMPLETE_DATA, "the data of " + key + " may be incomplete: " + cause));
    }

    private void addOfChoice(Succession succession, InstanceKey successor) {
        succession.candidates().stream().filter(CandidateVerdict::isChosen).forEach(chosen -> {
            if (chosen.drawbacks().contains(Drawback.BLEMISH)
                    || chosen.drawbacks().contains(Drawback.FILTERED)
                    || chosen.drawbacks().contains(Drawback.DOWNTIMED)) {
                add(Kind.LAST_RESORT, "as a last resort, " + chosen.describe());
            }
            // offline_mode has the same drawback, and its own warning.
            boolean isLocked = topology.member(successor)
                    .flatMap(Member::instance)
                    .flatMap(instance -> instance.hindrances().blockage())
                    .isPresent();
            if (isLocked && chosen.drawbacks().contains(Drawback.BLOCKED)) {
                add(Kind.SLOW_PROMOTION, "the promotion would wait for a lock; " + chosen.describe());
            }
        });
        succession.candidates().stream()
                .filter(other -> !other.isChosen()
                        && !other.isBarred()
                        && other.drawbacks().contains(Drawback.DOWNTIMED))
                .forEach(
                        other -> add(
                                Kind.DOWNTIMED_REPLICA,
                                other.key()
                                        + " is downtimed, so it is promoted only as a last resort; to exclude it, give it the promotion rule must_not"));
        InFlightRisk inFlight = succession.inFlight();
        if (!inFlight.alternatives().isEmpty()) {
            add(
                    Kind.ALTERNATIVE_SUCCESSOR,
                    names(inFlight.alternatives()) + " may be promoted instead, if " + successor
                            + " lacks the last transactions");
        }
        inFlight.errantDonors()
                .forEach(donor -> add(
                        Kind.ERRANT_DONOR,
                        "if " + successor + " has to catch up from " + donor
                                + ", it also gets the errant transactions of that replica"));
    }

    private void addOfEvents(Outlook outlook, RecoveryPolicy.Promotion promotion) {
        Optional<Instance> successor =
                outlook.succession().successor().flatMap(topology::member).flatMap(Member::instance);
        topology.member(outlook.server())
                .flatMap(Member::instance)
                .flatMap(old -> successor.map(
                        next -> new EventHandover(old, next, promotion.movesEvents() && promotion.isApplied())))
                .flatMap(EventHandover::warning)
                .ifPresent(sentence -> add(Kind.SCHEDULED_EVENTS, sentence));
    }

    private void addOfWitnesses(Outlook outlook, int wanted) {
        int answering = outlook.diagnosis().facts().answeringReplicas();
        if (answering < wanted) {
            add(
                    Kind.FEW_WITNESSES,
                    "only " + answering + (answering == 1 ? " replica of " : " replicas of ") + outlook.server()
                            + (answering == 1 ? " answers" : " answer") + ", and FailureConfirmationReplicas requires "
                            + wanted + ": " + (answering == 1 ? "its" : "their") + " confirmation would be enough");
        }
    }

    private void addOfHead(Outlook outlook, InstanceKey successor) {
        Succession succession = outlook.succession();
        List<CandidateVerdict> barred = succession.candidates().stream()
                .filter(verdict -> !verdict.isChosen() && verdict.isBarred())
                .toList();
        if (succession.candidates().size() - barred.size() == 1) {
            add(Kind.LAST_CANDIDATE, "no promotion candidate is left after " + successor + reasons(barred));
        }
        addOfChoice(succession, successor);
        addOfLogs(outlook.server());
        addOfPlaces(outlook.server(), successor);
        addOfSemiSync(outlook.server(), successor);
        topology.member(successor)
                .map(Member::lag)
                .filter(lag -> lag.isKnownToExceed(LATE))
                .ifPresent(lag -> add(
                        Kind.SLOW_PROMOTION,
                        successor + " lags by " + lag
                                + ": writes would be unavailable until it has applied its relay logs"));
        succession.losses().forEach(loss -> add(Kind.KNOWN_LOSS, loss));
        for (Map.Entry<InstanceKey, String> lost : succession.left().entrySet()) {
            add(Kind.LOST_REPLICA, lost.getKey() + " would not follow " + successor + ": " + lost.getValue());
        }
    }

    private static String reasons(List<CandidateVerdict> barred) {
        List<String> each = barred.stream()
                .map(verdict -> verdict.key() + ": " + String.join(", ", verdict.reasons()))
                .toList();
        return each.isEmpty() ? "" : " (" + String.join("; ", each) + ")";
    }

    private void addOfSemiSync(InstanceKey primary, InstanceKey successor) {
        SemiSync next = semiSync(successor);
        if (semiSync(primary).sourceEnabled() && !next.isAvailable() && !next.sourceEnabled()) {
            add(
                    Kind.NO_SEMI_SYNC_PLUGIN,
                    successor + " would commit without semi-sync; install the source and replica plugins there");
        }
    }

    private SemiSync semiSync(InstanceKey key) {
        return topology.member(key)
                .flatMap(Member::instance)
                .map(Instance::semiSync)
                .orElse(SemiSync.NONE);
    }

    private void addOfLogs(InstanceKey head) {
        List<String> silent = topology.replicasOf(head).stream()
                .filter(replica -> replica.instance()
                        .filter(i ->
                                !i.binaryLog().isEnabled() || !i.binaryLog().logsReplicaUpdates())
                        .isPresent())
                .map(replica -> replica.key().toString())
                .toList();
        if (!silent.isEmpty()) {
            add(
                    Kind.NO_BINARY_LOG,
                    String.join(", ", silent) + (silent.size() == 1 ? " does" : " do")
                            + " not log replicated transactions: other replicas cannot catch up from there");
        }
    }

    private void addOfPlaces(InstanceKey head, InstanceKey successor) {
        String here = dataCenter(head);
        String there = dataCenter(successor);
        if (!here.equals(there)) {
            add(
                    Kind.OTHER_DATA_CENTER,
                    successor + " is in data center '" + there + "', " + head + " in '" + here + "'");
        }
    }

    private String dataCenter(InstanceKey key) {
        return topology.member(key).map(m -> m.place().dataCenter()).orElse("");
    }

    private void addOfSource(Outlook outlook) {
        Optional<Check> obstacle = outlook.obstacle();
        if (obstacle.isPresent()) {
            add(
                    Kind.INTERMEDIATE_SOURCE,
                    "the replicas of " + outlook.server() + " would get no new source: "
                            + obstacle.get().seen());
        }
        for (Map.Entry<InstanceKey, String> lost : outlook.succession().left().entrySet()) {
            if (obstacle.isEmpty()) {
                add(
                        Kind.LOST_REPLICA,
                        lost.getKey() + " would stay behind if " + outlook.server() + " died: " + lost.getValue());
            }
        }
    }
}
