package io.quorate.recovery.plan.readiness;

import io.quorate.analysis.Diagnosis;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import io.quorate.text.ShellWord;
import java.util.List;

/**
 * Evaluates {@link Gate#AGREEMENT}. For a real failure the check uses the nodes' votes; for a simulated failure it
 * counts the nodes that could vote.
 */
final class AgreementCheck {

    private static final String KEY = "FailureAgreement";

    private AgreementCheck() {}

    static Check of(Diagnosis diagnosis, boolean isSimulated, NodesReport nodes) {
        if (!nodes.votedCodes().contains(diagnosis.code().apiName())) {
            return Check.pass(Gate.AGREEMENT, "no vote is required", KEY);
        }
        if (isSimulated) {
            return ofVoters(nodes);
        }
        return nodes.tally(diagnosis.key())
                .map(AgreementCheck::ofVotes)
                .orElseGet(() ->
                        Check.unknown(Gate.AGREEMENT, "the leader has not opened a vote on " + diagnosis.key(), KEY));
    }

    private static Check ofVotes(Tally tally) {
        if (tally.verdict() == Tally.Verdict.CONFIRMED) {
            return Check.pass(Gate.AGREEMENT, tally.describe(), KEY);
        }
        return tally.verdict() == Tally.Verdict.OPEN && !tally.isOverdue()
                ? Check.unknown(Gate.AGREEMENT, tally.describe(), KEY)
                : Check.fail(
                        Gate.AGREEMENT,
                        tally.describe(),
                        KEY,
                        "repair the network or the missing nodes; or fence the server and run: quorate-client recover "
                                + ShellWord.of(tally.server()));
    }

    private static Check ofVoters(NodesReport nodes) {
        List<NodesReport.Entry> voters =
                nodes.nodes().stream().filter(entry -> entry.node().isVoter()).toList();
        long able = voters.stream().filter(NodesReport.Entry::canVote).count();
        long legacy = voters.stream()
                .filter(entry -> entry.node().isLegacy() && entry.node().isActive())
                .count();
        String message = able + " of " + voters.size() + " nodes can vote"
                + (legacy == 0 ? "" : "; they also decide on behalf of " + legacy + " node(s) not yet upgraded");
        return able + legacy > voters.size() / 2
                ? Check.pass(Gate.AGREEMENT, message, KEY)
                : Check.fail(Gate.AGREEMENT, "only " + message, KEY, "see which nodes cannot vote: GET /api/v2/nodes");
    }
}
