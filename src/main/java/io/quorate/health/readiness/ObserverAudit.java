package io.quorate.health.readiness;

import io.quorate.consensus.audit.Audit;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.EmergencyAction;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the audit log what an observe-only leader would have done. Each conclusion is recorded once per failure.
 */
public final class ObserverAudit {

    /** Short, because the tool that performs the failovers, such as orchestrator, may resolve a failure in seconds. */
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(ObserverAudit.class);

    private final ReadModel readModel;
    private final LiveReadiness readiness;
    private final Audit audit;
    private final Map<InstanceKey, Set<String>> recordedConclusions = new HashMap<>();

    public ObserverAudit(ReadModel readModel, LiveReadiness readiness, Audit audit) {
        this.readModel = readModel;
        this.readiness = readiness;
        this.audit = audit;
    }

    public synchronized void recordConclusions() {
        Set<InstanceKey> failingServers = new HashSet<>();
        if (readModel.leadership().isLeader()) {
            for (ClusterView cluster : readModel.view().clusters()) {
                cluster.diagnoses().stream()
                        .filter(diagnosis -> diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                        .forEach(diagnosis -> {
                            failingServers.add(diagnosis.key());
                            recordReconnectConclusions(diagnosis);
                        });
                if (cluster.diagnoses().stream().anyMatch(ObserverAudit::isActionable)) {
                    readiness.failureForecasts(cluster).stream()
                            .filter(readinessForecast -> isActionable(readinessForecast.diagnosis()))
                            .forEach(readinessForecast -> recordRecoveryConclusion(readinessForecast, cluster));
                }
            }
        }
        recordedConclusions.keySet().retainAll(failingServers);
    }

    private static boolean isActionable(Diagnosis diagnosis) {
        return diagnosis.actionability().recovery().isPresent();
    }

    private void recordReconnectConclusions(Diagnosis diagnosis) {
        for (EmergencyAction action : diagnosis.emergencyActions()) {
            if (action.kind() == EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS
                    && rememberIfNew(diagnosis, "reconnect")) {
                writeAuditEntry(
                        "would-reconnect",
                        diagnosis,
                        "would restart the I/O thread of " + action.targets() + " if automatic recovery is enabled: "
                                + action.reason());
            }
        }
    }

    private void recordRecoveryConclusion(ReadinessForecast readinessForecast, ClusterView cluster) {
        Diagnosis diagnosis = readinessForecast.diagnosis();
        List<Check> checks = readinessForecast.checks().stream()
                .filter(check -> !check.equals(RecoveryGate.OBSERVE_ONLY))
                .toList();
        // Test directly whether recoveries are disabled. On an observe-only node the GLOBAL_SWITCH check cannot show
        // that, because it always reports observe-only mode.
        Optional<Check> failedCheck = readModel.state().recoveries().areRecoveriesDisabled()
                ? Optional.of(Check.fail(Gate.GLOBAL_SWITCH, "recoveries are disabled", "", ""))
                : Check.firstFailed(checks);
        String conclusion = "would recover " + cluster.alias()
                + readinessForecast
                        .successorForecast()
                        .successor()
                        .map(key -> " with the successor " + key)
                        .orElse("");
        if (failedCheck.isPresent()) {
            if (rememberIfNew(diagnosis, failedCheck.get().gate().apiName())) {
                writeAuditEntry(
                        "would-not-recover", diagnosis, failedCheck.get().message());
            }
        } else if (checks.stream().noneMatch(check -> check.result() == Check.Result.UNKNOWN)
                && rememberIfNew(diagnosis, conclusion)) {
            writeAuditEntry("would-recover", diagnosis, conclusion);
            LiveReadiness.plannedSteps(readinessForecast, cluster)
                    .forEach(step -> LOG.info(
                            "Observe-only plan, {}: {} {}", step.key(), step.description(), step.statements()));
        }
    }

    private boolean rememberIfNew(Diagnosis diagnosis, String conclusion) {
        return recordedConclusions
                .computeIfAbsent(diagnosis.key(), key -> new HashSet<>())
                .add(conclusion);
    }

    private void writeAuditEntry(String type, Diagnosis diagnosis, String text) {
        String message = diagnosis.code().apiName() + " of " + diagnosis.key() + ": " + text;
        LOG.warn("Observe-only: {}", message);
        audit.record(type, Optional.of(diagnosis.key()), "", message);
    }
}
