package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;

/** Chooses the key of a probed server according to {@code MySQLHostnameResolveMethod}. The port never changes. */
public final class ServerKeyResolver {

    private ServerKeyResolver() {}

    /** @throws ServerException if the server variable that the configured resolve method needs is empty */
    public static InstanceKey of(
            InstanceKey connectedKey, MySqlSettings.NameResolution.OwnNameSource method, ProbeRows probe)
            throws ServerException {
        if (probe.version().isBinlogServer()) {
            return connectedKey;
        }
        return switch (method) {
            case AS_CONNECTED -> connectedKey;
            case HOSTNAME -> keyFromVariable(connectedKey, probe, "hostname");
            case REPORT_HOST -> keyFromVariable(connectedKey, probe, "report_host");
        };
    }

    private static InstanceKey keyFromVariable(InstanceKey connectedKey, ProbeRows probe, String variable)
            throws ServerException {
        String name = probe.variables().textOrEmpty(variable).trim();
        if (name.isEmpty()) {
            String message = connectedKey + " has an empty " + variable
                    + ", which MySQLHostnameResolveMethod requires; set it on the server," + " or use another method";
            throw new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, /* isPartial= */ true),
                    0,
                    new IllegalStateException(message));
        }
        return new InstanceKey(name, connectedKey.port());
    }
}
