package io.quorate.app.soak;

import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * The status of one replication channel. Needed because the sandbox classes read only a server's first channel.
 *
 * @param ioThread {@code Yes}, {@code No} or {@code Connecting}
 */
record Channel(String name, InstanceKey source, String account, boolean usesTls, String ioThread, String sqlThread) {

    static Optional<Channel> of(SandboxServer server, String name) {
        return all(server).stream().filter(channel -> channel.name.equals(name)).findFirst();
    }

    static List<Channel> all(SandboxServer server) {
        boolean isMariaDb = server.distribution().isMariaDb();
        boolean usesLegacyKeywords = isMariaDb || server.version() < 80_022;
        String sourcePrefix = usesLegacyKeywords ? "Master_" : "Source_";
        String replicaKeyword = usesLegacyKeywords ? "Slave" : "Replica";
        return Sql.query(
                server,
                isMariaDb ? "SHOW ALL SLAVES STATUS" : "SHOW " + replicaKeyword + " STATUS",
                row -> new Channel(
                        row.getString(isMariaDb ? "Connection_name" : "Channel_Name"),
                        new InstanceKey(row.getString(sourcePrefix + "Host"), row.getInt(sourcePrefix + "Port")),
                        row.getString(sourcePrefix + "User"),
                        "Yes".equals(row.getString(sourcePrefix + "SSL_Allowed")),
                        row.getString(replicaKeyword + "_IO_Running"),
                        row.getString(replicaKeyword + "_SQL_Running")));
    }

    boolean replicatesFrom(SandboxServer server) {
        return source.equals(server.key()) && ioThread.equals("Yes") && sqlThread.equals("Yes");
    }

    boolean matches(ChannelSpec spec) {
        return name.equals(spec.name()) && account.equals(spec.account()) && usesTls == spec.usesTls();
    }
}
