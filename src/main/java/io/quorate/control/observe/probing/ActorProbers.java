package io.quorate.control.observe.probing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Sends each request to the {@link ProberManager}. */
public record ActorProbers(ActorRef<ProberManager.Command> manager, Scheduler scheduler) implements Probers {

    /** How long to wait for a prober's reply; longer than a probe of a hung server takes. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public void watch(Set<InstanceKey> servers) {
        manager.tell(new ProberManager.Watch(servers));
    }

    @Override
    public void probeNow(Set<InstanceKey> servers) {
        manager.tell(new ProberManager.ProbeNow(servers));
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey server) {
        return AskPattern.ask(
                manager, replyTo -> new ProberManager.ProbeAndReply(server, replyTo), PROBE_TIMEOUT, scheduler);
    }

    @Override
    public void setSource(InstanceKey server, boolean isSource) {
        manager.tell(new ProberManager.SetSource(server, isSource));
    }

    @Override
    public void setAwaitedServers(Set<InstanceKey> servers) {
        manager.tell(new ProberManager.SetAwaitedServers(servers));
    }
}
