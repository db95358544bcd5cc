package io.quorate.http;

import akka.actor.typed.ActorSystem;
import java.util.Optional;

/**
 * What goes on when the settings of the surface change: it has clients that watch, or remembers.
 *
 * @param leading empty on a node that is alone
 * @param toLeader likewise
 */
record Lasting(EventStream events, Hraftd hraftd, Optional<LeadingSince> leading, Optional<ToLeader> toLeader) {

    static Lasting of(ActorSystem<?> system, Settings settings, Ports ports) {
        Optional<ToLeader> toLeader = ports.seat().map(seat -> new ToLeader(system, seat));
        return new Lasting(
                new EventStream(settings, ports, HttpThreads.requests(system)),
                new Hraftd(system, settings, ports, toLeader),
                ports.seat().map(seat -> new LeadingSince(ports.log(), ports.clock())),
                toLeader);
    }
}
