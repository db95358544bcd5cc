package io.quorate.jmx;

import io.quorate.model.users.Permissions;

/** A JMX client: its name in the audit log, and its roles. */
record JmxCaller(String name, Permissions permissions) {

    /** A process that can attach to the JVM can do anything anyway. */
    static final JmxCaller LOCAL = new JmxCaller("jmx", Permissions.ADMIN);
}
