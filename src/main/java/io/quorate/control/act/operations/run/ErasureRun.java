package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.Eraser;
import io.quorate.control.act.operations.executor.RewindCalls;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.erase.ErasureFacts;
import io.quorate.control.act.operations.plan.erase.ErasureGate;
import io.quorate.control.act.operations.plan.erase.ErasurePreview;
import io.quorate.control.act.operations.plan.erase.RewindRules;
import io.quorate.model.Instance;
import io.quorate.model.rewind.Reversal;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the destructive step of one operation through the {@link ErasureGate}: the first check, the export, the record of
 * a copy, and the last check. Methods block.
 */
final class ErasureRun implements Eraser {

    private static final Logger LOG = LoggerFactory.getLogger(ErasureRun.class);

    private final ErasureReader reader;
    private final ServerWriters writers;
    private final ErasureGate gate;
    private final CopyTracker tracker;
    private final Optional<CopyPreparation> copy;

    private ErasureRun(
            ErasureReader reader, ServerWriters writers, ErasureGate gate, CopyTracker tracker, String principal) {
        this.reader = reader;
        this.writers = writers;
        this.gate = gate;
        this.tracker = tracker;
        this.copy = gate.erasure()
                .copy()
                .map(operation -> new CopyPreparation(operation, gate, principal, reader.services(), writers, tracker));
    }

    /** Makes the first check. Changes nothing, so it also runs in a dry run. */
    static Checked<ErasureRun> plan(
            ErasureReader reader, ServerWriters writers, CopyTracker tracker, String principal) {
        return reader.read(Optional.empty())
                .map(facts ->
                        new ErasureRun(reader, writers, new ErasureGate(reader.erasure(), facts), tracker, principal))
                .check(run -> run.copy.flatMap(CopyPreparation::checkHooks))
                .check(run -> run.gate.checkPlan());
    }

    ErasurePreview preview() {
        return new ErasurePreview(gate.erasure(), gate.planned());
    }

    /** Exports what only the server has, and records that and a copy. Returns why the plan must not start. */
    Optional<Refusal> prepare() {
        UniqueTransactionExport export =
                new UniqueTransactionExport(gate.erasure(), gate.planned(), reader.services(), reader.connections());
        if (copy.isPresent()) {
            return copy.get().run(export);
        }
        DiscardRecorder recorder = new DiscardRecorder(gate.erasure(), gate.planned(), reader.services());
        return export.run().check(recorder::recordReset).refusal();
    }

    @Override
    public Checked<Instance> admit() {
        Instance server = gate.planned().server();
        server.upstream()
                .filter(source -> copy.isPresent())
                .ifPresent(source -> new AcknowledgerExit(server.key(), source, reader.services()).await());
        Checked<ErasureFacts> facts = reader.read(Optional.of(gate.planned())).check(gate::checkBeforeErasing);
        facts.refusal().ifPresent(tracker::onErasureRefused);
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

    @Override
    public void runCopyHooks(Instance server) throws ServerException, StepFailure {
        copy.orElseThrow().runHooks(server);
    }

    @Override
    public RewindCalls.Journal rewind() {
        // A further attempt keeps the recorded number of the first binary log file.
        Reversal reversal = gate.planned()
                .reversal()
                .orElseThrow()
                .withTarget(tracker.current()
                        .flatMap(record -> record.request().rewind())
                        .orElseThrow());
        return new RewindRun(reversal, new RewindRules(gate.erasure(), gate.planned()), tracker);
    }
}
