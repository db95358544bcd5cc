package io.quorate.operations.plan.server;

import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a replica whose SQL thread stopped with an error pass over the transaction that fails, and go on. Which one that
 * is the server is asked; nothing is guessed.
 */
public record SkipQuery(InstanceKey key) implements Operation {

    @Override
    public String name() {
        return "skip-query";
    }

    @Override
    public String describe() {
        return "skip the transaction that fails on " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.replica(key).unless(this::nothingFails).plan(replica -> skip(replica, situation));
    }

    private Optional<Refusal> nothingFails(Replica replica) {
        if (replica.channel().sqlThread().isRunning()) {
            return Optional.of(
                    Refusal.of(RefusalCode.WRONG_STATE, "The SQL thread of " + key + " runs: there is nothing to skip")
                            .because(Cause.SQL_THREAD_RUNNING.of(key)));
        }
        return replica.channel().sqlError().isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                "The SQL thread of " + key + " was stopped without an error: there is nothing to skip",
                                "start it with start-replica")
                        .because(Cause.NO_SQL_ERROR.of(key)));
    }

    /** MariaDB wants both threads stopped for that. Only the I/O thread that ran runs afterwards. */
    private Planned skip(Replica replica, Situation situation) {
        String channel = replica.channel().name();
        boolean isMariaDb = replica.instance().version().isMariaDb();
        boolean fetched = replica.channel().ioThread() != ThreadState.STOPPED;
        boolean byId = replica.instance().gtid().mode().equals("ON");
        List<Step> steps = new ArrayList<>();
        if (isMariaDb && fetched) {
            steps.add(replica.stop());
        }
        steps.add(new Step.Perform(
                key,
                new ServerAction.SkipTransaction(
                        channel, replica.channel().sqlError().number(), byId)));
        steps.add(new Step.StartReplication(key, channel, isMariaDb && fetched ? Threads.BOTH : Threads.SQL));
        if (fetched) {
            steps.add(Step.AwaitReplicating.onTrial(
                    key, channel, situation.policy().patience()));
        }
        List<Step> otherwise =
                isMariaDb && fetched ? List.of(new Step.StartReplication(key, channel, Threads.IO)) : List.of();
        return OnOneServer.risking(
                OnOneServer.ready("Skip the transaction that fails on " + key, key, steps, otherwise),
                List.of("The changes of the skipped transaction will be missing on " + key + " ("
                        + replica.channel().sqlError() + ")"));
    }
}
