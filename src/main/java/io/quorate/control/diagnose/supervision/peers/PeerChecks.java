package io.quorate.control.diagnose.supervision.peers;

import io.quorate.config.Checks;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import java.util.Arrays;
import java.util.List;

/**
 * Checks the settings that let nodes vote on failures ({@code FailureAgreement}) and share the probing
 * ({@code ProbeAssignment}).
 */
public final class PeerChecks {

    private PeerChecks() {}

    public static void check(Configuration config, Checks checks) {
        checkFailureAgreement(config, checks);
        checkProbeAssignment(config, checks);
    }

    private static void checkFailureAgreement(Configuration config, Checks checks) {
        boolean requiresQuorum = config.get(RecoveryKeys.FAILURE_AGREEMENT).equals("quorum");
        String mode = config.get(RaftKeys.LOG_MODE);
        if (requiresQuorum && mode.equals("shared")) {
            checks.error(
                    RecoveryKeys.FAILURE_AGREEMENT,
                    "FailureAgreement is \"quorum\", but nodes on a shared backend exchange no votes; use Raft, or set it to \"leader\"",
                    RaftKeys.LOG_MODE);
        } else if (requiresQuorum && !mode.equals("raft")) {
            checks.warn(
                    RecoveryKeys.FAILURE_AGREEMENT,
                    "FailureAgreement is \"quorum\", but this node runs alone, so its own vote decides; run three nodes with RaftEnabled",
                    RaftKeys.LOG_MODE);
        }
        List<String> codes = config.get(RecoveryKeys.FAILURE_AGREEMENT_CODES);
        List<String> unknownCodes = codes.stream()
                .filter(code -> !PeerSettings.votableCodes().contains(code))
                .toList();
        if (!unknownCodes.isEmpty()) {
            checks.error(
                    RecoveryKeys.FAILURE_AGREEMENT_CODES,
                    "FailureAgreementCodes lists " + unknownCodes + ", on which nodes cannot vote; expected any of "
                            + PeerSettings.votableCodes());
        } else if (!requiresQuorum && !codes.isEmpty()) {
            checks.warn(
                    RecoveryKeys.FAILURE_AGREEMENT_CODES,
                    "FailureAgreementCodes has no effect until FailureAgreement is \"quorum\"",
                    RecoveryKeys.FAILURE_AGREEMENT);
        }
    }

    private static void checkProbeAssignment(Configuration config, Checks checks) {
        String mode = config.get(RaftKeys.LOG_MODE);
        boolean sharesProbing = config.get(RaftKeys.PROBE_ASSIGNMENT).equals("shared");
        if (sharesProbing && mode.equals("shared")) {
            checks.error(
                    RaftKeys.PROBE_ASSIGNMENT,
                    "ProbeAssignment is \"shared\", but nodes on a shared backend exchange no probes; use Raft, or set it to \"all\"",
                    RaftKeys.LOG_MODE);
        } else if (sharesProbing && !mode.equals("raft")) {
            checks.warn(
                    RaftKeys.PROBE_ASSIGNMENT,
                    "ProbeAssignment is \"shared\", but this node runs alone and probes every server; run three nodes with RaftEnabled",
                    RaftKeys.LOG_MODE);
        }
        config.get(RaftKeys.PROBE_DATA_CENTER_FALLBACK).forEach((dataCenter, fallbackList) -> {
            if (Arrays.stream(fallbackList.split(",", -1))
                    .map(String::strip)
                    .anyMatch(name -> name.isEmpty() || name.equals(dataCenter))) {
                checks.error(
                        RaftKeys.PROBE_DATA_CENTER_FALLBACK,
                        "ProbeDataCenterFallback maps \"" + dataCenter + "\" to \"" + fallbackList
                                + "\"; expected the names of other data centers, separated by commas");
            }
        });
    }
}
