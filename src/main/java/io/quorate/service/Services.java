package io.quorate.service;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Permissions;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The entry point to a node's use cases. The use cases hold no state of their own, never block, and report a refusal by
 * throwing {@link Rejected}.
 */
public record Services(Ports ports, Options options) {

    /** The settings that the use cases read. */
    public record Options(
            int defaultPort, Duration forgetDuration, Duration poolExpiry, String keyPrefix, ConfiguredPolicy policy) {}

    public FleetLookup fleet() {
        return new FleetLookup(ports, options.defaultPort());
    }

    public Changes changes() {
        return new Changes(ports.log(), authorizer());
    }

    public Authorizer authorizer() {
        return new Authorizer(fleet());
    }

    public Downtimes downtimes() {
        return new Downtimes(fleet(), changes());
    }

    public Tags tags() {
        return new Tags(fleet(), changes());
    }

    public Pools pools() {
        return new Pools(fleet(), changes(), options.poolExpiry());
    }

    public InstanceMetadata instances() {
        return new InstanceMetadata(fleet(), changes());
    }

    public Clusters clusters() {
        return new Clusters(fleet(), changes(), options.keyPrefix(), options.policy());
    }

    public Discovery discovery() {
        return new Discovery(fleet(), changes(), ports.discovery(), options.forgetDuration());
    }

    public Acknowledgements acknowledgements() {
        return new Acknowledgements(fleet(), changes());
    }

    public Recoveries recoveries() {
        return new Recoveries(fleet(), changes(), ports);
    }

    public Jobs jobs() {
        return new Jobs(fleet(), changes(), ports);
    }

    public Publication publication() {
        return new Publication(fleet(), changes(), ports, options.keyPrefix());
    }

    public CompletionStage<OperationReport> run(Requester requester, Operation operation, Optional<String> planId) {
        operation.namedServers().forEach(server -> authorizer().requireOperator(requester, server));
        ObserveOnly.refuseUnlessDryRun(ports, requester);
        return ports.operations()
                .run(new OperationRequest(
                        operation,
                        requester.user(),
                        requester.isDryRun(),
                        planId,
                        Optional.of(requester.id()),
                        requester.principal().toText()));
    }

    /** Runs a use case for an interface without request IDs, such as JMX, and audits its success or failure. */
    public <T> CompletionStage<T> runAudited(
            String auditType,
            Optional<InstanceKey> subject,
            String user,
            Permissions permissions,
            String successMessage,
            Function<Requester, CompletionStage<T>> useCase) {
        return runAudited(auditType, subject, user, permissions, successMessage, Map.of(), useCase);
    }

    /** @param auditArguments the arguments that the timeline shows */
    public <T> CompletionStage<T> runAudited(
            String auditType,
            Optional<InstanceKey> subject,
            String user,
            Permissions permissions,
            String successMessage,
            Map<String, String> auditArguments,
            Function<Requester, CompletionStage<T>> useCase) {
        return CompletableFuture.completedFuture(
                        new DirectRequester(user, permissions, UUID.randomUUID().toString(), false))
                .thenCompose(useCase)
                .whenComplete((result, failure) -> {
                    Map<String, String> arguments = new TreeMap<>(auditArguments);
                    arguments.put(AuditRecord.OUTCOME, failure == null ? AuditRecord.DONE : AuditRecord.FAILED);
                    String message = failure == null ? successMessage : "failed: " + Failures.messageOf(failure);
                    ports.audit().record(auditType, subject, user, message, arguments);
                });
    }

    private record DirectRequester(String user, Permissions permissions, String id, boolean isDryRun)
            implements Requester {
        @Override
        public RequestRegistry.Request idempotentRequest(String description) {
            return RequestRegistry.Request.of(id, description, "");
        }
    }
}
