package io.quorate.app.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs handlers for POSIX signals.
 *
 * <p>Uses {@code sun.misc.Signal} by reflection. Every JDK has the class (module {@code jdk.unsupported}), but a direct
 * reference causes a compiler warning that cannot be suppressed.
 */
public final class Signals {

    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private Signals() {}

    /**
     * Runs the action on a JVM thread whenever the named signal, such as HUP, arrives. If the platform lacks the
     * signal, logs a warning instead of failing.
     */
    public static void on(String name, Runnable action) {
        try {
            Class<?> signalClass = Class.forName("sun.misc.Signal");
            Class<?> handlerClass = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handlerClass}, invocationHandler(action));
            signalClass
                    .getMethod("handle", signalClass, handlerClass)
                    .invoke(null, signalClass.getConstructor(String.class).newInstance(name), proxy);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "Cannot install a handler for SIG{}, and the signal will therefore terminate the node: {}",
                    name,
                    ErrorText.of(e));
        }
    }

    @SuppressWarnings("ReferenceEquality") // the default of Object.equals
    private static InvocationHandler invocationHandler(Runnable action) {
        return (proxy, method, arguments) -> switch (method.getName()) {
            case "handle" -> {
                action.run();
                yield null;
            }
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> arguments != null && proxy == arguments[0];
            default -> "signal handler";
        };
    }
}
