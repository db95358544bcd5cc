package io.quorate.health.findings;

import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the nodes' reports of expiring certificates and API tokens into findings. */
final class ExpiryFindings {

    static final Set<Code> CERTIFICATE_CODES =
            Set.of(Code.CERTIFICATE_EXPIRING, Code.CERTIFICATE_CRITICAL, Code.CERTIFICATE_EXPIRED);

    private ExpiryFindings() {}

    /** @param problem has no message if it comes from another node of a shared backend */
    static DraftFinding ofCertificates(String node, HealthProblem problem) {
        return DraftFinding.of(
                        FindingCode.CERTIFICATE_EXPIRING,
                        "On node " + node + ", "
                                + (problem.message().isEmpty()
                                        ? "a certificate expires soon or has expired; that node's status names the file"
                                        : problem.message())
                                + ".",
                        Actions.instruction(
                                Kind.NONE,
                                "Renew the nodes' certificates with quorate init --renew, or replace the certificate"
                                        + " and its key. The node needs no restart."))
                .withSubject(node)
                .withSeverity(
                        problem.code() != Code.CERTIFICATE_EXPIRING
                                ? FindingSeverity.CRITICAL
                                : FindingSeverity.WARNING);
    }

    /** One finding for all nodes, because a client may send the same token to each of them. */
    static Optional<DraftFinding> ofTokens(List<HealthProblem> problemsOfAllNodes) {
        String tokens = problemsOfAllNodes.stream()
                .filter(problem -> problem.code() == Code.TOKEN_EXPIRING)
                .map(problem -> problem.message().isEmpty()
                        ? "an API token that another node receives expires soon"
                        : problem.message())
                .flatMap(message -> Stream.of(message.split("; ", -1)))
                .distinct()
                .collect(Collectors.joining("; "));
        return tokens.isEmpty()
                ? Optional.empty()
                : Optional.of(DraftFinding.of(
                        FindingCode.TOKEN_EXPIRING,
                        Sentences.capitalized(tokens) + ".",
                        Actions.command(
                                Kind.NONE,
                                "Create a new token, give it to the client, and revoke the old token.",
                                "tokens",
                                "list")));
    }
}
