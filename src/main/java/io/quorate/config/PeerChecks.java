package io.quorate.config;

import io.quorate.supervision.peers.PeerSettings;
import java.util.Arrays;
import java.util.List;

/** Checks the settings for votes and shared probing. */
final class PeerChecks {

    private PeerChecks() {}

    static void check(Configuration c, Checks checks) {
        agreement(c, checks);
        probing(c, checks);
    }

    private static void agreement(Configuration c, Checks checks) {
        boolean votes = c.text("FailureAgreement").equals("quorum");
        String mode = c.text("LogMode");
        if (votes && mode.equals("shared")) {
            checks.refuse(
                    "FailureAgreement",
                    "FailureAgreement is \"quorum\", but nodes on a shared backend exchange no votes; use Raft, or set it to \"leader\"",
                    "LogMode");
        } else if (votes && !mode.equals("raft")) {
            checks.warn(
                    "FailureAgreement",
                    "FailureAgreement is \"quorum\", but this node runs alone, so its own vote decides; run three nodes with RaftEnabled",
                    "LogMode");
        }
        List<String> codes = c.texts("FailureAgreementCodes");
        List<String> unknown = codes.stream()
                .filter(code -> !PeerSettings.votableCodes().contains(code))
                .toList();
        if (!unknown.isEmpty()) {
            checks.refuse(
                    "FailureAgreementCodes",
                    "FailureAgreementCodes lists " + unknown + ", on which nodes cannot vote; expected any of "
                            + PeerSettings.votableCodes());
        } else if (!votes && !codes.isEmpty()) {
            checks.warn(
                    "FailureAgreementCodes",
                    "FailureAgreementCodes has no effect until FailureAgreement is \"quorum\"",
                    "FailureAgreement");
        }
    }

    private static void probing(Configuration c, Checks checks) {
        String mode = c.text("LogMode");
        boolean shares = c.text("ProbeAssignment").equals("shared");
        if (shares && mode.equals("shared")) {
            checks.refuse(
                    "ProbeAssignment",
                    "ProbeAssignment is \"shared\", but nodes on a shared backend exchange no probes; use Raft, or set it to \"all\"",
                    "LogMode");
        } else if (shares && !mode.equals("raft")) {
            checks.warn(
                    "ProbeAssignment",
                    "ProbeAssignment is \"shared\", but this node runs alone and probes every server; run three nodes with RaftEnabled",
                    "LogMode");
        }
        c.mapping("ProbeDataCenterFallback").forEach((from, to) -> {
            if (Arrays.stream(to.split(",", -1))
                    .map(String::strip)
                    .anyMatch(name -> name.isEmpty() || name.equals(from))) {
                checks.refuse(
                        "ProbeDataCenterFallback",
                        "ProbeDataCenterFallback maps \"" + from + "\" to \"" + to
                                + "\"; expected the names of other data centers, separated by commas");
            }
        });
    }
}
