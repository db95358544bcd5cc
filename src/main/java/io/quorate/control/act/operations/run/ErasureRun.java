package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.gate.erase.ErasureFacts;
import io.quorate.control.act.gate.erase.ErasureGate;
import io.quorate.control.act.gate.erase.ErasurePreview;
import io.quorate.control.act.operations.executor.Eraser;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the destructive step of one operation through the {@link ErasureGate}: the first check, the export, and the last check.
 * This class serves a step that deletes only binary logs. Methods block.
 */
sealed class ErasureRun implements Eraser permits RejoinRun {

    private static final Logger LOG = LoggerFactory.getLogger(ErasureRun.class);

    final ErasureGate gate;
    final OperationServices services;
    final ServerWriters writers;
    private final ErasureReader reader;

    /** @param principal whose rights a further attempt needs */
    record Parts(
            ErasureReader reader, ErasureGate gate, ServerWriters writers, CopyTracker tracker, String principal) {}

    ErasureRun(Parts parts) {
        this.reader = parts.reader();
        this.gate = parts.gate();
        this.services = reader.services();
        this.writers = parts.writers();
    }

    /** Makes the first check. Changes nothing, so it also runs in a dry run. */
    static Checked<ErasureRun> plan(
            ErasureReader reader, ServerWriters writers, CopyTracker tracker, String principal) {
        return reader.read(Optional.empty())
                .map(facts -> new Parts(reader, new ErasureGate(reader.erasure(), facts), writers, tracker, principal))
                .<ErasureRun>map(parts -> switch (reader.erasure().step()) {
                    case CloneStep.CloneInstance _ -> new CloneRun(parts);
                    case CloneStep.RunCopyHooks _ -> new CopyHookRun(parts);
                    case RewindStep.UndoErrant _ -> new RewindRun(parts);
                    case BinlogStep.PurgeBinaryLogs _, BinlogStep.RemoveErrantGtids _ -> new ErasureRun(parts);
                })
                .check(ErasureRun::checkPlan);
    }

    Optional<Refusal> checkPlan() {
        return gate.checkPlan();
    }

    ErasurePreview preview() {
        return new ErasurePreview(gate.erasure(), gate.planned());
    }

    /** Exports and records what only the server has. Returns why the plan must not start. */
    Optional<Refusal> prepare() {
        return export().check(saved -> gate.erasure().isPurge()
                        ? Optional.empty()
                        : recordDiscard(
                                "reset-" + services.tasks().instant().toEpochMilli(), Discard.Method.RESET, saved))
                .refusal();
    }

    Checked<Optional<Discard.Export>> export() {
        return new UniqueTransactionExport(gate.erasure(), gate.planned(), services, reader.connections()).run();
    }

    Optional<Refusal> recordDiscard(String id, Discard.Method method, Optional<Discard.Export> saved) {
        return new DiscardRecorder(gate.erasure(), gate.planned(), method, services).record(id, saved);
    }

    @Override
    public Checked<Instance> admit() {
        Checked<ErasureFacts> facts = reader.read(Optional.of(gate.planned())).check(gate::checkBeforeErasing);
        facts.value()
                .filter(admitted -> !admitted.binlogReaders().isEmpty())
                .ifPresent(admitted -> disconnectReaders());
        return facts.map(ErasureFacts::server);
    }

    /** A reader would go on waiting at the end of a deleted file, and MariaDB may refuse to delete that file. */
    private void disconnectReaders() {
        try {
            writers.to(gate.erasure().server()).binaryLogs().disconnectReaders();
        } catch (ServerException e) {
            LOG.warn(
                    "Cannot disconnect the binary log readers of {}: {}",
                    gate.erasure().server(),
                    e.getMessage());
        }
    }
}
