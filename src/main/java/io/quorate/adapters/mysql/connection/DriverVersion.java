package io.quorate.adapters.mysql.connection;

import com.mysql.cj.NativeSession;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/** Which Connector/J is on the class path. An operator may have replaced the jar, for example to get a security fix. */
final class DriverVersion {

    /** Before changing this version, check how it uses each field that {@link DriverMemory} sets. */
    private static final String SHIPPED = "26.10.0";

    static final boolean IS_SHIPPED = isShipped();

    private DriverVersion() {}

    private static boolean isShipped() {
        // The compiler would copy the value of the driver's own constant into this class.
        String version = NativeSession.class.getPackage().getImplementationVersion();
        if (SHIPPED.equals(version)) {
            return true;
        }
        LoggerFactory.getLogger(DriverVersion.class)
                .warn(
                        "Connector/J has version {}, so each connection needs about 28 kB more memory; use version {} to avoid that",
                        Objects.requireNonNullElse(version, "unknown"),
                        SHIPPED);
        return false;
    }
}
