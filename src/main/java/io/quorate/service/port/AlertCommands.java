package io.quorate.service.port;

import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverTestResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** This node's receivers of alerts. No method blocks. */
public interface AlertCommands {

    /** For a node that sends no alerts. */
    AlertCommands NONE = new AlertCommands() {};

    /** Sends a test alert to each receiver, whatever its routing. A failed delivery is part of the result. */
    default CompletionStage<List<ReceiverTestResult>> test() {
        return CompletableFuture.completedFuture(List.of());
    }

    /** One status for each configured receiver. */
    default List<ReceiverStatus> statuses() {
        return List.of();
    }
}
