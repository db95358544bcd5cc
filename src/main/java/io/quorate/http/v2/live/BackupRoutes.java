package io.quorate.http.v2.live;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.StreamConverters;
import akka.util.ByteString;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.RequestIds;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.LiveEndpoints;
import io.quorate.http.v2.Reply;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.RestoreDocument;
import io.quorate.service.backup.Backup;
import io.quorate.service.backup.Restore;
import io.quorate.service.port.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The API v2 routes that download a backup and restore an uploaded one. Both stream the data. */
public final class BackupRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(BackupRoutes.class);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final Ports ports;
    private final String keyValuePrefix;

    /** Allows one restore at a time, because each restore holds a second copy of the replicated state in memory. */
    private final Semaphore restorePermit = new Semaphore(1);

    public BackupRoutes(ActorSystem<?> system, Ports ports, HttpSettings settings) {
        this.system = system;
        this.ports = ports;
        this.keyValuePrefix = settings.serviceOptions().keyPrefix();
    }

    public void addTo(EndpointTable table) {
        table.addV2(
                HttpMethods.GET,
                "v2/backup",
                EndpointTable.Effect.PRIVILEGED_READ,
                EndpointTable.Routing.LOCAL,
                this::backup);
        table.addV2(
                HttpMethods.POST,
                "v2/restore",
                EndpointTable.Effect.CHANGE,
                EndpointTable.Routing.LEADER,
                request -> CompletableFuture.supplyAsync(() -> restore(request), HttpThreads.blockingExecutor(system)));
    }

    private static Call validatedCall(Endpoint endpoint, ApiRequest request) {
        return new Call(endpoint, request, new byte[0]);
    }

    private CompletionStage<Void> awaitCatchUp() {
        return ports.localMember()
                .map(localMember -> localMember.nodeCluster().readBarrier())
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletionStage<ApiResponse> backup(ApiRequest request) {
        boolean mayBeStale = validatedCall(LiveEndpoints.BACKUP, request).isFlagSet("stale");
        return (mayBeStale ? CompletableFuture.<Void>completedFuture(null) : awaitCatchUp()).thenApply(ignored -> {
            Backup backup = Backup.of(ports.log().state(), ports.clock().instant());
            Source<ByteString, ?> bytes = StreamConverters.asOutputStream(STALL_TIMEOUT)
                    .mapMaterializedValue(out ->
                            CompletableFuture.runAsync(() -> send(backup, out), HttpThreads.blockingExecutor(system)));
            return ApiResponse.raw(HttpResponse.create()
                    .addHeader(RawHeader.create("Cache-Control", "no-store"))
                    .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes)));
        });
    }

    private static void send(Backup backup, OutputStream out) {
        try {
            backup.writeTo(out);
        } catch (IOException e) {
            LOG.info("A backup download was interrupted: {}", e.getMessage());
        }
    }

    private ApiResponse restore(ApiRequest request) {
        boolean hasPermit = restorePermit.tryAcquire();
        try (InputStream body = request.http()
                .entity()
                .withoutSizeLimit()
                .getDataBytes()
                .runWith(StreamConverters.asInputStream(STALL_TIMEOUT), system)) {
            try {
                if (!hasPermit) {
                    throw new Rejected(ProblemCode.REFUSED_BY_STATE, "another restore is running; wait for it to end");
                }
                return restore(validatedCall(LiveEndpoints.RESTORE, request), Backup.read(body));
            } catch (Backup.UnreadableException | Rejected e) {
                // Read the rest of the body first. Closing an unread body would reset the connection before the client
                // has received the error.
                body.transferTo(OutputStream.nullOutputStream());
                throw e;
            }
        } catch (IOException e) {
            throw new Rejected(
                    ProblemCode.INVALID_BODY,
                    "nothing was changed: " + e.getMessage(),
                    "Send an undamaged file that 'quorate backup' created.");
        } finally {
            if (hasPermit) {
                restorePermit.release();
            }
        }
    }

    private ApiResponse restore(Call call, Backup backup) {
        awaitCatchUp().toCompletableFuture().join();
        Restore restore = new Restore(ports.log(), ports.operations().queries()::probe, keyValuePrefix, ports.clock());
        RestoreDocument report = call.isDryRun()
                ? restore.preview(backup, call.isFlagSet("replace"))
                : restore.run(backup, call.isFlagSet("replace"));
        ApiResponse apiResponse = ApiResponse.json(
                        DocumentCodec.toBytes(report),
                        "Restored the backup taken at " + report.takenAt() + ": wrote " + report.restored()
                                + ", removed " + report.removed())
                .withHeader(RawHeader.create(RequestIds.HEADER, call.id()));
        return call.isDryRun() ? apiResponse.withHeader(RawHeader.create(Reply.DRY_RUN_HEADER, "true")) : apiResponse;
    }
}
