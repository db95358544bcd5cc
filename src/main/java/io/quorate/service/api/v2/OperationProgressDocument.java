package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

@ApiDoc("The finished steps of a running or recent operation.")
public record OperationProgressDocument(
        @ApiDoc("In order of completion. Empty before the first step ends, and for an unknown request ID.")
        List<FinishedStep> steps) {

    @ApiDoc("A step that succeeded or failed.")
    public record FinishedStep(
            String instance,
            @JsonProperty("what") String description,
            long millis,
            @ApiDoc("Null if the step succeeded.") Optional<String> error) {}
}
