package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import io.quorate.app.log.LogProvider;
import io.quorate.app.settings.AlertSettingsMapper;
import io.quorate.config.LiveConfiguration;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.health.alerts.AlertService;
import java.time.InstantSource;

/** Connects a node's alerts to its log and configuration. They stop when the actor system terminates. */
final class AlertsSetup {

    private AlertsSetup() {}

    /** The caller must start the service with the node's findings. */
    static AlertService create(
            ActorSystem<?> system,
            LiveConfiguration liveConfiguration,
            LogProvider logProvider,
            PeerChannel channel,
            InstantSource clock) {
        AlertService alerts = new AlertService(
                new AlertService.Host(
                        logProvider.log(),
                        logProvider::caughtUp,
                        () -> logProvider.nodeCluster().status().healthy(),
                        logProvider.localMember().isPresent(),
                        channel,
                        clock),
                AlertSettingsMapper.settings(liveConfiguration.current()));
        liveConfiguration.onChange(() -> alerts.configure(AlertSettingsMapper.settings(liveConfiguration.current())));
        system.classicSystem().registerOnTermination((Runnable) alerts::close);
        return alerts;
    }
}
