package io.quorate.control.act.operations.plan.provision;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.copy.PendingCopy;
import java.util.Optional;

/** Keeps a server from rejoining while an interrupted rewind has left it without GTIDs. It would apply every transaction again. */
public final class InterruptedResetCheck {

    private InterruptedResetCheck() {}

    public static Optional<Refusal> check(Operation operation, Topology topology) {
        if (operation instanceof ResumedCopy || (operation instanceof Provisioning copy && !copy.isRewind())) {
            return Optional.empty();
        }
        return operation
                .rejoiningServer()
                .flatMap(topology::member)
                .filter(Member::isLastCheckValid)
                .flatMap(server -> server.record()
                        .get(PendingCopy.class)
                        .filter(record -> record.isRewind() && lacksRetainedGtids(server, record))
                        .map(record -> refusal(server, record)));
    }

    private static boolean lacksRetainedGtids(Member server, PendingCopy record) {
        return server.instance()
                .flatMap(Instance::executedGtids)
                .filter(record::hasDonorsTransactions)
                .isEmpty();
    }

    private static Refusal refusal(Member server, PendingCopy record) {
        return new Refusal(
                RefusalCode.WRONG_STATE,
                server.key() + " lacks the GTIDs that its unfinished rewind had to keep",
                record.phase() == PendingCopy.Phase.FAILED
                        ? "run rebuild " + ShellWord.of(server.key()) + " --erase; after a restore, remove its tag "
                                + PendingCopy.TAG
                        : "wait for the leader to finish the rewind. A downtime, a maintenance or disabled recoveries delay that");
    }
}
