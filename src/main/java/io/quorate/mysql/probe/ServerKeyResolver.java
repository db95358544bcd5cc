package io.quorate.mysql.probe;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.mysql.Settings;
import io.quorate.mysql.sql.ServerException;

/** Under which key a probed server is known: {@code MySQLHostnameResolveMethod}. The port never changes. */
public final class ServerKeyResolver {

    private ServerKeyResolver() {}

    /** @throws ServerException when the server has no such name */
    public static InstanceKey of(InstanceKey connected, Settings.Names.OwnName method, ProbeRows reading)
            throws ServerException {
        if (reading.version().isBinlogServer()) {
            return connected;
        }
        return switch (method) {
            case AS_CONNECTED -> connected;
            case HOSTNAME -> named(connected, reading, "hostname");
            case REPORT_HOST -> named(connected, reading, "report_host");
        };
    }

    private static InstanceKey named(InstanceKey connected, ProbeRows reading, String variable) throws ServerException {
        String name = reading.variables().textOrEmpty(variable).trim();
        if (name.isEmpty()) {
            String message = connected + " has an empty " + variable
                    + ", which MySQLHostnameResolveMethod requires; set it on the server," + " or use another method";
            throw new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, true),
                    0,
                    new IllegalStateException(message));
        }
        return new InstanceKey(name, connected.port());
    }
}
