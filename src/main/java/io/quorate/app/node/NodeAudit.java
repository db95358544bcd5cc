package io.quorate.app.node;

import io.quorate.app.settings.AuditSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.audit.AuditTrail;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Creates the node's audit trail, which looks up cluster names in the read model. */
final class NodeAudit {

    private NodeAudit() {}

    /** @param blockingExecutor runs the writes to files and external programs */
    static Audit of(
            Configuration configuration,
            ReplicatedLog log,
            ReadModel readModel,
            InstantSource clock,
            Executor blockingExecutor) {
        return AuditTrail.of(
                AuditSettingsMapper.settings(configuration),
                log,
                key -> readModel.view().clusterOf(key).map(ClusterView::name).orElse(""),
                clock,
                blockingExecutor,
                CompletableFuture.delayedExecutor(
                        AuditTrail.BATCH_DELAY.toMillis(), TimeUnit.MILLISECONDS, blockingExecutor));
    }
}
