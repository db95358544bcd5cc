package io.quorate.jmx;

import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Limits remote clients to reading and to Quorate's own operations. The operations of the JVM's and Akka's MBeans could
 * load code, dump the heap with its passwords, or mark an Akka Cluster member as down without an audit record.
 *
 * @param client evaluated at each call; empty once the client's API token has expired or was revoked
 */
record RemoteAccess(MBeanServer server, Supplier<Optional<JmxCaller>> client, boolean isReadOnly)
        implements InvocationHandler {

    private static final ThreadLocal<JmxCaller> CALLER = ThreadLocal.withInitial(() -> JmxCaller.LOCAL);
    private static final Pattern READ_METHODS =
            Pattern.compile("(get|query|is).*|(add|remove)NotificationListener|equals|hashCode|toString");

    /** The read-only operations that JConsole's Threads tab calls. */
    private static final Set<String> THREAD_READ_OPERATIONS =
            Set.of("getThreadInfo", "dumpAllThreads", "findDeadlockedThreads", "findMonitorDeadlockedThreads");

    /** The client whose call the current thread is serving. */
    static JmxCaller caller() {
        return CALLER.get();
    }

    MBeanServer guardedServer() {
        return (MBeanServer)
                Proxy.newProxyInstance(RemoteAccess.class.getClassLoader(), new Class<?>[] {MBeanServer.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        boolean isAllowed = method.getName().equals("invoke")
                ? mayInvoke((ObjectName) arguments[0], (String) arguments[1])
                : READ_METHODS.matcher(method.getName()).matches();
        if (!isAllowed) {
            throw new SecurityException(
                    isReadOnly
                            ? "Remote JMX is read-only, because JmxReadOnly is set"
                            : "Remote JMX permits only reads and the operations under io.quorate; attach locally to run other operations");
        }
        CALLER.set(client.get().orElseThrow(() -> new SecurityException("The API token has expired or was revoked")));
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        } finally {
            CALLER.remove();
        }
    }

    private boolean mayInvoke(ObjectName name, String operation) {
        return name.getDomain().equals(JmxAgent.DOMAIN)
                ? !isReadOnly
                : (name.getCanonicalName().equals(ManagementFactory.THREAD_MXBEAN_NAME)
                        && THREAD_READ_OPERATIONS.contains(operation));
    }
}
