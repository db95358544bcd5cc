package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;
import java.util.List;

/**
 * Evaluates {@link Gate#AGREEMENT}. For a real failure the check uses the nodes' votes; for a simulated failure it
 * counts the nodes that could vote.
 */
final class AgreementCheck {

    private static final String CONFIG_KEY = "FailureAgreement";

    private AgreementCheck() {}

    static Check of(Diagnosis diagnosis, boolean isSimulated, NodesReport nodes) {
        if (!nodes.codesRequiringVote().contains(diagnosis.code().apiName())) {
            return Check.pass(Gate.AGREEMENT, "no vote is required", CONFIG_KEY);
        }
        if (isSimulated) {
            return checkVoterAvailability(nodes);
        }
        return nodes.tally(diagnosis.key())
                .map(AgreementCheck::checkVotes)
                .orElseGet(() -> Check.unknown(
                        Gate.AGREEMENT, "the leader has not opened a vote on " + diagnosis.key(), CONFIG_KEY));
    }

    private static Check checkVotes(Tally tally) {
        if (tally.verdict() == Tally.Verdict.CONFIRMED) {
            return Check.pass(Gate.AGREEMENT, tally.describe(), CONFIG_KEY);
        }
        return tally.verdict() == Tally.Verdict.OPEN && !tally.isOverdue()
                ? Check.unknown(Gate.AGREEMENT, tally.describe(), CONFIG_KEY)
                : Check.fail(
                        Gate.AGREEMENT,
                        tally.describe(),
                        CONFIG_KEY,
                        "repair the network or the missing nodes. Alternatively, isolate the server from clients"
                                + " yourself, then run: quorate-client recover "
                                + ShellWord.of(tally.server()));
    }

    private static Check checkVoterAvailability(NodesReport nodes) {
        List<NodesReport.Entry> voters =
                nodes.nodes().stream().filter(entry -> entry.node().isVoter()).toList();
        long availableVoters =
                voters.stream().filter(NodesReport.Entry::canVote).count();
        String message = availableVoters + " of " + voters.size() + " nodes can vote";
        return availableVoters > voters.size() / 2
                ? Check.pass(Gate.AGREEMENT, message, CONFIG_KEY)
                : Check.fail(
                        Gate.AGREEMENT,
                        "only " + message,
                        CONFIG_KEY,
                        "see which nodes cannot vote: GET /api/v2/nodes");
    }
}
