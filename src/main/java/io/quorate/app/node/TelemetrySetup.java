package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.app.settings.MonitoringSettingsMapper;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.health.metrics.GraphiteExport;
import io.quorate.health.metrics.MetricsSettings;
import io.quorate.health.metrics.NodeMetrics;
import io.quorate.health.metrics.Samples;
import io.quorate.jmx.JmxAgent;
import io.quorate.jmx.JmxOperations;
import io.quorate.jmx.RemoteJmx;
import io.quorate.service.Services;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import io.quorate.service.users.ApiTokens;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Starts a node's metrics, Graphite export and JMX. They stop when the actor system terminates. */
final class TelemetrySetup {

    private TelemetrySetup() {}

    /** @throws IOException if remote JMX is configured and cannot listen */
    static Telemetry start(ActorSystem<?> system, LiveConfiguration liveConfiguration, Ports ports, Samples samples)
            throws IOException {
        Executor blockingExecutor = system.dispatchers().lookup(DispatcherSelector.fromConfig("quorate.http-io"));
        MetricsSettings settings = MonitoringSettingsMapper.metrics(
                liveConfiguration.current(), liveConfiguration.derive(OperationPolicy::thresholds));
        NodeMetrics metrics = new NodeMetrics(settings, ports, samples, blockingExecutor);
        MonitoringSettingsMapper.graphite(liveConfiguration.current(), NodeIdentity.hostname())
                .ifPresent(target -> PeriodicTask.schedule(
                        target.interval(),
                        system,
                        "The Graphite export failed",
                        new GraphiteExport(target, metrics, blockingExecutor, ports.clock())::export));

        JmxOperations operations = new JmxOperations(
                () -> new Services(
                        ports,
                        HttpSettingsMapper.settings(liveConfiguration.current()).serviceOptions()),
                () -> liveConfiguration.current().get(HttpSecurityKeys.READ_ONLY));
        JmxAgent agent =
                new JmxAgent(ManagementFactory::getPlatformMBeanServer, ports, settings.thresholds(), operations);
        system.classicSystem().registerOnTermination((Runnable) agent::close);
        Optional<RemoteJmx.Listener> listener = MonitoringSettingsMapper.remoteJmx(liveConfiguration.current());
        if (listener.isPresent()) {
            RemoteJmx remoteJmx = new RemoteJmx(
                    listener.get(),
                    ManagementFactory.getPlatformMBeanServer(),
                    secret -> ApiTokens.of(ports, HttpSettingsMapper.users(liveConfiguration.current()))
                            .authenticate(secret));
            system.classicSystem().registerOnTermination((Runnable) remoteJmx::close);
        }
        return metrics;
    }
}
