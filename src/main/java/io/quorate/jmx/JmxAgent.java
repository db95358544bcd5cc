package io.quorate.jmx;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.metrics.NewEventFilter;
import io.quorate.model.Thresholds;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a node's MBeans and keeps them up to date. All work runs on a dedicated thread, so that a slow MBean server
 * or notification listener cannot delay the node's start-up or the thread that applies the replicated log.
 */
public final class JmxAgent implements AutoCloseable {

    static final String DOMAIN = "io.quorate";

    private static final Logger LOG = LoggerFactory.getLogger(JmxAgent.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);

    private interface Task {
        void run() throws JMException;
    }

    private final Supplier<MBeanServer> mbeanServer;
    private final Ports ports;
    private final Supplier<Thresholds> thresholds;
    private final JmxOperations operations;
    private final Notifications notifications = new Notifications();
    private final Map<String, ObjectName> clusterBeanNames = new HashMap<>();
    private final List<ObjectName> nodeBeanNames = new ArrayList<>();
    private final ReadModel.Subscription subscription;
    private final ScheduledExecutorService executor = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread daemonThread = new Thread(task, "quorate-jmx");
                daemonThread.setDaemon(true);
                return daemonThread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** Distinguishes the MBeans of additional nodes in the same JVM. */
    private String nameSuffix = "";

    public JmxAgent(
            Supplier<MBeanServer> mbeanServer, Ports ports, Supplier<Thresholds> thresholds, JmxOperations operations) {
        this.mbeanServer = mbeanServer;
        this.ports = ports;
        this.thresholds = thresholds;
        this.operations = operations;
        executor.execute(withFailureLogging(this::registerNode));
        var _ = executor.scheduleWithFixedDelay(
                withFailureLogging(this::refreshClusters), 0, REFRESH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        subscription = ports.readModel()
                .subscribe(new NewEventFilter(
                        ports.readModel(),
                        event -> executor.execute(
                                withFailureLogging(() -> notifications.publish(objectName("Node"), event)))));
    }

    private void registerNode() throws JMException {
        synchronized (JmxAgent.class) {
            for (int instance = 2; mbeanServer.get().isRegistered(objectName("Node")); instance++) {
                nameSuffix = ",instance=" + instance;
            }
            nodeBeanNames.add(register(
                    "Node",
                    new NamedBean(
                            new NodeBean(ports.readModel(), ports.findings(), operations),
                            NodeMXBean.class,
                            notifications)));
        }
        if (ports.localMember().filter(LocalMember::isRaft).isPresent()) {
            nodeBeanNames.add(
                    0,
                    register(
                            "Raft",
                            new NamedBean(new RaftBean(ports.localMember().get(), operations), RaftMXBean.class)));
        }
    }

    private void refreshClusters() throws JMException {
        FleetView view = ports.readModel().view();
        Set<String> aliases =
                ClusterMetrics.clusters(view).stream().map(ClusterView::alias).collect(Collectors.toSet());
        unregisterClustersExcept(alias -> aliases.contains(alias) || view.isRecordedAlias(alias));
        for (String alias : aliases) {
            if (!clusterBeanNames.containsKey(alias)) {
                String nameProperty = alias.matches("[\\w.-]+") ? alias : ObjectName.quote(alias);
                clusterBeanNames.put(
                        alias,
                        register(
                                "Cluster,name=" + nameProperty,
                                new NamedBean(
                                        new ClusterBean(alias, ports, thresholds, operations), ClusterMXBean.class)));
            }
        }
    }

    private void unregisterClustersExcept(Predicate<String> shouldKeep) throws JMException {
        for (String alias : List.copyOf(clusterBeanNames.keySet())) {
            if (!shouldKeep.test(alias)) {
                mbeanServer.get().unregisterMBean(clusterBeanNames.remove(alias));
            }
        }
    }

    private ObjectName register(String type, NamedBean bean) throws JMException {
        return mbeanServer.get().registerMBean(bean, objectName(type)).getObjectName();
    }

    private ObjectName objectName(String type) throws MalformedObjectNameException {
        return new ObjectName(DOMAIN + ":type=" + type + nameSuffix);
    }

    private static Runnable withFailureLogging(Task task) {
        return () -> {
            try {
                task.run();
            } catch (JMException | RuntimeException e) {
                LOG.warn("Failed to update the MBeans: {}", e.toString(), e);
            }
        };
    }

    /**
     * Unregisters all MBeans. The Node MBean is removed last, because another node in this JVM may take over the name
     * suffix as soon as that MBean's name is free.
     */
    @Override
    public void close() {
        subscription.close();
        executor.execute(withFailureLogging(() -> {
            executor.shutdown();
            unregisterClustersExcept(alias -> false);
            for (ObjectName name : nodeBeanNames) {
                mbeanServer.get().unregisterMBean(name);
            }
        }));
    }
}
