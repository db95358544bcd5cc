package io.quorate.app.node;

import io.quorate.app.process.ServiceStatus;
import io.quorate.config.Finding;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.Reconfiguration;
import io.quorate.consensus.audit.Audit;
import io.quorate.service.port.ConfigReloader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the configuration on SIGHUP or on an API request, and reports the result.
 *
 * @param audit records the reloads that SIGHUP triggers; the HTTP layer records those requested through the API
 * @param blockingExecutor the executor on which the files are read
 */
record LiveConfigReloader(LiveConfiguration configuration, Audit audit, Executor blockingExecutor)
        implements ConfigReloader {

    private static final Logger LOG = LoggerFactory.getLogger(LiveConfigReloader.class);

    @Override
    public CompletionStage<Outcome> reload(Optional<String> overlay) {
        return CompletableFuture.supplyAsync(() -> reloadNow(overlay), blockingExecutor);
    }

    void onSignal() {
        Outcome outcome = reloadNow(Optional.empty());
        ServiceStatus.reportReload(outcome.isAccepted(), outcome.message());
        audit.record("reload-configuration", Optional.empty(), "", "SIGHUP: " + outcome.message());
    }

    private Outcome reloadNow(Optional<String> overlay) {
        Reconfiguration result = configuration.reload(overlay);
        if (result instanceof Reconfiguration.Accepted accepted) {
            accepted.findings().forEach(finding -> LOG.info("{}", finding));
            overlay.ifPresent(file -> LOG.info("Applied the overlay {}", file));
            String message = summary(accepted.appliedKeys(), accepted.keysNeedingRestart());
            LOG.info("{}", message);
            return new Outcome(true, message);
        }
        List<Finding> findings = ((Reconfiguration.Refused) result).findings();
        String errors = findings.stream()
                .filter(Finding::isError)
                .map(Finding::toString)
                .collect(Collectors.joining("; "));
        LOG.error("Reload failed: {}", errors);
        return new Outcome(false, "Reload failed; the previous configuration stays active: " + errors);
    }

    private static String summary(List<String> appliedKeys, List<String> keysNeedingRestart) {
        if (appliedKeys.isEmpty() && keysNeedingRestart.isEmpty()) {
            return "Configuration reloaded: nothing has changed";
        }
        return "Configuration reloaded"
                + (appliedKeys.isEmpty() ? "" : "; now active: " + String.join(", ", appliedKeys))
                + (keysNeedingRestart.isEmpty() ? "" : "; after a restart: " + String.join(", ", keysNeedingRestart));
    }
}
