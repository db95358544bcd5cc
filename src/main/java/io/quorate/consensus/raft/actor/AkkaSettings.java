package io.quorate.consensus.raft.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The Akka settings that make a node reachable by other nodes. They must take precedence over the default
 * configuration.
 */
public final class AkkaSettings {

    /** The name of the actor system. It is part of actor addresses, so it must be the same on every node. */
    public static final String SYSTEM = "quorate";

    /**
     * The prefix of the Akka role that names a node's data center. The prefix {@code dc-} cannot be used, because Akka
     * reserves it.
     */
    public static final String DATA_CENTER_ROLE_PREFIX = "zone-";

    private static final String WRITER_DISPATCHER = "quorate.raft-writer";

    private static final String PING_TIMEOUT = "quorate.raft-ping-timeout";

    private static final String MAX_FRAME_SIZE = "2 MiB";

    /** Kept small, because each buffer in Artery's pool is as large as the largest message. */
    private static final int BUFFER_POOL_SIZE = 16;

    private AkkaSettings() {}

    public static Config of(RaftNodeSettings settings) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("akka.actor.provider", settings.formsAkkaCluster() ? "cluster" : "remote");
        values.put("akka.remote.artery.enabled", "on");
        values.put("akka.remote.artery.transport", settings.tls().isPresent() ? "tls-tcp" : "tcp");
        values.put("akka.remote.artery.canonical.hostname", settings.advertisedHost());
        values.put("akka.remote.artery.canonical.port", settings.advertisedPort());
        values.put("akka.remote.artery.bind.hostname", settings.bindHost());
        values.put("akka.remote.artery.bind.port", settings.bindPort());
        // The default of three seconds is too short for a JVM that starts on an overloaded machine.
        values.put("akka.remote.artery.bind.bind-timeout", "60 s");
        values.put("akka.remote.artery.advanced.maximum-frame-size", MAX_FRAME_SIZE);
        values.put("akka.remote.artery.advanced.buffer-pool-size", BUFFER_POOL_SIZE);
        values.put(
                "akka.io.dns.inet-address.provider-object",
                "io.quorate.consensus.raft.actor.transport.PeerResolver$Provider");
        values.put("akka.actor.serializers.peer", "io.quorate.consensus.raft.actor.peer.PeerSerializer");
        values.put("akka.actor.serialization-bindings.\"io.quorate.consensus.raft.actor.peer.PeerMessage\"", "peer");
        if (settings.raft()
                        .electionTimeout()
                        .compareTo(ConfigFactory.defaultReference().getDuration(PING_TIMEOUT))
                > 0) {
            values.put(PING_TIMEOUT, settings.raft().electionTimeout().toMillis() + " ms");
        }
        useSingleWriterThread(settings, values);
        settings.dataCenter()
                .ifPresent(
                        dataCenter -> values.put("akka.cluster.roles", List.of(DATA_CENTER_ROLE_PREFIX + dataCenter)));
        settings.tls().ifPresent(tls -> {
            values.put("quorate.raft-tls.certificate", tls.certificate().toString());
            values.put("quorate.raft-tls.private-key", tls.privateKey().toString());
            values.put("quorate.raft-tls.authority", tls.caCertificates().toString());
        });
        return ConfigFactory.parseMap(values, "settings of node " + settings.node());
    }

    /**
     * Runs the journal's actors and its writes on the log writer's thread, because passing a batch to another thread
     * takes longer than the work itself.
     */
    private static void useSingleWriterThread(RaftNodeSettings settings, Map<String, Object> values) {
        String journal = settings.journalPlugin();
        values.put(journal + ".plugin-dispatcher", WRITER_DISPATCHER);
        values.put(journal + ".store.writer-dispatcher", WRITER_DISPATCHER);
        // The plugin's child actor that orders the replies has no dispatcher setting of its own.
        values.put("akka.actor.deployment.\"/" + journal + "/*\".dispatcher", WRITER_DISPATCHER);
        // The snapshot store shares the journal's database only if their settings are equal.
        values.put(settings.snapshotPlugin() + ".store.writer-dispatcher", WRITER_DISPATCHER);
    }
}
