package io.quorate.http.server;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.http.Answer;
import io.quorate.http.routing.ApiHandler;
import io.quorate.log.GroupStatus;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Figures under {@code /debug/} by the names that collectors of the old systems know. Only those that mean the same
 * here; the runtime profiles of the old systems' language ({@code pprof}) do not exist.
 */
final class DebugPages {

    private final Ports ports;

    DebugPages(Ports ports) {
        this.ports = ports;
    }

    /** @param path after the prefix */
    Answer serve(HttpRequest request, String path) {
        boolean reads =
                request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
        if (!reads) {
            return ApiHandler.notFound();
        }
        return switch (path) {
            case "/debug/metrics" -> figures(metrics());
            case "/debug/vars" -> variables();
            default -> ApiHandler.notFound();
        };
    }

    private Map<String, Long> metrics() {
        boolean leads = ports.readModel().leadership().isLeader();
        Map<String, Long> all = new TreeMap<>();
        all.put("audit.write", ports.log().state().audits().nextId() - 1);
        all.put("discoveries.attempt", ports.readModel().probes().attempts());
        all.put("discoveries.fail", ports.readModel().probes().failures());
        all.put("discoveries.queue_length", 0L);
        all.put("elect.is_elected", number(leads));
        all.put("health.is_healthy", number(ports.readModel().node().isHealthy()));
        all.put(
                "raft.is_healthy",
                number(ports.seat().map(DebugPages::knowsLeader).orElse(false)));
        all.put("raft.is_leader", number(leads && ports.seat().isPresent()));
        all.put(
                "recover.pending",
                ports.log().state().recoveries().recoveries().stream()
                        .filter(RecoveryRecord::isRunning)
                        .count());
        return all;
    }

    private static boolean knowsLeader(LocalMember seat) {
        GroupStatus status = seat.group().status();
        return status.leader().isPresent();
    }

    private static long number(boolean is) {
        return is ? 1 : 0;
    }

    private static Answer figures(Map<String, Long> figures) {
        return Answer.bare(json -> {
            json.writeStartObject();
            for (Map.Entry<String, Long> figure : figures.entrySet()) {
                json.writeNumberField(figure.getKey(), figure.getValue());
            }
            json.writeEndObject();
        });
    }

    /** The command line stops at the program's name: arguments may hold what others must not see. */
    private static Answer variables() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        return Answer.bare(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("cmdline");
            json.writeString("quorate");
            json.writeEndArray();
            json.writeObjectFieldStart("memstats");
            json.writeNumberField("Alloc", heap.getUsed());
            json.writeNumberField("Sys", heap.getCommitted());
            json.writeNumberField("HeapAlloc", heap.getUsed());
            json.writeNumberField("HeapSys", heap.getCommitted());
            json.writeNumberField("HeapInuse", heap.getUsed());
            json.writeNumberField(
                    "NumGC",
                    collectors.stream()
                            .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                            .sum());
            json.writeNumberField(
                    "PauseTotalNs",
                    1_000_000
                            * collectors.stream()
                                    .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                                    .sum());
            json.writeEndObject();
            json.writeEndObject();
        });
    }
}
