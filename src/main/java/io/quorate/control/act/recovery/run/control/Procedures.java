package io.quorate.control.act.recovery.run.control;

import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.plan.relocation.GroupMemberPlanner;
import io.quorate.control.act.recovery.plan.relocation.IntermediatePlanner;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.adjustment.SettingsAdjustment;
import io.quorate.control.act.recovery.run.failover.PrimaryFailover;
import io.quorate.control.act.recovery.run.relocation.Relocation;
import io.quorate.control.act.recovery.run.semisync.SemiSyncRecovery;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import java.util.List;

/** Maps each kind of failure to its procedure. */
final class Procedures {

    private static final int MAX_EARLY_CONNECTIONS = 20;

    private Procedures() {}

    /**
     * The procedure for the recovery's kind. Must not be called for a takeover, whose procedure is supplied by the
     * caller of {@code RecoveryRunner}.
     */
    static Procedure of(RecoveryContext context) {
        RecoveryRequest request = context.request();
        RecoveryKind kind = request.kind().orElseThrow();
        return switch (kind) {
            case PRIMARY, CO_PRIMARY -> new PrimaryFailover(context);
            case INTERMEDIATE_SOURCE -> new Relocation(context, new IntermediatePlanner());
            case GROUP_MEMBER -> new Relocation(context, new GroupMemberPlanner());
            case SEMI_SYNC -> new SemiSyncRecovery(context);
            case WRITABILITY ->
                new SettingsAdjustment(context, Adjustment.of(request.failure().key(), context.policy()));
            case TAKEOVER -> throw new IllegalArgumentException("no recovery procedure for " + kind);
        };
    }

    /** The servers to connect to while the recovery is being registered. */
    static List<InstanceKey> serversToPreconnect(RecoveryKind kind, RecoveryRequest request) {
        return switch (kind) {
            case INTERMEDIATE_SOURCE, GROUP_MEMBER ->
                request.topology().members().stream()
                        .filter(Member::isLastCheckValid)
                        .map(Member::key)
                        .filter(key -> !key.equals(request.failure().key()))
                        .limit(MAX_EARLY_CONNECTIONS)
                        .toList();
            case PRIMARY, CO_PRIMARY, TAKEOVER -> request.failure().replicas();
            case SEMI_SYNC, WRITABILITY -> List.of();
        };
    }
}
