package io.quorate.health.findings;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport.ClusterFindings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Sums up the failures of many primaries in one finding: where they were, how far the failovers have got, and which
 * clusters need a person.
 */
final class OutageSummary {

    private static final int MIN_CLUSTERS = 5;

    /** Failures belong to one outage if each follows the previous one within this time. */
    private static final Duration MAX_GAP = Duration.ofMinutes(1);

    /** How long probes may take to confirm a failure, even a hang, or to show the result of a failover. */
    private static final Duration MAX_EVIDENCE_DELAY = Duration.ofSeconds(15);

    private static final Duration MAX_RECOVERY_AGE = Duration.ofHours(1);
    private static final int MAX_NAMES = 5;

    private enum Progress {
        /** Replaced, and the failover no longer awaits an acknowledgement. */
        CLOSED,
        REPLACED,
        FAILING_OVER,
        BEING_CHECKED,
        NEEDS_PERSON
    }

    private record Failure(InstanceKey primary, String cluster, Instant at, Progress progress) {}

    private OutageSummary() {}

    /** Empty unless many primaries have failed together, and something is left to do about one of them. */
    static Optional<DraftFinding> of(FleetView view, List<ClusterFindings> clusters, Instant now) {
        List<Failure> failures = inOpenOutages(failures(view, clusters, now));
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        List<String> needPerson = failures.stream()
                .filter(failure -> failure.progress() == Progress.NEEDS_PERSON)
                .map(Failure::cluster)
                .sorted()
                .toList();
        long failingOver = count(failures, Progress.FAILING_OVER);
        long beingChecked = count(failures, Progress.BEING_CHECKED);
        long replaced = failures.size() - failingOver - beingChecked - needPerson.size();
        String message =
                failures.size() + " clusters lost their primary together" + describeDataCenters(view, failures) + "; "
                        + replaced + " replaced, " + failingOver + " failing over, "
                        + (beingChecked == 0 ? "" : beingChecked + " being checked, ") + needPerson.size()
                        + " in need of a person"
                        + (needPerson.isEmpty() ? "" : " (" + abbreviate(needPerson) + ")") + ".";
        return Optional.of(DraftFinding.of(
                        FindingCode.LARGE_OUTAGE,
                        message,
                        Actions.instruction(Kind.NONE, advice(needPerson, failingOver + beingChecked)))
                .withSeverity(replaced < failures.size() ? FindingSeverity.CRITICAL : FindingSeverity.WARNING)
                .withSince(Optional.of(failures.get(0).at())));
    }

    private static String advice(List<String> needPerson, long inProgress) {
        if (!needPerson.isEmpty()) {
            return "Begin with the named clusters; their own findings say what to do.";
        }
        return inProgress > 0 ? "Wait for the failovers to end." : "Review the failovers, then acknowledge them.";
    }

    /** The latest failure of each cluster whose primary is down or was recently replaced, oldest first. */
    private static List<Failure> failures(FleetView view, List<ClusterFindings> clusters, Instant now) {
        Map<InstanceKey, Failure> down = new HashMap<>();
        Set<String> clustersWithoutWrites = new HashSet<>();
        for (ClusterFindings cluster : clusters) {
            for (Finding finding : cluster.findings()) {
                if (!finding.isSilenced() && finding.stopsWrites()) {
                    clustersWithoutWrites.add(cluster.alias());
                    asFailure(cluster, finding, now).ifPresent(failure -> down.put(failure.primary(), failure));
                }
            }
        }
        Map<InstanceKey, Failure> all = new HashMap<>();
        for (RecoveryRecord recovery : view.state().recoveries().recoveries()) {
            if (recovery.kind().replacesPrimary()
                    && !recovery.isPlanned()
                    && recovery.startedAt().isAfter(now.minus(MAX_RECOVERY_AGE))
                    && (recovery.isRunning() || recovery.successor().isPresent())) {
                all.put(recovery.failure().key(), asFailure(view, recovery, clustersWithoutWrites, now));
            }
        }
        all.putAll(down);
        Comparator<Failure> oldestFirst = Comparator.comparing(Failure::at).thenComparing(Failure::primary);
        return all.values().stream()
                .collect(Collectors.toMap(Failure::cluster, failure -> failure, BinaryOperator.maxBy(oldestFirst)))
                .values()
                .stream()
                .sorted(oldestFirst)
                .toList();
    }

    private static Optional<Failure> asFailure(ClusterFindings cluster, Finding finding, Instant now) {
        Progress progress;
        if (finding.is(FindingCode.FAILOVER_RUNNING)) {
            progress = Progress.FAILING_OVER;
        } else if (finding.is(FindingCode.FAILOVER_BLOCKED)) {
            progress = Progress.NEEDS_PERSON;
        } else if (finding.is(FindingCode.PRIMARY_UNREACHABLE)) {
            progress = now.isBefore(finding.since().plus(MAX_EVIDENCE_DELAY))
                    ? Progress.BEING_CHECKED
                    : Progress.NEEDS_PERSON;
        } else {
            return Optional.empty();
        }
        return finding.server().map(primary -> new Failure(primary, cluster.alias(), finding.since(), progress));
    }

    private static Failure asFailure(
            FleetView view, RecoveryRecord recovery, Set<String> clustersWithoutWrites, Instant now) {
        String cluster = recovery.successor()
                .flatMap(view::clusterOf)
                .map(topology -> LeftBehindServers.owningCluster(view, topology).orElse(topology))
                .map(ClusterView::alias)
                .orElse(recovery.failure().clusterAlias());
        boolean isSuccessful =
                recovery.result().filter(RecoveryRecord.Result::isSuccessful).isPresent();
        Progress progress;
        if (recovery.isRunning()) {
            progress = Progress.FAILING_OVER;
        } else if (clustersWithoutWrites.contains(cluster)) {
            progress = isSuccessful && awaitsProbeOfSuccessor(view, recovery, now)
                    ? Progress.BEING_CHECKED
                    : Progress.NEEDS_PERSON;
        } else if (!recovery.mayBlockAt(now)) {
            progress = Progress.CLOSED;
        } else {
            progress = isSuccessful ? Progress.REPLACED : Progress.NEEDS_PERSON;
        }
        return new Failure(recovery.failure().key(), cluster, recovery.startedAt(), progress);
    }

    private static boolean awaitsProbeOfSuccessor(FleetView view, RecoveryRecord recovery, Instant now) {
        Instant end = recovery.ended().orElse(now);
        return now.isBefore(end.plus(MAX_EVIDENCE_DELAY))
                && recovery.successor()
                        .flatMap(view::member)
                        .flatMap(successor -> successor.observation().lastChecked())
                        .filter(end::isAfter)
                        .isPresent();
    }

    /** Leaves out isolated failures, and the outages whose failures are all closed. */
    private static List<Failure> inOpenOutages(List<Failure> failures) {
        List<Failure> selected = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= failures.size(); end++) {
            if (end == failures.size()
                    || failures.get(end).at().isAfter(failures.get(end - 1).at().plus(MAX_GAP))) {
                List<Failure> outage = failures.subList(first, end);
                if (outage.size() >= MIN_CLUSTERS && count(outage, Progress.CLOSED) < outage.size()) {
                    selected.addAll(outage);
                }
                first = end;
            }
        }
        return selected;
    }

    private static long count(List<Failure> failures, Progress progress) {
        return failures.stream()
                .filter(failure -> failure.progress() == progress)
                .count();
    }

    /** For example {@code " (280 in east, 20 in west)"}; empty if no data center is known. */
    private static String describeDataCenters(FleetView view, List<Failure> failures) {
        Map<String, Long> counts = failures.stream()
                .collect(Collectors.groupingBy(
                        failure -> view.member(failure.primary())
                                .flatMap(Member::instance)
                                .map(server -> server.location().dataCenter())
                                .orElse(""),
                        TreeMap::new,
                        Collectors.counting()));
        if (counts.keySet().equals(Set.of(""))) {
            return "";
        }
        return " ("
                + abbreviate(counts.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .map(entry -> entry.getValue() + " in "
                                + (entry.getKey().isEmpty() ? "an unknown data center" : entry.getKey()))
                        .toList())
                + ")";
    }

    private static String abbreviate(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES)) + " and " + (names.size() - MAX_NAMES) + " more";
    }
}
