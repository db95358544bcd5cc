package io.quorate.control.route.proxy.proxysql;

import io.quorate.model.InstanceKey;

/**
 * The columns of a row of {@code mysql_servers} that decide whether the server gets queries.
 *
 * @param isHeld whether the comment marks the row as a writer that is offline only until a hold ends
 */
record ServerRow(int hostgroup, InstanceKey server, Status status, long weight, boolean isHeld) {

    /** ProxySQL's names. */
    enum Status {
        ONLINE,
        /** Set by ProxySQL after errors or lag. ProxySQL brings the server back without a command. */
        SHUNNED,
        /** Open transactions may finish. */
        OFFLINE_SOFT,
        /** Each open connection is closed when it is next used. */
        OFFLINE_HARD
    }

    boolean isEnabled() {
        return status == Status.ONLINE || status == Status.SHUNNED;
    }

    ServerRow with(Status newStatus, boolean isNowHeld) {
        return new ServerRow(hostgroup, server, newStatus, weight, isNowHeld);
    }

    /** ProxySQL never chooses a server of weight 0, even if the hostgroup has no other. */
    ServerRow withUsableWeight() {
        return new ServerRow(hostgroup, server, status, Math.max(1, weight), isHeld);
    }
}
