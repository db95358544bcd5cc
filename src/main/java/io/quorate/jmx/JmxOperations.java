package io.quorate.jmx;

import io.quorate.model.InstanceKey;
import io.quorate.model.users.Role;
import io.quorate.service.Acknowledgements;
import io.quorate.service.Authorizer;
import io.quorate.service.Failures;
import io.quorate.service.Membership;
import io.quorate.service.Services;
import io.quorate.service.port.LocalMember;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the service layer and waits for the result. Failures are thrown as JDK exceptions, which every client can read.
 */
public final class JmxOperations {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<Services> services;
    private final BooleanSupplier isReadOnly;

    /** Takes suppliers because a configuration reload can change both values. */
    public JmxOperations(Supplier<Services> services, BooleanSupplier isReadOnly) {
        this.services = services;
        this.isReadOnly = isReadOnly;
    }

    void setRecoveriesEnabled(boolean isEnabled) {
        String verb = isEnabled ? "enable" : "disable";
        callAndWait(currentServices -> currentServices.runAudited(
                verb + "-global-recoveries",
                Optional.empty(),
                RemoteAccess.caller().name(),
                RemoteAccess.caller().permissions(),
                "Recoveries " + verb + "d",
                requester -> currentServices.recoveries().setEnabled(requester, isEnabled)));
    }

    void acknowledgeRecovery(String uid, String comment) {
        Acknowledgements.Note note = note(comment);
        requireNonBlank("uid", uid);
        callAndWait(currentServices -> currentServices.runAudited(
                "ack-recovery",
                Optional.empty(),
                RemoteAccess.caller().name(),
                RemoteAccess.caller().permissions(),
                "Acknowledged recovery " + uid,
                Map.of("uid", uid, "comment", comment),
                requester -> currentServices.acknowledgements().acknowledgeRecovery(requester, uid, note)));
    }

    void acknowledgeCluster(String alias, String comment) {
        Acknowledgements.Note note = note(comment);
        callAndWait(currentServices -> currentServices.runAudited(
                "ack-recovery",
                Optional.empty(),
                RemoteAccess.caller().name(),
                RemoteAccess.caller().permissions(),
                "Acknowledged the recoveries of " + alias,
                Map.of("cluster", alias, "comment", comment),
                requester -> currentServices.acknowledgements().acknowledgeCluster(requester, alias, note)));
    }

    String beginDowntime(String server, String reason, int minutes) {
        requireNonBlank("reason", reason);
        if (minutes <= 0) {
            throw new IllegalArgumentException("minutes must be at least 1");
        }
        InstanceKey key = resolveKey(server);
        String user = RemoteAccess.caller().name();
        callAndWait(currentServices -> currentServices.runAudited(
                "begin-downtime",
                Optional.of(key),
                user,
                RemoteAccess.caller().permissions(),
                "Downtime begun: " + reason,
                Map.of("reason", reason, "durationSeconds", Long.toString(minutes * 60L)),
                requester -> currentServices
                        .downtimes()
                        .begin(
                                requester,
                                key,
                                currentServices.downtimes().period(user, reason, Duration.ofMinutes(minutes)))));
        return String.join(" ", services.get().downtimes().warnings(key));
    }

    void endDowntime(String server) {
        InstanceKey key = resolveKey(server);
        callAndWait(currentServices -> currentServices.runAudited(
                "end-downtime",
                Optional.of(key),
                RemoteAccess.caller().name(),
                RemoteAccess.caller().permissions(),
                "Downtime ended",
                requester -> currentServices.downtimes().end(requester, key)));
    }

    String transferLeadership(LocalMember localMember, @Nullable String member) {
        Optional<String> target = Optional.ofNullable(member).filter(name -> !name.isBlank());
        return callAndWait(currentServices -> currentServices.runAudited(
                "raft-yield",
                Optional.empty(),
                RemoteAccess.caller().name(),
                RemoteAccess.caller().permissions(),
                "Leadership transferred",
                requester -> {
                    Authorizer.requireOnAllClusters(requester, Role.ADMIN);
                    return new Membership(localMember).transferLeadership(target);
                }));
    }

    private InstanceKey resolveKey(String server) {
        requireNonBlank("server", server);
        return callAndWait(currentServices -> currentServices.fleet().resolveKey(server));
    }

    private static Acknowledgements.Note note(String comment) {
        requireNonBlank("comment", comment);
        return new Acknowledgements.Note(RemoteAccess.caller().name(), comment);
    }

    private static void requireNonBlank(String name, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(name + " is required");
        }
    }

    private <T> T callAndWait(Function<Services, CompletionStage<T>> operation) {
        if (isReadOnly.getAsBoolean()) {
            throw new SecurityException("This node refuses changes, because ReadOnly is set");
        }
        try {
            return operation.apply(services.get()).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() != null && Failures.isDenial(e.getCause())) {
                throw new SecurityException(Failures.messageOf(e.getCause()));
            }
            throw new IllegalStateException(Failures.messageOf(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (RuntimeException e) {
            // Do not attach the cause: a JMX client does not have Quorate's exception classes, and could not
            // deserialize it.
            throw new IllegalStateException(Failures.messageOf(e));
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "No result within " + TIMEOUT.toSeconds() + " s; the change may still take effect", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted; the change may still take effect", e);
        }
    }
}
