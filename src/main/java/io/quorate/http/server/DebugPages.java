package io.quorate.http.server;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.ApiHandler;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;

/**
 * Serves {@code /debug/vars} as orchestrator does: the JVM's memory metrics, under the names that Go's runtime uses.
 * Orchestrator's {@code pprof} profiles are not offered.
 */
final class DebugPages {

    private DebugPages() {}

    /** @param path the request's path without {@code URLPrefix} */
    static ApiResponse serve(HttpRequest request, String path) {
        boolean isRead =
                request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
        return (isRead && path.equals("/debug/vars")) ? debugVarsResponse() : ApiHandler.notFound();
    }

    /** Reports only the program name as the command line, because arguments may contain secrets. */
    private static ApiResponse debugVarsResponse() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        return ApiResponse.withoutEnvelope(json -> {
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
