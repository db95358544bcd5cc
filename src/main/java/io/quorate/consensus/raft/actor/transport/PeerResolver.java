package io.quorate.consensus.raft.actor.transport;

import akka.actor.AbstractActor;
import akka.actor.Actor;
import akka.actor.ActorRef;
import akka.io.DnsProvider;
import akka.io.SimpleDnsCache;
import akka.io.SimpleDnsManager;
import akka.io.dns.AAAARecord;
import akka.io.dns.ARecord;
import akka.io.dns.CachePolicy;
import akka.io.dns.DnsProtocol;
import akka.io.dns.ResourceRecord;
import com.typesafe.config.Config;
import io.quorate.base.dns.NameLookups;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Replaces Akka's DNS resolver on a Raft node. It relies on the JVM's DNS cache and adds none of its own, so a node
 * that changes its IP address is found quickly. It falls back to the {@link PeerAddresses last known addresses}, so a
 * connection can be replaced while DNS is down.
 */
public final class PeerResolver extends AbstractActor {

    /** Akka instantiates this class, which its configuration names as the DNS provider. */
    @SuppressWarnings("deprecation") // The deprecated DnsProvider is the only way to replace Artery's resolver.
    public static final class Provider implements DnsProvider {
        @Override
        public Class<? extends Actor> actorClass() {
            return PeerResolver.class;
        }

        @Override
        public Class<? extends Actor> managerClass() {
            return SimpleDnsManager.class;
        }
    }

    private final PeerAddresses addresses = new PeerAddresses(new NameLookups()::addresses);

    /** Called by Akka. */
    public PeerResolver(SimpleDnsCache unusedCache, Config unusedConfig) {}

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(DnsProtocol.Resolve.class, this::resolve).build();
    }

    private void resolve(DnsProtocol.Resolve request) {
        ActorRef sender = getSender();
        ActorRef self = getSelf();
        var _ = addresses
                .resolve(request.name())
                .thenAccept(resolvedAddresses -> sender.tell(reply(request.name(), resolvedAddresses), self));
    }

    private static DnsProtocol.Resolved reply(String name, List<InetAddress> resolvedAddresses) {
        CachePolicy.Ttl ttl = CachePolicy.Ttl$.MODULE$.never();
        List<ResourceRecord> records = resolvedAddresses.stream()
                .<ResourceRecord>map(address -> address instanceof Inet6Address v6
                        ? new AAAARecord(name, ttl, v6)
                        : new ARecord(name, ttl, address))
                .toList();
        return DnsProtocol.Resolved$.MODULE$.apply(
                name, CollectionConverters.asScala(records).toList());
    }
}
