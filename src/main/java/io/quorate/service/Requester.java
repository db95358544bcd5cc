package io.quorate.service;

import io.quorate.model.users.Permissions;
import io.quorate.operations.run.RequestRegistry;

/** The caller and options of a change request. HTTP and JMX each supply an implementation. */
public interface Requester {

    /** Empty when callers are anonymous. */
    String user();

    Permissions permissions();

    /** A request that is repeated with the same ID takes effect once. */
    String id();

    boolean isDryRun();

    /** The request's ID and fingerprint. The fingerprint reveals when an ID is reused for a different request. */
    RequestRegistry.Request idempotentRequest(String description);
}
