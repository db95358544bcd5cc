package io.quorate.control.act.jobs.rejoin;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.provision.Rewind;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.DataAtStake;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.jobs.JobStep;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The ways to make a server follow the primary. Each is a type of job step. */
enum RejoinMethod {
    START("start"),
    /** For a sound replica whose source is about to be erased. */
    MOVE("move"),
    ATTACH("attach"),
    REWIND("rewind"),
    COPY("copy");

    private static final String IDENTITY = "identity";
    private static final String OWN_GTIDS = "ownGtids";
    private static final String ERRANT_GTIDS = "errantGtids";
    private static final String HAS_DIVERGED = "hasDiverged";

    private final String stepType;

    RejoinMethod(String stepType) {
        this.stepType = stepType;
    }

    static Optional<RejoinMethod> of(JobStep step) {
        return Stream.of(values())
                .filter(method -> method.stepType.equals(step.type()))
                .findFirst();
    }

    Operation operation(InstanceKey server, InstanceKey primary, boolean isExportOptional) {
        return switch (this) {
            case START -> new StartReplica(server, /* isRestart= */ false);
            case MOVE -> new Relocate(server, primary);
            case ATTACH -> new Rejoin(server, primary);
            case REWIND -> new Rewind(server, primary, /* isAutomatic= */ false);
            case COPY ->
                new Rebuild(
                        server,
                        primary,
                        new CopyOptions(
                                /* mayErase= */ true, isExportOptional, 0, Optional.empty(), /* isAutomatic= */ false));
        };
    }

    boolean erases() {
        return this == REWIND || this == COPY;
    }

    /** @param reviewed what the plan shows that the server loses */
    JobStep step(InstanceKey server, InstanceKey primary, Optional<DataAtStake> reviewed) {
        String description = switch (this) {
            case START -> "start replication on " + server;
            case MOVE -> "move " + server + " below " + primary;
            case ATTACH -> "attach " + server + " below " + primary + ", with all its data";
            case REWIND -> "undo the errant transactions of " + server + ", and attach it below " + primary;
            case COPY -> "replace ALL DATA of " + server + " with a copy, and attach it below " + primary;
        };
        Map<String, String> arguments = reviewed.map(data -> Map.of(
                        IDENTITY, data.identity(),
                        OWN_GTIDS, data.ownGtids().toLine(),
                        ERRANT_GTIDS, data.errantGtids().toLine(),
                        HAS_DIVERGED, Boolean.toString(data.hasDiverged())))
                .orElse(Map.of());
        return JobStep.of(stepType, server, JobStep.Effect.RETURNS_SERVER, arguments, description);
    }

    /** Empty if the step may erase nothing. */
    static Optional<DataAtStake> reviewedData(JobStep step) {
        return step.argument(IDENTITY)
                .map(identity -> new DataAtStake(
                        identity,
                        GtidSet.parse(step.argument(OWN_GTIDS).orElseThrow()),
                        GtidSet.parse(step.argument(ERRANT_GTIDS).orElseThrow()),
                        Boolean.parseBoolean(step.argument(HAS_DIVERGED).orElseThrow())));
    }
}
