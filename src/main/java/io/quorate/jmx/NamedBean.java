package io.quorate.jmx;

import java.util.stream.Stream;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.NotificationBroadcasterSupport;
import javax.management.NotificationEmitter;
import javax.management.StandardEmitterMBean;

/** An MXBean whose operations show their parameter names in JConsole, instead of p0, p1 and so on. */
final class NamedBean extends StandardEmitterMBean {

    <T> NamedBean(T bean, Class<T> type, NotificationEmitter emitter) {
        super(bean, type, true, emitter);
    }

    <T> NamedBean(T bean, Class<T> type) {
        this(bean, type, new NotificationBroadcasterSupport());
    }

    @Override
    protected String getParameterName(MBeanOperationInfo operation, MBeanParameterInfo parameter, int index) {
        return Stream.of(getMBeanInterface().getMethods())
                .filter(method -> method.getName().equals(operation.getName()))
                .findFirst()
                .orElseThrow()
                .getParameters()[index]
                .getName();
    }
}
