package io.quorate.app.soak;

import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;

/** The primary of another cluster, from which a multi-source replica also replicates. */
final class SecondSource implements AutoCloseable {

    /**
     * This name sorts after the default channel's name and before {@code east}, which some rounds use instead of the
     * default channel. The soak test therefore covers both orders of a replica's two channels.
     */
    private static final String CHANNEL = "central";

    private static final int DOMAIN = 9;

    private final SandboxServer server;
    private int writeCount;

    SecondSource(SandboxServer server) {
        this.server = server;
        if (server.distribution().isMariaDb()) {
            server.execute("SET GLOBAL gtid_domain_id = " + DOMAIN);
        }
    }

    void attach(SandboxServer replica) {
        replica.replication()
                .replicateFrom(
                        server,
                        new ChannelSpec(
                                ChannelSpec.standard().account(),
                                Optional.empty(),
                                Optional.empty(),
                                CHANNEL,
                                /* usesTls= */ false));
        assertReplicatesTo(replica);
    }

    /**
     * Requires that the channel still has this source and delivers a new transaction. The statement is idempotent
     * because replicas may apply it more than once.
     */
    void assertReplicatesTo(SandboxServer replica) {
        writeCount++;
        String schema = "second" + writeCount;
        server.execute("CREATE DATABASE IF NOT EXISTS " + schema);
        SoakEnvironment.await(
                replica + " applies a transaction of its second source " + server,
                () -> replica.queryOne("SELECT 1 FROM information_schema.schemata WHERE schema_name = '" + schema + "'")
                        .isPresent());
        List<Channel> channels = Channel.all(replica);
        SoakEnvironment.require(
                channels.size() == 2
                        && channels.stream()
                                .anyMatch(channel -> channel.name().equals(CHANNEL) && channel.replicatesFrom(server)),
                "the second channel of " + replica + " was changed: " + channels);
    }

    void detach(SandboxServer replica) {
        replica.replication().stop();
        String keyword = replica.version() >= 80_022 ? "REPLICA" : "SLAVE";
        replica.execute(
                replica.distribution().isMariaDb()
                        ? "RESET SLAVE '" + CHANNEL + "' ALL"
                        : "RESET " + keyword + " ALL FOR CHANNEL '" + CHANNEL + "'");
    }

    GtidSet transactions() {
        return GtidSet.parse(server.replication().position());
    }

    @Override
    public void close() {
        server.close();
    }
}
