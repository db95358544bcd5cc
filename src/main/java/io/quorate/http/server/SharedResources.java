package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import io.quorate.http.HttpThreads;
import io.quorate.http.Settings;
import io.quorate.http.hraftd.Hraftd;
import io.quorate.http.routing.LeaderProxy;
import io.quorate.http.v2.live.EventStream;
import io.quorate.service.LeadingSince;
import io.quorate.service.port.Ports;
import java.util.Optional;

/**
 * What goes on when the settings of the surface change: it has clients that watch, or remembers.
 *
 * @param leading empty on a node that is alone
 * @param toLeader likewise
 */
public record SharedResources(
        EventStream events, Hraftd hraftd, Optional<LeadingSince> leading, Optional<LeaderProxy> toLeader) {

    public static SharedResources of(ActorSystem<?> system, Settings settings, Ports ports) {
        Optional<LeaderProxy> toLeader = ports.seat().map(seat -> new LeaderProxy(system, seat));
        return new SharedResources(
                new EventStream(settings, ports, HttpThreads.requests(system)),
                new Hraftd(system, settings, ports, toLeader),
                ports.seat().map(seat -> new LeadingSince(ports.log(), ports.clock())),
                toLeader);
    }
}
