package io.quorate.service;

import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.model.users.Identity;
import io.quorate.model.users.Permissions;
import io.quorate.model.users.Principal;
import java.util.Optional;

/** The caller and options of a change request. HTTP and JMX each supply an implementation. */
public interface Requester {

    /** The authenticated sender of a request. */
    @FunctionalInterface
    interface Sender {
        /** Present on a node that has named users. */
        Optional<Identity> identity();
    }

    default Sender caller() {
        return Optional::empty;
    }

    /** What to store with work that outlasts the request, so that the rights can be checked when the work runs. */
    default Principal principal() {
        return caller().identity().map(Principal::of).orElseGet(() -> new Principal.Name(user()));
    }

    /** Empty when callers are anonymous. */
    String user();

    Permissions permissions();

    /** A request that is repeated with the same ID takes effect once. */
    String id();

    boolean isDryRun();

    /** Whether the request can change nothing. The dry run of a change is not a read. */
    default boolean isRead() {
        return false;
    }

    /** The request's ID and fingerprint. The fingerprint reveals when an ID is reused for a different request. */
    RequestRegistry.Request idempotentRequest(String description);
}
