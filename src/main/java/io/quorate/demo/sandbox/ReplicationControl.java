package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Optional;

/** Controls and queries a sandbox server's replication, in the syntax of its version. */
public final class ReplicationControl {

    private final SandboxServer server;
    private final ReplicationSql sql;

    ReplicationControl(SandboxServer server) {
        this.server = server;
        this.sql = new ReplicationSql(server.installation());
    }

    /** Stops both threads, as an operator would. */
    public void stop() {
        server.execute(sql.stop());
    }

    public void start() {
        server.execute(sql.start());
    }

    /** Restarts replication, so that a replica that lost its source does not wait out its 60 s retry interval. */
    public void reconnect() {
        server.execute(sql.stop(), sql.start());
    }

    /** Restarts replication with another retry interval, in whole seconds. */
    public void retryEvery(Duration interval) {
        server.execute(sql.stop(), sql.connectRetry(interval), sql.start());
    }

    /** Stops replication and runs {@code RESET REPLICA ALL}. */
    public void reset() {
        server.execute(sql.stop(), sql.reset(channel()));
    }

    /** Points the server at the given source and starts replication. */
    public void replicateFrom(SandboxServer source, ChannelSpec channelSpec) {
        server.execute(sql.stop(), sql.changeSource(source.key(), channelSpec), sql.start());
    }

    /** Like {@link #replicateFrom}, but deletes the existing channel first, which may have another name. */
    public void replaceChannel(SandboxServer source, ChannelSpec channelSpec) {
        server.execute(sql.stop(), sql.reset(channel()), sql.changeSource(source.key(), channelSpec), sql.start());
    }

    /** The name of the first channel; empty for the default channel and for a server that is not a replica. */
    public String channel() {
        return status(sql.channelColumn()).orElse("");
    }

    /** Whether both threads run and the source is connected. */
    public boolean isRunning() {
        return isYes(sql.ioRunningColumn()) && isYes(sql.sqlRunningColumn());
    }

    private boolean isYes(String column) {
        return status(column).filter("Yes"::equals).isPresent();
    }

    /** The configured source, whether or not replication is running; empty if the server is not a replica. */
    public Optional<InstanceKey> source() {
        return status(sql.sourceColumn("Host"))
                .flatMap(host ->
                        status(sql.sourceColumn("Port")).map(port -> new InstanceKey(host, Integer.parseInt(port))));
    }

    /** A column of the replica status, by the name that this version uses; empty if the server is not a replica. */
    public Optional<String> status(String column) {
        return server.queryColumn(sql.status(), column);
    }

    /** The executed GTID set, or MariaDB's current GTID position. */
    public String position() {
        return server.queryOne(sql.position()).orElse("");
    }
}
