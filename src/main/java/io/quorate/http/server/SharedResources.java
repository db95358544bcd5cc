package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.auth.UserAuthenticator;
import io.quorate.http.hraftd.HraftdHandler;
import io.quorate.http.routing.LeaderProxy;
import io.quorate.http.v2.live.DriverStreams;
import io.quorate.http.v2.live.EventStream;
import io.quorate.service.LeaderChangeTracker;
import io.quorate.service.port.Ports;
import java.util.Optional;

/**
 * The components that outlive a configuration reload, because they have connected clients or keep state.
 *
 * @param leaderChangeTracker empty on a single node
 * @param leaderProxy empty on a single node
 */
public record SharedResources(
        EventStream events,
        DriverStreams drivers,
        UserAuthenticator users,
        HraftdHandler hraftdHandler,
        Optional<LeaderChangeTracker> leaderChangeTracker,
        Optional<LeaderProxy> leaderProxy) {

    public static SharedResources of(ActorSystem<?> system, HttpSettings settings, Ports ports) {
        Optional<LeaderProxy> leaderProxy =
                ports.localMember().map(localMember -> new LeaderProxy(system, localMember));
        return new SharedResources(
                new EventStream(settings, ports, HttpThreads.requestExecutor(system)),
                new DriverStreams(ports, HttpThreads.requestExecutor(system)),
                new UserAuthenticator(system, settings, ports),
                new HraftdHandler(system, settings, ports, leaderProxy),
                ports.localMember().map(localMember -> new LeaderChangeTracker(ports.log(), ports.clock())),
                leaderProxy);
    }
}
