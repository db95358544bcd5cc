package io.quorate.adapters.mysql.connection;

import com.mysql.cj.NativeSession;
import com.mysql.cj.conf.DefaultPropertySet;
import com.mysql.cj.conf.PropertyDefinitions;
import com.mysql.cj.conf.PropertyKey;
import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.conf.RuntimeProperty;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.protocol.AbstractSocketConnection;
import com.mysql.cj.protocol.a.NativeAuthenticationProvider;
import com.mysql.cj.protocol.a.NativeProtocol;
import com.mysql.cj.protocol.a.SimplePacketSender;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Frees the memory that a Connector/J connection no longer needs after its login. The connection can then neither
 * reconnect nor change its user. The driver has no options for this, so its fields are set by reflection. Another
 * version may use those fields differently, so this class must be loaded only if {@link DriverVersion#IS_SHIPPED}.
 */
final class DriverMemory {

    private static final Field OUTPUT = field(AbstractSocketConnection.class, "mysqlOutput");
    private static final Field SEND_PACKET = field(NativeProtocol.class, "sharedSendPacket");
    private static final Field PLUGINS = field(NativeAuthenticationProvider.class, "authenticationPlugins");
    private static final Field OWN_PROPERTIES = field(DefaultPropertySet.class, "PROPERTY_KEY_TO_RUNTIME_PROPERTY");

    /** The driver looks here, by name, for a property that {@link #OWN_PROPERTIES} lacks. */
    private static final Field FALLBACK_PROPERTIES =
            field(DefaultPropertySet.class, "PROPERTY_NAME_TO_RUNTIME_PROPERTY");

    private static final Map<String, RuntimeProperty<?>> DEFAULTS = defaultProperties();

    private DriverMemory() {}

    static void shrink(JdbcConnection connection) throws IOException {
        NativeProtocol protocol = ((NativeSession) connection.getSession()).getProtocol();
        BufferedOutputStream output = new RequestBuffer(
                protocol.getSocketConnection().getMysqlSocket().getOutputStream());
        set(OUTPUT, protocol.getSocketConnection(), output);
        protocol.applyPacketDecorators(
                new SimplePacketSender(output), protocol.getPacketReader().undecorateAll());
        set(SEND_PACKET, protocol, null);
        set(PLUGINS, protocol.getAuthenticationProvider(), Map.of());
        protocol.getServerSession()
                .setServerVariables(interned(protocol.getServerSession().getServerVariables()));
        connection.getProperties().clear();
        shareDefaults(connection.getPropertySet());
    }

    private static Map<String, String> interned(Map<String, String> variables) {
        Map<String, String> copy = new HashMap<>();
        variables.forEach((name, value) -> {
            if (value != null) {
                copy.put(name.intern(), value.intern());
            }
        });
        return Map.copyOf(copy);
    }

    /** {@code socketTimeout} is never shared, because it is the one property that changes after the login. */
    private static void shareDefaults(PropertySet properties) {
        Map<PropertyKey, RuntimeProperty<?>> own = new HashMap<>();
        PropertyDefinitions.PROPERTY_KEY_TO_PROPERTY_DEFINITION.forEach((key, definition) -> {
            RuntimeProperty<?> property = properties.getProperty(key);
            if (key == PropertyKey.socketTimeout
                    || property.isExplicitlySet()
                    || !Objects.equals(property.getValue(), definition.getDefaultValue())) {
                own.put(key, property);
            }
        });
        set(FALLBACK_PROPERTIES, properties, DEFAULTS);
        set(OWN_PROPERTIES, properties, Map.copyOf(own));
    }

    private static Map<String, RuntimeProperty<?>> defaultProperties() {
        Map<String, RuntimeProperty<?>> defaults = new HashMap<>();
        PropertyDefinitions.PROPERTY_KEY_TO_PROPERTY_DEFINITION.forEach(
                (key, definition) -> defaults.put(key.getKeyName(), definition.createRuntimeProperty()));
        return Map.copyOf(defaults);
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError("Unsupported version of Connector/J; use the one that Quorate ships", e);
        }
    }

    private static void set(Field field, Object target, @Nullable Object value) {
        try {
            field.set(target, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError("Cannot set " + field, e);
        }
    }

    /** Replaces the driver's permanent buffer of 16 KiB. Grows to hold one request, and shrinks when it is sent. */
    private static final class RequestBuffer extends BufferedOutputStream {

        private static final int IDLE_BYTES = 16;

        private final byte[] idleBuffer = buf;

        RequestBuffer(OutputStream socket) {
            super(socket, IDLE_BYTES);
        }

        @Override
        public synchronized void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (count + length > buf.length) {
                buf = Arrays.copyOf(buf, count + length);
            }
            System.arraycopy(bytes, offset, buf, count, length);
            count += length;
        }

        @Override
        public synchronized void flush() throws IOException {
            super.flush();
            buf = idleBuffer;
        }
    }
}
