package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.service.port.Ports;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the computation of a node's findings. */
final class FindingsSetup {

    private static final Logger LOG = LoggerFactory.getLogger(FindingsSetup.class);

    private static final int REPORT_INTERVAL_SECONDS = 2;

    private FindingsSetup() {}

    /** Returns the ports with the findings added. */
    static Ports start(ActorSystem<?> system, LiveConfiguration liveConfiguration, Ports ports) {
        LiveFindings findings = new LiveFindings(ports, liveConfiguration.derive(FindingsSetup::settings));
        ScheduledExecutorService executor = PeriodicTask.newDaemonScheduler("findings");
        var _ = executor.scheduleWithFixedDelay(
                () -> refresh(findings), REPORT_INTERVAL_SECONDS, REPORT_INTERVAL_SECONDS, TimeUnit.SECONDS);
        system.classicSystem().registerOnTermination((Runnable) executor::shutdown);
        return ports.withFindings(findings);
    }

    private static void refresh(LiveFindings findings) {
        try {
            findings.refreshIfDue();
        } catch (RuntimeException e) {
            LOG.warn("Computing the findings failed with an internal error: {}", e.toString(), e);
        }
    }

    private static FindingSettings settings(Configuration configuration) {
        var ignoredHosts = configuration.patterns(ProcessKeys.PROBLEM_IGNORE_HOSTNAME_FILTERS);
        var policies = new ConfiguredPolicy(configuration, configuration.explicitKeyNames(), "");
        return new FindingSettings(
                OperationPolicy.thresholds(configuration),
                key -> ignoredHosts.stream().anyMatch(pattern -> pattern.isFoundIn(key.toString())),
                configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER),
                settings -> policies.forCluster(settings).hasWriteProbe());
    }
}
