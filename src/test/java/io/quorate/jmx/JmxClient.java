package io.quorate.jmx;

import java.io.IOException;
import java.rmi.NotBoundException;
import java.rmi.registry.LocateRegistry;
import java.rmi.server.RMIClientSocketFactory;
import java.rmi.server.RMISocketFactory;
import java.util.Map;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.rmi.RMIConnector;
import javax.management.remote.rmi.RMIServer;

/** A remote JMX client that, like JConsole, uses no Quorate class. */
public final class JmxClient implements AutoCloseable {

    private final JMXConnector connector;

    public JmxClient(int port, String... credentials) throws IOException, NotBoundException {
        this(RMISocketFactory.getDefaultSocketFactory(), port, credentials);
    }

    public JmxClient(RMIClientSocketFactory socketFactory, int port, String... credentials)
            throws IOException, NotBoundException {
        connector = new RMIConnector(
                (RMIServer) LocateRegistry.getRegistry("127.0.0.1", port, socketFactory)
                        .lookup("jmxrmi"),
                null);
        connector.connect(credentials.length == 0 ? Map.of() : Map.of(JMXConnector.CREDENTIALS, credentials));
    }

    public MBeanServerConnection server() throws IOException {
        return connector.getMBeanServerConnection();
    }

    public static ObjectName objectName(String type) throws JMException {
        return new ObjectName("io.quorate:type=" + type);
    }

    public Object get(String type, String attribute) throws IOException, JMException {
        return server().getAttribute(objectName(type), attribute);
    }

    public Object call(String type, String operation, Object... arguments) throws IOException, JMException {
        return server().invoke(
                        objectName(type),
                        operation,
                        arguments,
                        Stream.of(arguments)
                                .map(value -> value instanceof Integer ? "int" : "java.lang.String")
                                .toArray(String[]::new));
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
