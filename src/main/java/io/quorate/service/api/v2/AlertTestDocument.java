package io.quorate.service.api.v2;

import io.quorate.model.alerts.ReceiverTestResult;
import java.util.List;
import java.util.Optional;

@ApiDoc("The results of sending a test alert to each receiver.")
public record AlertTestDocument(
        @ApiDoc("One result for each receiver; empty if none is configured.")
        List<AlertTestResult> items) {

    @ApiDoc("The result for one receiver.")
    public record AlertTestResult(
            @ApiDoc("The receiver's name in AlertReceivers.")
            String receiver,

            @ApiDoc("slack, pagerduty, alertmanager or email.")
            String type,

            @ApiDoc("Whether the receiver accepted the alert.")
            boolean isDelivered,

            @ApiDoc("Why the delivery failed; null if it succeeded.")
            Optional<String> error) {}

    public AlertTestDocument {
        items = List.copyOf(items);
    }

    public static AlertTestDocument of(List<ReceiverTestResult> results) {
        return new AlertTestDocument(results.stream()
                .map(result -> new AlertTestResult(
                        result.name(), result.type().apiName(), result.error().isEmpty(), result.error()))
                .toList());
    }
}
